// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthenticateRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Gives each call a token, once the test has turned authentication on. A member forgets its tokens when it restarts. The call that finds
 * this out fails, and the next call logs in again. Thread-safe.
 */
final class Logins implements ClientInterceptor {
    static final String ROOT = "root";
    /** A call with this user has no token. */
    static final String NOBODY = "";
    /** The user of a call. */
    static final CallOptions.Key<String> USER = CallOptions.Key.createWithDefault("user", ROOT);

    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token",
            Metadata.ASCII_STRING_MARSHALLER);

    private record Login(String endpoint, String user) {}

    private final Map<Login, String> tokens = new ConcurrentHashMap<>();
    /** Written by the test's thread, read by each caller. */
    private volatile boolean isOn;

    static String password(String user) {
        return "password of " + user;
    }

    /** Connections without TLS, whose calls pass through this object. */
    Transport transport() {
        return new Transport("http", "http", List.of(), endpoint -> NettyChannelBuilder
                .forTarget(endpoint).usePlaintext().maxInboundMessageSize(Integer.MAX_VALUE)
                .intercept(this).build());
    }

    /** Gives tokens to all further calls. */
    void turnOn() {
        isOn = true;
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options,
            Channel next) {
        var login = new Login(next.authority(), options.getOption(USER));
        if (!isOn || login.user().equals(NOBODY)) {
            return next.newCall(method, options);
        }
        // A watch stream reports an unknown token only inside its answers, so each stream gets a new token.
        String known = method.getType().clientSendsOneMessage() ? tokens.get(login) : null;
        String token = known != null ? known : logIn(login, options, next);
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                headers.put(TOKEN, token);
                super.start(new SimpleForwardingClientCallListener<>(listener) {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (status.getCode() == Status.Code.UNAUTHENTICATED) {
                            tokens.remove(login, token);
                        }
                        super.onClose(status, trailers);
                    }
                }, headers);
            }
        };
    }

    private String logIn(Login login, CallOptions options, Channel channel) {
        String token = AuthGrpc.newBlockingStub(channel).withDeadline(options.getDeadline())
                .authenticate(AuthenticateRequest.newBuilder().setName(login.user())
                        .setPassword(password(login.user())).build())
                .getToken();
        tokens.put(login, token);
        return token;
    }
}
