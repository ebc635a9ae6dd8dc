// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.ports;

import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.SelfSigned;
import io.jangada.network.tls.TlsContexts;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerUrl;
import io.jangada.server.config.TlsSide;
import io.jangada.server.internal.net.ClientAlpn;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** Creates the TLS contexts of a member's ports from its configuration. Thread-safe; blocks. */
public final class MemberTls {
    /** The directory for certificates that the member makes for itself, as in etcd. */
    private static final String SELF_SIGNED = "fixtures";

    private final ServerConfig config;
    private final Executor blocking;
    private final Map<String, TlsContexts> opened = new ConcurrentHashMap<>();
    private final Path selfSigned;

    /**
     * The TLS contexts of {@code config}.
     *
     * @param blocking reads changed files again
     */
    public MemberTls(ServerConfig config, Executor blocking) {
        this(config, blocking, config.dataDir().resolve(SELF_SIGNED));
    }

    /** The same with another directory for the certificates that the member makes for itself. */
    public MemberTls(ServerConfig config, Executor blocking, Path selfSigned) {
        this.selfSigned = selfSigned;
        this.config = config;
        this.blocking = blocking;
    }

    /**
     * The TLS context of the client port; empty without TLS.
     *
     * @throws IOException if a file is missing or invalid, or no certificate can be made
     */
    public Optional<TlsContexts> clients() throws IOException {
        TlsSide side = switch (config.tls().clients()) { // An application may have built it without the flags.
            case TlsSide.Plain plain -> plain;
            case TlsSide.Files(PeerTls tls) ->
                new TlsSide.Files(tls.withOptions(ClientAlpn.addTo(tls.options())));
            case TlsSide.SelfMade made ->
                new TlsSide.SelfMade(made.validity(), ClientAlpn.addTo(made.options()));
        };
        return contexts(side, "client",
                hosts(config.listenClientUrls(), config.advertiseClientUrls()));
    }

    /**
     * The TLS contexts of the peer ports, and of connections to other members.
     *
     * @throws IOException as for the client port, if a peer port uses TLS
     */
    public PeerKeys peers() throws IOException {
        return new PeerKeys(config, () -> contexts(config.tls().peers(), "peer",
                hosts(config.listenPeerUrls(), config.initialAdvertisePeerUrls())), blocking);
    }

    private Optional<TlsContexts> contexts(TlsSide side, String name, List<String> hosts)
            throws IOException {
        return switch (side) {
            case TlsSide.Plain _ -> Optional.empty();
            case TlsSide.Files(PeerTls tls) -> Optional.of(open(name, tls));
            case TlsSide.SelfMade made -> {
                Path directory = selfSigned.resolve(name);
                new FileDisk().createDirectories(directory); // Only its owner may read it.
                yield Optional.of(open(name, SelfSigned
                        .in(directory, hosts, made.validity(), InstantSource.system())
                        .withOptions(made.options())));
            }
        };
    }

    private TlsContexts open(String name, PeerTls tls) throws IOException {
        TlsContexts contexts = TlsContexts.open(tls, blocking, InstantSource.system());
        opened.put(name + "s", contexts);
        return contexts;
    }

    /** The contexts that are open, for {@code clients} and for {@code peers}. */
    public Map<String, TlsContexts> opened() {
        return Map.copyOf(opened);
    }

    private static List<String> hosts(List<ServerUrl> listen, List<ServerUrl> advertise) {
        return Stream.concat(listen.stream(), advertise.stream())
                .filter(url -> !url.isSocket()).map(url -> url.hostPort().host()).distinct()
                .toList();
    }
}
