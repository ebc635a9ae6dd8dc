// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.net;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.ProxyDetector;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Resolves host names with an underscore, which containers often have: gRPC's own resolver refuses them. Thread-safe. */
public final class HostLookup extends NameResolverProvider {
    /** No host can have this name. Otherwise, gRPC would take {@code host:port} for a target with this scheme. */
    private static final String SCHEME = "jangada+host";
    private static final Pattern REFUSED = Pattern.compile("[\\w.-]*_[\\w.-]*:\\d{1,5}");

    static {
        NameResolverRegistry.getDefaultRegistry().register(new HostLookup());
    }

    private HostLookup() {}

    /** The gRPC target for {@code address}, which is a host and port, or any other target. */
    public static String target(String address) {
        return REFUSED.matcher(address).matches() ? SCHEME + ":///" + address : address;
    }

    @Override
    public String getDefaultScheme() {
        return SCHEME;
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    /* Lower than the DNS resolver's priority: its scheme stays the default for targets without a scheme. */
    @Override
    protected int priority() {
        return 0;
    }

    @Override
    public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
        if (!SCHEME.equals(target.getScheme())) {
            return null;
        }
        String address = target.getPath().substring(1);
        int colon = address.indexOf(':');
        return new Lookup(
                InetSocketAddress.createUnresolved(address.substring(0, colon),
                        Integer.parseInt(address.substring(colon + 1))),
                args.getProxyDetector(), Objects.requireNonNull(args.getOffloadExecutor(),
                        "internal error: the gRPC channel has no offload executor for DNS lookups; please report this bug"));
    }

    /** The resolver of one channel. The channel calls it from one thread at a time. */
    private static final class Lookup extends NameResolver {
        private final InetSocketAddress at;
        private final ProxyDetector proxies;
        private final Executor blocking;
        private @Nullable Listener2 listener;

        Lookup(InetSocketAddress at, ProxyDetector proxies, Executor blocking) {
            this.at = at;
            this.proxies = proxies;
            this.blocking = blocking;
        }

        @Override
        public String getServiceAuthority() {
            return at.getHostString() + ":" + at.getPort();
        }

        @Override
        public void start(Listener2 to) {
            listener = to;
            refresh();
        }

        @Override
        public void refresh() {
            Listener2 to = listener;
            if (to != null) {
                blocking.execute(() -> resolve(to));
            }
        }

        private void resolve(Listener2 to) {
            try {
                to.onResult(ResolutionResult.newBuilder()
                        .setAddressesOrError(StatusOr.fromValue(addresses())).build());
            } catch (IOException unknown) {
                to.onError(Status.UNAVAILABLE
                        .withDescription("unknown host " + at.getHostString())
                        .withCause(unknown));
            }
        }

        private List<EquivalentAddressGroup> addresses() throws IOException {
            SocketAddress tunnel = proxies.proxyFor(at);
            if (tunnel != null) {
                return List.of(new EquivalentAddressGroup(tunnel));
            }
            return Arrays.stream(InetAddress.getAllByName(at.getHostString()))
                    .map(one -> new EquivalentAddressGroup(
                            new InetSocketAddress(one, at.getPort())))
                    .toList();
        }

        @Override
        public void shutdown() {
            listener = null;
        }
    }
}
