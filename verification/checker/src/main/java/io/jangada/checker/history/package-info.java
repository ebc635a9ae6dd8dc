/**
 * A history: the requests of clients, the responses of the store, and their times. Immutable values, and the
 * builder that gathers them.
 */
@NullMarked
package io.jangada.checker.history;

import org.jspecify.annotations.NullMarked;
