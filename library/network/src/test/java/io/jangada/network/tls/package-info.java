/** Tests of TLS, and the certificates for them. */
@NullMarked
package io.jangada.network.tls;

import org.jspecify.annotations.NullMarked;
