// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.cli.client.QuickHealth;
import io.jangada.harness.MemberUrls;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.SelfSigned;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The small client confirms health, and leaves everything else to the command. */
@Tag("slow")
class QuickHealthTest {
    private static final Program.Result UNDECIDED = new Program.Result(75, "");

    private final ServerHere server;

    QuickHealthTest(@TempDir Path folder) throws Exception {
        server = new ServerHere(folder, "--quota-backend-bytes=100000");
    }

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void healthyEndpointsGetTheOutputOfTheCommand() throws Exception {
        for (String format : List.of("simple", "json", "fields")) {
            Program.Result quick = quick(server.endpoint() + "," + server.endpoint(),
                    "etcdctl endpoint health -w " + format);
            assertThat(quick.exitCode()).isZero();
            assertThat(withoutTimes(quick.output()))
                    .isEqualTo(withoutTimes(server.output("endpoint", "health", "-w", format)));
        }
    }

    @Test
    void otherFlagsAndEndpointsAreLeftToTheCommand() throws Exception {
        for (String flag : List.of("--user=a:b", "--auth-jwt-token=t", "--cluster", "--help",
                "--debug", "-w yaml", "-w protobuf", "--max-recv-bytes=1",
                "--cacert=ca.pem", "--key=key.pem", "-d invalid", "word")) {
            assertThat(quick(server.endpoint().replace("http://", ""), "endpoint health " + flag))
                    .as(flag).isEqualTo(UNDECIDED);
        }
        for (String endpoints : List.of(",", server.endpoint() + ",unix://socket",
                server.endpoint() + "/path", "127.0.0.1:99999",
                server.endpoint().replace("http", "https"),
                server.endpoint() + "," + MemberUrls.free("m2").clientUrl())) {
            assertThat(quick(endpoints, "endpoint health")).as(endpoints).isEqualTo(UNDECIDED);
        }
    }

    @Test
    void tlsNeedsTheRightCertificatesAndName(@TempDir Path folder) throws Exception {
        PeerTls own = SelfSigned.in(folder.resolve("own"), List.of("127.0.0.1"),
                InstantSource.system());
        PeerTls other = SelfSigned.in(folder.resolve("other"), List.of("127.0.0.1"),
                InstantSource.system());
        String url = MemberUrls.free("m2").clientUrl().replace("http", "https");
        try (var secure = new ServerHere(folder.resolve("data"), "--listen-client-urls=" + url,
                "--advertise-client-urls=" + url, "--client-cert-auth",
                "--trusted-ca-file=" + own.certificateFile(),
                "--cert-file=" + own.certificateFile(), "--key-file=" + own.keyFile())) {
            assertThat(quick(secure.endpoint() + "," + server.endpoint(), withTls(own, own))
                    .exitCode()).isZero();
            assertThat(quick(url, withTls(other, own))).isEqualTo(UNDECIDED);
            assertThat(quick(url, withTls(own, other))).isEqualTo(UNDECIDED);
            assertThat(quick(url.replace("127.0.0.1", "localhost"), withTls(own, own)))
                    .isEqualTo(UNDECIDED);
        }
    }

    /* The pipe has no writer, so an attempt to read it would never end. */
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs mkfifo")
    void pipeIsLeftToTheCommand(@TempDir Path folder) throws Exception {
        Path pipe = folder.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();

        assertThat(quick(server.endpoint().replace("http", "https"),
                "endpoint health --cacert=" + pipe)).isEqualTo(UNDECIDED);
    }

    private static String withTls(PeerTls trusted, PeerTls shown) {
        return "endpoint health --cacert=" + trusted.certificateFile() + " --cert="
                + shown.certificateFile() + " --key=" + shown.keyFile();
    }

    @Test
    void alarmIsLeftToTheCommand() throws Exception {
        while (server.output("alarm", "list").isEmpty()) {
            server.run("put", "k", "v".repeat(60_000));
        }
        assertThat(quick(server.endpoint(), "endpoint health")).isEqualTo(UNDECIDED);
    }

    @Test
    void refusalIsLeftToTheCommand() throws Exception {
        server.addRoot();
        assertThat(quick(server.endpoint(), "endpoint health")).isEqualTo(UNDECIDED);
    }

    @Test
    void silenceIsLeftToTheCommand() throws Exception {
        try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(quick("127.0.0.1:" + silent.getLocalPort(),
                    "endpoint health --command-timeout=1s")).isEqualTo(UNDECIDED);
        }
    }

    private static Program.Result quick(String endpoints, String call) throws InterruptedException {
        var out = new ByteArrayOutputStream();
        int exitCode = QuickHealth.run(List.of(call.split(" ")),
                Map.of("ETCDCTL_ENDPOINTS", endpoints, "ETCDCTL_COMMAND_TIMEOUT", "10m"),
                new PrintStream(out, true, StandardCharsets.UTF_8));
        return new Program.Result(exitCode,
                out.toString(StandardCharsets.UTF_8).replace(System.lineSeparator(), "\n"));
    }

    private static String withoutTimes(String output) {
        return output.replaceAll("[0-9.]+[µm]?s", "TIME");
    }
}
