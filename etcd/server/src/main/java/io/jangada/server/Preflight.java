// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import io.jangada.network.tcp.TcpInquiry;
import io.jangada.network.tcp.TcpLimits;
import io.jangada.network.tcp.TcpOptions;
import io.jangada.network.tcp.TcpRuntime;
import io.jangada.network.tls.OwnCertificates;
import io.jangada.network.tls.PeerTls;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerUrl;
import io.jangada.server.config.TlsSide;
import io.jangada.wal.disk.DirectoryLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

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
        if (EtcdImport.isDue(config)) {
            return false;
        }
        DataDirectory.check(config.dataDir());
        return !DataDirectory.hasMember(config.dataDir());
    }

    /**
     * Reads the member's data, or the data of etcd that a start would import. The member cannot start meanwhile.
     *
     * @return a line for each damaged part that the other members would replace
     * @throws StartException with the line of a start, if that would refuse the data
     */
    public List<String> checkData() throws StartException {
        try {
            if (EtcdImport.isDue(config)) {
                EtcdImport.check(config);
                return List.of();
            }
            return ofMember(() -> StoredData.check(config));
        } catch (IOException | RuntimeException | LinkageError failed) {
            throw StartException.because(failed, config);
        }
    }

    /**
     * Checks the data for {@code --force-new-cluster}. It does not apply the log, so it misses a log that ends without this member.
     *
     * @throws StartException with the line of a start, if that would be refused
     */
    public void checkForcing() throws StartException {
        try {
            List<String> ignored = ofMember(() -> {
                ForcedCluster.check(config, DataDirectory.read(config.dataDir()));
                return List.of();
            });
        } catch (IOException failed) {
            throw StartException.because(failed, config);
        }
    }

    private interface Reading {
        List<String> run() throws StartException, IOException;
    }

    /* A member that started in the meantime would change the files, and they would seem damaged. */
    private List<String> ofMember(Reading reading) throws StartException, IOException {
        if (!DataDirectory.hasMember(config.dataDir())) {
            return List.of();
        }
        Optional<DirectoryLock> lock = DataDirectory.lockIfUsed(config.dataDir());
        try {
            return reading.run();
        } finally {
            if (lock.isPresent()) {
                lock.get().close();
            }
        }
    }

    /**
     * Asks the other members, or the discovery registry, what a first start asks them. It asks once, and registers nothing.
     *
     * @throws StartException with the line of a start, if their answers would end it
     */
    public void checkJoining() throws StartException {
        try {
            Path selfSigned = Files.createTempDirectory("jangada-doctor-");
            TcpRuntime runtime = TcpRuntime.standalone();
            try {
                TcpOptions options = new MemberTls(config, runtime.blocking(), selfSigned).peers();
                new FirstStart(config, new TcpInquiry(options, TcpLimits.DEFAULTS, runtime),
                        Joining.Patience.ONE_ROUND).look();
            } finally {
                runtime.shutdown();
                DirectoryMove.delete(selfSigned);
            }
        } catch (IOException failed) {
            throw StartException.because(failed, config);
        }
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
                || !config.listenPeerUrls().getFirst().isTls()) {
            return Optional.empty();
        }
        OwnCertificates own = new OwnCertificates(tls, clock);
        own.checkServes(hosts(config.initialAdvertisePeerUrls()));
        own.checkAsPeer();
        return Optional.of(own.expiry());
    }

    private static List<String> hosts(List<ServerUrl> urls) {
        return urls.stream().filter(url -> url.isTls() && !url.isSocket())
                .map(url -> url.hostPort().host()).toList();
    }
}
