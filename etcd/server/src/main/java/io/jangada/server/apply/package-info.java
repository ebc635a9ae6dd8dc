/**
 * The replicated state machine: it applies each log entry to the store. Owned by the apply loop.
 *
 * <p>Layer: state machine.
 */
@NullMarked
package io.jangada.server.apply;

import org.jspecify.annotations.NullMarked;
