/**
 * Finds members whose data differs from the other members'. It runs on the server loop and the apply loop.
 *
 * <p>Layer: services.
 */
@NullMarked
package io.jangada.server.corruption;

import org.jspecify.annotations.NullMarked;
