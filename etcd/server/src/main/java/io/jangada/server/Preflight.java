// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import io.jangada.mvcc.rocksdb.RocksBackend;
import io.jangada.network.tls.OwnCertificates;
import io.jangada.network.tls.PeerTls;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerUrl;
import io.jangada.server.config.TlsSide;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.ports.BindReason;
import io.jangada.server.internal.ports.Descriptors;
import io.jangada.server.internal.ports.Listening;
import io.jangada.server.internal.ports.PeerSchemes;
import io.jangada.server.internal.restore.EtcdImport;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The checks of a start, without the start: they change no file. Each method blocks. Immutable.
 *
 * @param config of the member
 * @param clock tells whether certificates are in date
 */
public record Preflight(ServerConfig config, InstantSource clock) {

    /**
     * Whether a start would begin without data.
     *
     * @throws StartException if another process uses the data directory, or the directory has foreign data
     */
    public boolean isFirstStart() throws StartException, IOException {
        RocksBackend.checkPath(config.dataDir());
        if (EtcdImport.isDue(config)) {
            return false;
        }
        DataDirectory.check(config.dataDir());
        return !DataDirectory.hasMember(config.dataDir());
    }

    /** Why this process cannot listen at {@code url}; empty if it can. */
    public Optional<String> obstacle(ServerUrl url) {
        try {
            Listening.at(url).check();
            return Optional.empty();
        } catch (IOException refused) {
            return Optional.of(BindReason.of(refused));
        }
    }

    /** The number of clients' connections that the limit on open files allows. */
    public int connectionsPossible() {
        return Descriptors.ofProcess().forClients();
    }

    /**
     * When the certificate for clients expires; empty if the member has no such file.
     *
     * @throws IOException if a file is missing or invalid
     * @throws CertificateException if clients would refuse the certificate
     */
    public Optional<Instant> clientCertificate() throws IOException, CertificateException {
        if (!(config.tls().clients() instanceof TlsSide.Files(PeerTls tls))) {
            return Optional.empty();
        }
        OwnCertificates own = new OwnCertificates(tls, clock);
        own.checkServes(hosts(config.advertiseClientUrls()));
        return Optional.of(own.expiry());
    }

    /** As {@link #clientCertificate}, for the other members. */
    public Optional<Instant> peerCertificate() throws IOException, CertificateException {
        if (!(config.tls().peers() instanceof TlsSide.Files(PeerTls tls))
                || Stream.of(config.listenPeerUrls(), config.initialAdvertisePeerUrls())
                        .flatMap(List::stream).noneMatch(ServerUrl::isTls)) {
            return Optional.empty();
        }
        OwnCertificates own = new OwnCertificates(tls, clock);
        if (PeerSchemes.listensWithTls(config)) { // Otherwise a proxy shows its own certificate.
            own.checkServes(hosts(config.initialAdvertisePeerUrls()));
        }
        own.checkAsPeer();
        return Optional.of(own.expiry());
    }

    private static List<String> hosts(List<ServerUrl> urls) {
        return urls.stream().filter(url -> url.isTls() && !url.isSocket())
                .map(url -> url.hostPort().host()).toList();
    }
}
