/**
 * A member's configuration: etcd's flags, parsed and checked. Immutable values.
 *
 * <p>Layer: shared.
 */
@NullMarked
package io.jangada.server.config;

import org.jspecify.annotations.NullMarked;
