/**
 * A member's metrics. They have etcd's names if they have etcd's meaning. Any thread may update them.
 *
 * <p>Layer: services.
 */
@NullMarked
package io.jangada.server.metrics;

import org.jspecify.annotations.NullMarked;
