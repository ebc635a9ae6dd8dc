/**
 * The expiry of leases on the leader. Owned by the server loop.
 *
 * <p>Layer: services.
 */
@NullMarked
package io.jangada.server.lease;

import org.jspecify.annotations.NullMarked;
