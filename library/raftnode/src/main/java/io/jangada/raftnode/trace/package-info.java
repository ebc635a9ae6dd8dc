/** Records the time and thread of each step of recent requests. */
@NullMarked
package io.jangada.raftnode.trace;

import org.jspecify.annotations.NullMarked;
