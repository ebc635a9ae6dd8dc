/** The sizes that a member takes from its machine. Not an API. */
@NullMarked
package io.jangada.server.config.internal;

import org.jspecify.annotations.NullMarked;
