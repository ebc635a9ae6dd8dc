/**
 * The inbox and the outbox of a group, and questions between members.
 */
@NullMarked
package io.jangada.raftnode.messages;

import org.jspecify.annotations.NullMarked;
