/** The server's side of {@code jangada migrate}: a cluster that follows another one (ADR 27). {@code StandbyApplier} applies its entries. */
@NullMarked
package io.jangada.server.internal.standby;

import org.jspecify.annotations.NullMarked;
