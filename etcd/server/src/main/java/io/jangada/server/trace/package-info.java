/**
 * Records timelines for slow requests and for requests that a client traces. A timeline shows each step with its time. Thread-safe.
 *
 * <p>Layer: shared.
 */
@NullMarked
package io.jangada.server.trace;

import org.jspecify.annotations.NullMarked;
