/**
 * The interfaces between a member and its peers. Messages may be lost; the sender of a snapshot
 * learns the result. Any thread may send. The network's own threads call the listener, which
 * receives both.
 */
@NullMarked
package io.jangada.network;

import org.jspecify.annotations.NullMarked;
