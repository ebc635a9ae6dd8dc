/**
 * The errors that clients see: etcd's codes and messages. Immutable.
 *
 * <p>Layer: shared.
 */
@NullMarked
package io.jangada.server.error;

import org.jspecify.annotations.NullMarked;
