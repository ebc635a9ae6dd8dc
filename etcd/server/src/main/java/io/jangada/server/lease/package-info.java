/**
 * The renewal and expiry of leases on the leader, which {@code Renewals} explains. Owned by the server loop.
 *
 * <p>Layer: services.
 */
@NullMarked
package io.jangada.server.lease;

import org.jspecify.annotations.NullMarked;
