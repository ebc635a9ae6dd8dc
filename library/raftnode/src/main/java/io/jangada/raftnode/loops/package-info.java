/** Provides the event loops, the ticks, and a clock that detects a suspended machine. */
@NullMarked
package io.jangada.raftnode.loops;

import org.jspecify.annotations.NullMarked;
