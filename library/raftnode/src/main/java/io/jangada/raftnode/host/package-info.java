/**
 * The objects that the groups of a process share: the loops, the network, the measurements, and the writer that forces one log for all of them.
 */
@NullMarked
package io.jangada.raftnode.host;

import org.jspecify.annotations.NullMarked;
