// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.jangada.harness.FreePorts;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TestAuthority;
import io.jangada.server.EtcdServer;
import io.jangada.server.config.FlagArguments;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.ServerFlags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The TLS files of two connected members change, in right and wrong ways. */
@Tag("thorough")
@Tag("program")
class CertificateChangesTest {
    private static final String HOST = "127.0.0.1";
    private static final String OUTWARD = "certificates a new connection from m0 to m1 would fail";
    private static final String INWARD = "certificates a new connection from m1 to m0 would fail";
    private static final String CONNECTED = "no member reports a failed peer connection";
    private static final String DISCONNECTED = "is not connected to";

    private final Path folder;
    private final TestAuthority oldCa;
    private final TestAuthority newCa;
    private final List<Integer> ports;
    private final List<EtcdServer> servers = new ArrayList<>();
    private String clientScheme = "http";
    private List<String> peerSchemes = List.of("https", "https");

    CertificateChangesTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        oldCa = new TestAuthority(Files.createDirectory(folder.resolve("old")), "old");
        newCa = new TestAuthority(Files.createDirectory(folder.resolve("new")), "new");
        ports = FreePorts.reserve(4);
    }

    @AfterEach
    void stop() {
        servers.forEach(EtcdServer::close);
    }

    @Test
    void doctorNamesEachDirectionThatWouldFail() throws Throwable {
        startCluster();

        // Neighbours differ in their findings, so no step can pass with those of the step before.
        breaks(() -> install(newCa.mutual("peer", HOST), "m0/member"), OUTWARD, INWARD);
        breaks(() -> install(oldCa.serverOnly("peer", HOST), "m0/member"), OUTWARD);
        breaks(() -> install(oldCa.mutual("peer", "127.0.0.9"), "m0/member"), OUTWARD, INWARD);
        breaks(() -> install(oldCa.clientOnly("peer", HOST), "m0/member"), INWARD);
        breaks(() -> install(oldCa.mutual("stranger", HOST), "m0/member"), OUTWARD, INWARD);
        repair();
        awaitWell();
        breaks(() -> copy(oldCa.revoke(repair()), "m1/revoked.crl"), OUTWARD, INWARD);
        repair();
        awaitWell();
        breaks(() -> copy(newCa.file(), "m1/ca.crt"), OUTWARD, INWARD);
    }

    /* Only the direction from m1 fails, and the files of m1 stay the same. */
    @Test
    void peerWarnsOfAChangedCertificateWithoutARequest() throws Throwable {
        startCluster();

        awaitWarning(() -> install(oldCa.clientOnly("peer", HOST), "m0/member"),
                () -> install(oldCa.mutual("peer", HOST), "m0/member"));
    }

    @Test
    void memberWarnsOfAChangedUrlWithoutARequest() throws Throwable {
        peerSchemes = List.of("https", "http");
        startCluster();
        String id = run("member", "list").lines().filter(line -> line.contains(" m1,")).findAny()
                .orElseThrow().split(",", 2)[0];

        awaitWarning(
                () -> run("member", "update", id,
                        "--peer-urls=" + peerUrl(1).replace("http:", "https:")),
                () -> run("member", "update", id, "--peer-urls=" + peerUrl(1)));
    }

    @Test
    void recipeReplacesTheCaWithoutAnAlarm() throws Exception {
        clientScheme = "https";
        startCluster();
        String chapter = Files.readString(Path.of("../../docs/server/security.md"))
                .split("## Replacing the CA\n", -1)[1].split("\n## ", -1)[0];
        List<String> steps = Pattern.compile("(?s)```sh\n(.*?)```").matcher(chapter).results()
                .map(block -> block.group(1)).toList();

        for (String step : steps) {
            for (String machine : List.of("m0", "m1")) {
                Process shell = new ProcessBuilder("sh", "-ec", step)
                        .directory(folder.resolve(machine).toFile()).start();
                assertThat(shell.waitFor()).as(step).isZero();
                assertThat(run("doctor")).as(step).contains("2 of 2 members respond")
                        .doesNotContain(OUTWARD, INWARD, "no good");
            }
        }

        assertThat(folder.resolve("m1/ca.crt")).hasSameTextualContentAs(newCa.file());
        servers.removeLast().close();
        start(1);
        Scene.await("a write after the restart", () -> run("put", "k", "v").equals("OK\n"));
    }

    private void startCluster() throws Exception {
        for (int i = 0; i < 2; i++) {
            String name = "m" + i;
            Files.createDirectory(folder.resolve(name));
            install(oldCa.mutual("peer", HOST), name + "/member");
            install(newCa.mutual("peer", HOST), name + "/new");
            copy(oldCa.file(), name + "/ca.crt");
            copy(newCa.file(), name + "/new-ca.crt");
            copy(oldCa.revokeNothing(), name + "/revoked.crl");
            start(i);
        }
        for (EtcdServer server : servers) {
            server.ready().get(2, TimeUnit.MINUTES);
        }
        awaitWell();
    }

    private void start(int member) throws Exception {
        Path own = folder.resolve("m" + member);
        List<String> flags = ServerHere.flags(own.resolve("data"), "--name=m" + member,
                "--listen-client-urls=" + clientUrl(member),
                "--advertise-client-urls=" + clientUrl(member),
                "--listen-peer-urls=" + peerUrl(member),
                "--initial-advertise-peer-urls=" + peerUrl(member),
                "--initial-cluster=m0=" + peerUrl(0) + ",m1=" + peerUrl(1),
                "--peer-cert-allowed-cn=peer", "--peer-crl-file=" + own.resolve("revoked.crl"));
        for (String side : clientScheme.equals("https")
                ? List.of("--peer-", "--")
                : List.of("--peer-")) {
            flags.addAll(List.of(side + "cert-file=" + own.resolve("member.crt"),
                    side + "key-file=" + own.resolve("member.key"),
                    side + "trusted-ca-file=" + own.resolve("ca.crt"), side + "client-cert-auth"));
        }
        servers.add(EtcdServer
                .start(ServerFlags.config(FlagValues.of(FlagArguments.parse(flags), Map.of()))));
    }

    private String clientUrl(int member) {
        return clientScheme + "://" + HOST + ":" + ports.get(member);
    }

    private String peerUrl(int member) {
        return peerSchemes.get(member) + "://" + HOST + ":" + ports.get(2 + member);
    }

    private void install(PeerTls issued, String name) throws IOException {
        copy(issued.keyFile(), name + ".key");
        copy(issued.certificateFile(), name + ".crt");
    }

    private void copy(Path file, String name) throws IOException {
        Files.move(Files.copy(file, folder.resolve("next")), folder.resolve(name),
                StandardCopyOption.ATOMIC_MOVE);
    }

    /* If the machine stalls, the open connections close, and the step must begin again. */
    private void breaks(Executable change, String... findings) throws Throwable {
        change.execute();
        while (awaitDoctor(output -> output.contains(DISCONNECTED)
                || failing(output).equals(List.of(findings)))
                .contains(DISCONNECTED)) {
            repair();
            awaitWell();
            change.execute();
        }
    }

    /* The waits end before the periodic test connections. If the machine stalls, the open connections close, and the step begins again. */
    private void awaitWarning(Executable change, Executable undo) throws Throwable {
        var warnings = new Semaphore(0);
        var appender = new AppenderBase<ILoggingEvent>() {
            @Override
            protected void append(ILoggingEvent event) {
                warnings.release();
            }
        };
        appender.start();
        var log = (Logger) LoggerFactory.getLogger("io.jangada.server.internal.health.PeerTrials");
        log.setLevel(Level.WARN); // The commands in this JVM let only errors pass.
        log.addAppender(appender);
        try {
            change.execute();
            while (!warnings.tryAcquire(30, TimeUnit.SECONDS)) {
                assertThat(run("doctor")).as("no warning").contains(DISCONNECTED);
                undo.execute();
                awaitWell();
                change.execute();
            }
        } finally {
            log.detachAppender(appender);
            log.setLevel(null);
        }
    }

    /** Undoes every wrong change, and returns the new certificate of m0. */
    private PeerTls repair() throws IOException {
        PeerTls right = oldCa.mutual("peer", HOST);
        install(right, "m0/member");
        copy(oldCa.revokeNothing(), "m1/revoked.crl");
        copy(oldCa.file(), "m1/ca.crt");
        return right;
    }

    private void awaitWell() {
        awaitDoctor(output -> output.contains(CONNECTED) && failing(output).isEmpty());
    }

    private static List<String> failing(String output) {
        return Stream.of(OUTWARD, INWARD).filter(output::contains).toList();
    }

    private String awaitDoctor(Predicate<String> isWanted) {
        long endNanos = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        String output;
        do {
            output = run("doctor");
        } while (!isWanted.test(output) && System.nanoTime() - endNanos < 0);
        assertThat(output).matches(isWanted);
        return output;
    }

    /* The client shares the files of m0, and so takes each step with it. */
    private String run(String... command) {
        List<String> all = new ArrayList<>(
                List.of("--endpoints=" + clientUrl(0), "--command-timeout=60s"));
        if (clientScheme.equals("https")) {
            all.addAll(List.of("--cacert=" + folder.resolve("m0/ca.crt"),
                    "--cert=" + folder.resolve("m0/member.crt"),
                    "--key=" + folder.resolve("m0/member.key")));
        }
        all.addAll(List.of(command));
        return Program.here(all.toArray(String[]::new)).output().replaceAll(" +", " ");
    }
}
