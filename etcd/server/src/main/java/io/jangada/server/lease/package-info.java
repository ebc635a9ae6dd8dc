/**
 * Renews and expires leases on the leader (see {@code Renewals}). Owned by the server loop.
 *
 * <p>Layer: services.
 */
@NullMarked
package io.jangada.server.lease;

import org.jspecify.annotations.NullMarked;
