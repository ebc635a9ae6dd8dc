// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.auth;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.jangada.server.admission.internal.CallPermit;
import io.jangada.server.call.internal.RequestContext;
import java.net.SocketAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The address by which password guesses of a client are counted. For IPv6 it is the network, since one client may use all of its addresses.
 */
public final class ClientAddress {
    private static final Context.Key<String> TOLD = Context.key("client-address-told");
    private static final Metadata.Key<String> HEADER = Metadata.Key.of("jangada-client-address",
            Metadata.ASCII_STRING_MARSHALLER);

    private ClientAddress() {}

    /**
     * The address for the call that this thread handles; empty if there is none.
     *
     * @deprecated a member passes the context of a call as an argument; this serves programs that wire the services themselves
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
    public static String current() {
        return fromHeader().orElseGet(RequestContext.ambient().permit()::address);
    }

    /** The address that the interceptor {@link #told} has found for the call of this thread. */
    @Deprecated
    static Optional<String> fromHeader() {
        return Optional.ofNullable(TOLD.get());
    }

    /**
     * Writes a client's address into the headers of a call that this process makes for the client. The JSON API needs no such header: its
     * calls have the address as an attribute.
     *
     * @deprecated give the call the attribute {@code Grpc.TRANSPORT_ATTR_REMOTE_ADDR}
     */
    @Deprecated
    public static void tell(Metadata headers, @Nullable SocketAddress of) {
        headers.discardAll(HEADER); // The client may have sent this header itself.
        headers.put(HEADER, CallPermit.address(of));
    }

    /**
     * The first interceptor for calls within the process: it trusts the address that {@link #tell} wrote. Never use it for calls from a
     * network.
     *
     * @deprecated give the call the attribute {@code Grpc.TRANSPORT_ATTR_REMOTE_ADDR}
     */
    @Deprecated
    public static ServerInterceptor told() {
        return new ServerInterceptor() {
            @Override
            public <A, B> ServerCall.Listener<A> interceptCall(ServerCall<A, B> call,
                    Metadata headers, ServerCallHandler<A, B> next) {
                return Contexts.interceptCall(
                        Context.current().withValue(TOLD, headers.get(HEADER)), call, headers,
                        next);
            }
        };
    }
}
