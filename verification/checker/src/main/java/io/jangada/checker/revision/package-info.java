/**
 * The check of a store that numbers its writes: replays them by their numbers. Each call runs on one thread,
 * and keeps no state.
 */
@NullMarked
package io.jangada.checker.revision;

import org.jspecify.annotations.NullMarked;
