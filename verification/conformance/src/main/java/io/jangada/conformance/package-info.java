/**
 * Replays recorded traces of a Raft core: a reader of their files, a driver for each of the three
 * kinds, and the texts in which they show what happens. It uses one thread and no test framework,
 * so that the program and the tests run the same code.
 */
@NullMarked
package io.jangada.conformance;

import org.jspecify.annotations.NullMarked;
