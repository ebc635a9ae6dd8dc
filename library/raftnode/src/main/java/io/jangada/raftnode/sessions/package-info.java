/**
 * The session table, which deduplicates retried commands, and the check of its clock.
 */
@NullMarked
package io.jangada.raftnode.sessions;

import org.jspecify.annotations.NullMarked;
