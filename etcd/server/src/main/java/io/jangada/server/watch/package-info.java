/**
 * Watch streams, fed by the store's change events. Owned by the watch loop.
 *
 * <p>Layer: services.
 */
@NullMarked
package io.jangada.server.watch;

import org.jspecify.annotations.NullMarked;
