/**
 * Asks the leader for a read index, and waits until the state machine has applied it.
 */
@NullMarked
package io.jangada.raftnode.reads;

import org.jspecify.annotations.NullMarked;
