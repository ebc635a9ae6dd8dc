/** The front door: it admits each call, and gives its handler a context. No API. */
@NullMarked
package io.jangada.server.admission.internal;

import org.jspecify.annotations.NullMarked;
