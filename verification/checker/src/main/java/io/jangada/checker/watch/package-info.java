/** Checks the events that a watcher received against the log. Pure functions over values. */
@NullMarked
package io.jangada.checker.watch;

import org.jspecify.annotations.NullMarked;
