/**
 * Derives a member's memory sizes and thread counts from the machine's resources. Not an API.
 *
 * <p>Layer: shared.
 */
@NullMarked
package io.jangada.server.config.internal;

import org.jspecify.annotations.NullMarked;
