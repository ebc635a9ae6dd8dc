/**
 * TLS between peers: its files, the rules of trust, contexts that reload changed files, and self-signed certificates. Any thread may use a
 * context. Only threads that may block read the files.
 */
@NullMarked
package io.jangada.network.tls;

import org.jspecify.annotations.NullMarked;
