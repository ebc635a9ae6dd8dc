/**
 * The table of sessions, by which a repeated command is applied only once, and the guard of their clock.
 */
@NullMarked
package io.jangada.raftnode.sessions;

import org.jspecify.annotations.NullMarked;
