/**
 * The API for embedding. {@code RaftHost} owns the log, the network and the loops of a process; {@code RaftNode} runs one group on them.
 *
 * <p>Both only wire the parts. The parts are in the packages below this one, which are not exported. They share the work among three
 * loops: the node loop owns the core, the WAL loop owns the log, the apply loop owns the state machine. The loops hand each other
 * immutable values.
 */
@NullMarked
package io.jangada.raftnode;

import org.jspecify.annotations.NullMarked;
