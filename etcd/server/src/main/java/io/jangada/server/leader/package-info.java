/**
 * Questions that only the leader can answer. Other members ask them over the connections between the members. Thread-safe.
 *
 * <p>Layer: services.
 */
@NullMarked
package io.jangada.server.leader;

import org.jspecify.annotations.NullMarked;
