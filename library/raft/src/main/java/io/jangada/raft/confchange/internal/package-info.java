/** From one configuration to the next, as pure functions. Not part of the API. */
@NullMarked
package io.jangada.raft.confchange.internal;

import org.jspecify.annotations.NullMarked;
