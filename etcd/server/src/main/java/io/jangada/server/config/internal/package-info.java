/**
 * Derives a member's memory sizes and thread counts from its machine. Not an API.
 *
 * <p>Layer: shared.
 */
@NullMarked
package io.jangada.server.config.internal;

import org.jspecify.annotations.NullMarked;
