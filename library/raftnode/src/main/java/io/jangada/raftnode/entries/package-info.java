/**
 * The format of log entries: a version, the proposer, and a command or a change of membership.
 */
@NullMarked
package io.jangada.raftnode.entries;

import org.jspecify.annotations.NullMarked;
