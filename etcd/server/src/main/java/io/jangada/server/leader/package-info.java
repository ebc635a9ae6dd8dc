/**
 * Handles the requests that only the leader can serve. Other members forward them over the peer connections. Thread-safe.
 *
 * <p>Layer: services.
 */
@NullMarked
package io.jangada.server.leader;

import org.jspecify.annotations.NullMarked;
