/**
 * Cluster membership and membership changes. Thread-safe: the work is done on the server loop.
 *
 * <p>Layer: services.
 */
@NullMarked
package io.jangada.server.cluster;

import org.jspecify.annotations.NullMarked;
