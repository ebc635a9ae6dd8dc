// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof.move;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.harness.LoggedProcess;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TestAuthority;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The clusters and commands of one test. All clients use TLS; a certificate names the user, root or app. */
public final class Sites implements AutoCloseable {
    static final boolean IS_FULL = "full".equals(System.getProperty("jangada.scale"));
    static final String JANGADA = System.getProperty("jangada.server", "");
    static final String ETCD = System.getProperty("jangada.etcd", "etcd");

    private final Path folder;
    private final TestAuthority authority;
    private final Map<String, PeerTls> certificates = new HashMap<>();
    private final List<LoggedProcess> processes = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();

    public Sites(Path folder) throws IOException {
        assumeTrue(
                Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                        .anyMatch(one -> Files.isExecutable(Path.of(one).resolve(ETCD))),
                "needs etcd (Debian: etcd-server)");
        this.folder = Files.createDirectories(folder);
        authority = new TestAuthority(folder, "authority");
        for (String name : List.of("member", "root", "app")) {
            certificates.put(name, authority.mutual(name, "127.0.0.1"));
        }
    }

    public Site etcd(int size, String... flags) throws IOException {
        return site(List.of(ETCD), size, flags);
    }

    public Site jangada(int size, String... flags) throws IOException {
        return site(List.of(JANGADA, "server"), size, flags);
    }

    private Site site(List<String> program, int size, String... flags) throws IOException {
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of("--cert-file=" + of("member").certificateFile(),
                "--key-file=" + of("member").keyFile(),
                "--client-cert-auth", "--trusted-ca-file=" + authority.file(), "--bcrypt-cost=4"));
        command.addAll(List.of(flags));
        return new Site(this, command, size, Files.createTempDirectory(folder, "data"));
    }

    /** The flag for members that sign their tokens. Each change of users or roles outdates such a token. */
    String signedTokens() {
        return "--auth-token=jwt,sign-method=HS256,priv-key=" + of("member").keyFile();
    }

    /** Starts {@code jangada migrate verb}, as root with a password unless {@code flags} say otherwise. */
    public LoggedProcess migrate(String verb, Site source, Site target, String... flags)
            throws IOException {
        return migrate(verb, source.endpoints(), target.endpoints(), flags);
    }

    /** The same, with the endpoints of both clusters. */
    LoggedProcess migrate(String verb, String source, String target, String... flags)
            throws IOException {
        List<String> command = new ArrayList<>(
                List.of(JANGADA, "migrate", verb, "--endpoints=" + source,
                        "--dest-endpoints=" + target, "--user=root:" + Site.PASSWORD,
                        "--temp-dir=" + folder, "--dial-timeout=20s",
                        "--command-timeout=1m"));
        for (String side : List.of("--", "--dest-")) {
            command.addAll(List.of(side + "cacert=" + authority.file(),
                    side + "cert=" + of("root").certificateFile(),
                    side + "key=" + of("root").keyFile()));
        }
        return start(verb, command, List.of(flags));
    }

    LoggedProcess start(String name, List<String> program, List<String> flags) throws IOException {
        var process = new LoggedProcess(folder.resolve(processes.size() + "-" + name + ".log"));
        processes.add(process);
        process.environment().put("JANGADA_JAVA_OPTS", System.getenv()
                .getOrDefault("JANGADA_JAVA_OPTS", IS_FULL ? "" : LoggedProcess.JAVA_OPTIONS));
        return process.start(program, flags);
    }

    ManagedChannel connect(String endpoint, String user) throws IOException {
        channels.add(NettyChannelBuilder.forTarget(endpoint).directExecutor()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .sslContext(GrpcSslContexts.forClient().trustManager(authority.file().toFile())
                        .keyManager(of(user).certificateFile().toFile(),
                                of(user).keyFile().toFile())
                        .build())
                .build());
        return channels.getLast();
    }

    private PeerTls of(String name) {
        return Objects.requireNonNull(certificates.get(name));
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        processes.forEach(LoggedProcess::close);
    }
}
