/**
 * Linearizability against any model, without help from revisions: the algorithm of Wing and Gong with
 * Lowe's improvements, and models for it. Each call runs on one thread, and keeps no state.
 */
@NullMarked
package io.jangada.checker.linear;

import org.jspecify.annotations.NullMarked;
