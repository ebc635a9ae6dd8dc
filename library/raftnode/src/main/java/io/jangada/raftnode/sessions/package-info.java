/**
 * The session table, which deduplicates retried commands, and its clock check.
 */
@NullMarked
package io.jangada.raftnode.sessions;

import org.jspecify.annotations.NullMarked;
