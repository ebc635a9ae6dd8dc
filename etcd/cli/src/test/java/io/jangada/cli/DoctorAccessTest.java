// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.harness.FreePorts;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TestAuthority;
import io.jangada.server.EtcdServer;
import io.jangada.server.config.FlagArguments;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.ServerFlags;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code jangada doctor} reaches the judgement of a member that refuses or delays other calls. */
@Tag("thorough")
class DoctorAccessTest {
    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;
    private int timeoutMillis = 400;

    /** Runs the command until its output has all of {@code wanted}. A call may time out on a machine that stalls. */
    private static String await(Supplier<Program.Result> doctor, String... wanted) {
        long endNanos = System.nanoTime() + Duration.ofMinutes(3).toNanos();
        String output;
        do {
            output = doctor.get().output().replaceAll(" +", " ");
        } while (!Stream.of(wanted).allMatch(output::contains) && System.nanoTime() - endNanos < 0);
        assertThat(output).contains(wanted);
        return output;
    }

    /* Some of the doctor's calls wait out their timeout, so it begins short. It grows until it suffices for this machine. */
    private Program.Result doctor(String endpoint, String... more) {
        timeoutMillis += 100;
        return Program.here(Stream
                .concat(Stream.of("doctor", "--endpoints=" + endpoint,
                        "--command-timeout=" + timeoutMillis + "ms"),
                        Stream.of(more))
                .toArray(String[]::new));
    }

    private EtcdServer start(String name, String... more) throws Exception {
        return EtcdServer.start(ServerFlags.config(
                FlagValues.of(FlagArguments.parse(ServerHere.flags(folder.resolve(name), more)),
                        Map.of())));
    }

    @Test
    void usersSeeTheFindingsAndOthersTheirLevels() throws Exception {
        String http = "http://127.0.0.1:" + FreePorts.reserve(1).getFirst();
        try (ServerHere server = new ServerHere(folder, "--console=off",
                "--listen-client-http-urls=" + http)) {
            server.output("user", "add", "nobody:n");
            server.addRoot();
            Path damaged = Files.createFile(folder.resolve("member/db.corrupt"));

            await(() -> server.run("doctor", "--user=nobody:n"), "warning data m1 has set aside",
                    damaged.toString());
            assertThat(await(() -> server.run("doctor"), "user name is empty", "warning data"))
                    .doesNotContain("db.corrupt");
            assertThat(get(http + "/health/findings")).contains("\"check\":\"data\"")
                    .doesNotContain("db.corrupt");
            assertThat(get(http + "/metrics")).contains("jangada_server_health{check=\"data\"} 1");
            assertThat(server.run("doctor", "--user=nobody:wrong").exitCode()).isEqualTo(2);

            Files.delete(damaged);
            assertThat(
                    await(() -> server.run("doctor", "--user=nobody:n"), "1 of 1 members respond"))
                    .doesNotContain("set aside");
        }
    }

    private static String get(String url) throws IOException {
        try (InputStream body = URI.create(url).toURL().openConnection(Proxy.NO_PROXY)
                .getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void withoutAMajorityTheLogInFailsAndTheWayOutIsNamed() throws Exception {
        List<String> urls = FreePorts.reserve(4).stream().map(port -> "http://127.0.0.1:" + port)
                .toList();
        List<EtcdServer> servers = new ArrayList<>();
        try {
            for (int i = 0; i < 2; i++) {
                servers.add(start("m" + i, "--name=m" + i, "--heartbeat-interval=20",
                        "--election-timeout=200",
                        "--listen-client-urls=" + urls.get(i),
                        "--advertise-client-urls=" + urls.get(i),
                        "--listen-peer-urls=" + urls.get(2 + i),
                        "--initial-advertise-peer-urls=" + urls.get(2 + i),
                        "--initial-cluster=m0=" + urls.get(2) + ",m1=" + urls.get(3)));
            }
            String at = "--endpoints=" + urls.getFirst();
            await(() -> Program.here(at, "user", "add", "root:r"), "already exists");
            await(() -> Program.here(at, "user", "grant-role", "root", "root"), "granted");
            await(() -> Program.here(at, "--user=root:r", "auth", "enable"), "Enabled");
            servers.getLast().close();

            await(() -> doctor(urls.getFirst(), "--user=root:r"), "problem quorum",
                    "After the loss of a majority",
                    "A password login works only while a majority");
        } finally {
            servers.forEach(EtcdServer::close);
        }
    }

    @Test
    void memberThatHasNeverServedSaysWhyOverTls() throws Exception {
        TestAuthority authority = new TestAuthority(folder, "ca");
        PeerTls files = authority.mutual("m1", "127.0.0.1");
        List<Integer> ports = FreePorts.reserve(3);
        String url = "https://127.0.0.1:" + ports.get(0);
        String peer = "http://127.0.0.1:" + ports.get(1);
        PeerTls client = authority.mutual("client");
        Supplier<Program.Result> doctor = () -> doctor(url, "--cacert=" + authority.file(),
                "--cert=" + client.certificateFile(), "--key=" + client.keyFile());
        EtcdServer server = start("m1", "--listen-client-urls=" + url,
                "--advertise-client-urls=" + url,
                "--cert-file=" + files.certificateFile(), "--key-file=" + files.keyFile(),
                "--trusted-ca-file=" + authority.file(), "--client-cert-auth",
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=m1=" + peer + ",m2=http://127.0.0.1:" + ports.get(2));
        try {
            await(doctor, "does not serve clients yet", "m1 has no leader",
                    "m1 is not connected to", "refused",
                    "warning certificates the certificate CN=m1,O=test that m1 presents to clients expires at");

            Files.writeString(files.keyFile(), "half a key");
            await(doctor, "have changed and are no good",
                    "the certificate CN=m1,O=test that m1 presents");

            PeerTls renewed = authority.mutual("renewed", "127.0.0.1");
            Files.write(files.certificateFile(), Files.readAllBytes(renewed.certificateFile()));
            Files.write(files.keyFile(), Files.readAllBytes(renewed.keyFile()));
            assertThat(await(doctor, "the certificate CN=renewed,O=test that m1 presents"))
                    .doesNotContain("no good");
        } finally {
            server.close();
        }
    }
}
