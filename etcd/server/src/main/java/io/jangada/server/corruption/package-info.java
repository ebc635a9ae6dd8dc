/**
 * Finds members whose data differs from the other members'. Server loop and apply loop.
 *
 * <p>Layer: services.
 */
@NullMarked
package io.jangada.server.corruption;

import org.jspecify.annotations.NullMarked;
