// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp.internal;

import io.netty.channel.ChannelHandler;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The server's additions to its network. The network uses them if its {@code Admission} also implements this interface, so the API need not
 * name it. Event loops call these methods, which must not block.
 */
public interface PeerHooks {
    /** Adds nothing. */
    PeerHooks NONE = new PeerHooks() {};

    /**
     * The handler for an accepted connection that begins with an HTTP request; empty to refuse the connection. The connection has passed
     * the port's TLS. It counts for the port's limit, and ends with the time limit of a handshake.
     *
     * @param refused logs why the handler has refused a request, once for each reason
     */
    default Optional<ChannelHandler> http(Consumer<String> refused) {
        return Optional.empty();
    }

    /** Replaces the TLS of the network's options, which is the same for all addresses. */
    default Optional<PeerEncryption> encryption() {
        return Optional.empty();
    }

    /** This member has opened its stream of messages to {@code peer}, and each has admitted the other. */
    default void established(long peer) {}

    /** This cluster's member {@code peer} expects the member {@code wanted} at this member's address. Called at each attempt. */
    default void mistakenFor(long peer, long wanted) {}

    /** The member at the address of {@code peer} has refused this one, because their cluster IDs differ. Called at each attempt. */
    default void foundOtherCluster(long peer) {}

    /** Whether the network {@linkplain io.jangada.network.Network#locate locates} members. */
    default boolean locatesMembers() {
        return true;
    }
}
