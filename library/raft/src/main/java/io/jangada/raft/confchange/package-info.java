/** The encoding of membership changes in log entries. */
@NullMarked
package io.jangada.raft.confchange;

import org.jspecify.annotations.NullMarked;
