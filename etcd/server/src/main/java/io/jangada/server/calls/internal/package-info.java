/** Holds calls of clients back until the member can answer them, and marks those that take only whole answers. No API. */
@NullMarked
package io.jangada.server.calls.internal;

import org.jspecify.annotations.NullMarked;
