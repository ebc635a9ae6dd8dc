/** When each step of the latest requests happened on this member, and on which thread. */
@NullMarked
package io.jangada.raftnode.trace;

import org.jspecify.annotations.NullMarked;
