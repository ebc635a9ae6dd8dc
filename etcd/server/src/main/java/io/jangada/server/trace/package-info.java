/**
 * Timelines of single requests: of slow ones, and of those for which the client asks. They show each step with its time. Thread-safe.
 *
 * <p>Layer: shared.
 */
@NullMarked
package io.jangada.server.trace;

import org.jspecify.annotations.NullMarked;
