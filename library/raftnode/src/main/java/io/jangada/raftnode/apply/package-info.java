/** The apply loop's side of a group: gives committed entries and snapshots to the state machine. */
@NullMarked
package io.jangada.raftnode.apply;

import org.jspecify.annotations.NullMarked;
