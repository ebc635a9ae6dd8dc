/**
 * The Lock and Election services. Their clients wait in queues of keys.
 *
 * <p>Layer: services.
 */
@NullMarked
package io.jangada.server.concurrency;

import org.jspecify.annotations.NullMarked;
