/** The table of methods that clients can call. No API. */
@NullMarked
package io.jangada.server.internal.methods;

import org.jspecify.annotations.NullMarked;
