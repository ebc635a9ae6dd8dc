/**
 * The sizes that a member takes from its machine. Not an API.
 *
 * <p>Layer: shared.
 */
@NullMarked
package io.jangada.server.config.internal;

import org.jspecify.annotations.NullMarked;
