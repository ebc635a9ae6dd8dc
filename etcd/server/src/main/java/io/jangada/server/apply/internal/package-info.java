/**
 * The classes that the state machine shares with other server packages. Not an API.
 *
 * <p>Layer: state machine.
 */
@NullMarked
package io.jangada.server.apply.internal;

import org.jspecify.annotations.NullMarked;
