/** Passes committed entries and snapshots to the state machine, on the apply loop. */
@NullMarked
package io.jangada.raftnode.apply;

import org.jspecify.annotations.NullMarked;
