/**
 * The threads and the time of a group: loops that run tasks one after the other, ticks, and a clock that notices when the machine was
 * suspended.
 */
@NullMarked
package io.jangada.raftnode.loops;

import org.jspecify.annotations.NullMarked;
