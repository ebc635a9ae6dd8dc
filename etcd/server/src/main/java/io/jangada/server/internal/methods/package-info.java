/** The table of methods that clients can call. Not API. */
@NullMarked
package io.jangada.server.internal.methods;

import org.jspecify.annotations.NullMarked;
