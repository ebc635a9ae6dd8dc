/**
 * Reads: asks the leader for an index, and waits until the state machine has applied it.
 */
@NullMarked
package io.jangada.raftnode.reads;

import org.jspecify.annotations.NullMarked;
