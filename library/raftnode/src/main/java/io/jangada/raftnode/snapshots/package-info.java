/** Takes a group's snapshots, sends them to lagging followers, and receives them from the leader. */
@NullMarked
package io.jangada.raftnode.snapshots;

import org.jspecify.annotations.NullMarked;
