/** The front door: it admits each call, and gives its handler a context. No API. */
@NullMarked
package io.jangada.server.internal.admission;

import org.jspecify.annotations.NullMarked;
