/** Tests over real sockets on loopback. */
@NullMarked
package io.jangada.network.internal;

import org.jspecify.annotations.NullMarked;
