// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.harness.FreePorts;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code jangada doctor} with real directories, ports, certificates and a member. Warnings about this machine's disk or limits may come. */
@Tag("slow")
class DoctorCommandTest {
    /** No disk is so slow that a force takes this election timeout. */
    private static final String PATIENT = "--election-timeout=50000";

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    private static Program.Result doctorServer(List<String> flags) {
        return Program.here(Stream.concat(Stream.of("doctor", "server"), flags.stream())
                .toArray(String[]::new));
    }

    private Program.Result doctorServer(String... more) throws IOException {
        List<String> flags = ServerHere.flags(folder.resolve("data"), more);
        flags.add(PATIENT);
        return doctorServer(flags);
    }

    private static List<String> problems(Program.Result result) {
        List<String> problems = result.output().lines().filter(line -> line.startsWith("problem"))
                .map(line -> line.replaceAll(" +", " ")).toList();
        assertThat(result.exitCode() == 1).as(result.output()).isEqualTo(!problems.isEmpty());
        return problems;
    }

    @Test
    void aMissingJwtKeyIsAProblem() throws IOException {
        assertThat(
                problems(doctorServer("--auth-token=jwt,sign-method=RS256,priv-key=missing.pem")))
                .singleElement().asString().contains("--auth-token", "missing.pem");
    }

    @Test
    void anAuditLogThatCannotBeWrittenIsAProblem() throws IOException {
        Path file = Files.createFile(folder.resolve("file"));

        assertThat(problems(doctorServer("--audit-log=" + file.resolve("audit.log"))))
                .singleElement().asString().contains("audit log", "file is not a directory");
        assertThat(problems(doctorServer("--audit-log=" + folder))).singleElement().asString()
                .contains("audit log", "is not a file");
    }

    @Test
    void aSoundMachinePassesAndKeepsNoFile() throws IOException {
        Program.Result result = doctorServer("--audit-log=" + folder.resolve("logs/audit.log"));
        assertThat(problems(result)).isEmpty();
        assertThat(result.output()).containsSubsequence("flags", "has no member data yet",
                "directory",
                "space",
                "fsync", "clock", "open files", "ports", "names");
        assertThat(folder).isEmptyDirectory();
    }

    /** An unset variable in a script gives an empty list. */
    @ParameterizedTest
    @ValueSource(strings = {"doctor", "top", "defrag", "endpoint health", "endpoint status",
        "endpoint hashkv"})
    void commandWithoutEndpointsFails(String command) {
        Program.Result result = Program.here((command + " --endpoints=").split(" "));
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.output()).contains("no available endpoints");
    }

    @Test
    void aBadLimitForTheLogIsAProblem() throws IOException {
        assertThat(problems(doctorServer("--max-wal-bytes=-1"))).singleElement().asString()
                .contains("--max-wal-bytes is -1, must be at least 0");
    }

    @Test
    void aRunningMemberIsSoundAndHoldsItsDirectoryAndPorts() throws Exception {
        try (ServerHere server = new ServerHere(folder, PATIENT)) {
            String report = server.run("doctor").output();
            assertThat(report.lines()).as("only this machine may be slow or full")
                    .allMatch(line -> line.matches("(ok | |warning +(fsync|pauses|disk) ).*"));
            assertThat(report).containsSubsequence("1 of 1 members respond", "m1 is the leader",
                    "lag",
                    "space", "alarms", "versions", "clocks agree with this machine");
            assertThat(problems(doctorServer(server.flags())))
                    .anyMatch(line -> line.contains("in use by another process"))
                    .filteredOn(line -> line.endsWith("address already in use")).hasSize(2);
        }
    }

    @Test
    void anAlarmIsAProblemAndAMemberThatNeverStartedAWarning() throws Exception {
        try (ServerHere server = new ServerHere(folder, PATIENT, "--quota-backend-bytes=1000000")) {
            server.output("member", "add", "m2", "--learner",
                    "--peer-urls=http://127.0.0.1:" + FreePorts.reserve(1).getFirst());
            Program.Result warned = server.run("doctor", "-w", "json");
            assertThat(warned.exitCode()).as(warned.output()).isEqualTo(3);
            assertThat(warned.output()).contains("{\"level\":\"warning\",\"check\":\"members\"",
                    "has never started");

            assertThat(server.run("put", "a", "b".repeat(1_100_000)).output())
                    .contains("space exceeded");
            assertThat(problems(server.run("doctor"))).singleElement().asString()
                    .contains("NOSPACE on m1");
        }
    }

    @Test
    void noAnswerIsAProblemThatNamesTheEndpoint() throws IOException {
        String endpoint = "127.0.0.1:" + FreePorts.reserve(1).getFirst();
        assertThat(problems(
                Program.here("doctor", "--endpoints=" + endpoint, "--command-timeout=200ms")))
                .singleElement().asString().contains(endpoint);
    }

    @Tag("thorough")
    @Test
    void directoriesAndFlagsThatAStartWouldRefuseAreProblems() throws IOException {
        assertThat(problems(doctorServer("--heartbeat-interval=20000"))).singleElement().asString()
                .contains("at least 5 times");
        assertThat(problems(doctorServer("--initial-cluster=other=http://127.0.0.1:1")))
                .singleElement()
                .asString().contains("does not name this member");
        assertThat(doctorServer("--log-level=loud")).satisfies(refused -> {
            assertThat(refused.exitCode()).isOne();
            assertThat(refused.output()).contains("--log-level is \"loud\"");
        });
        Files.createDirectories(folder.resolve("data/member/foreign"));
        assertThat(problems(doctorServer())).singleElement().asString().contains("not Jangada's");
        Path file = Files.createFile(folder.resolve("file"));
        assertThat(problems(doctorServer("--data-dir=" + file.resolve("data")))).isNotEmpty()
                .allMatch(line -> line.contains(file.toString()));
    }

    @Tag("thorough")
    @Test
    void aLoopbackAddressAmongOtherMachinesIsAWarning() throws IOException {
        assertThat(doctorServer("--initial-advertise-peer-urls=http://192.0.2.1:1",
                "--initial-cluster=m1=http://192.0.2.1:1,m2=http://192.0.2.2:1").output())
                .contains("resolves to 127.0.0.1, which other machines cannot reach",
                        "2 voters tolerates no more");
    }

    @Tag("thorough")
    @Test
    void certificatesAreCheckedAsTheOtherEndWould() throws IOException {
        TestAuthority ours = new TestAuthority(folder, "ours");
        TestAuthority theirs = new TestAuthority(folder, "theirs");
        PeerTls good = ours.mutual("good", "127.0.0.1");

        Program.Result accepted = withPeerFiles(good.certificateFile(), good.keyFile(), ours);
        assertThat(problems(accepted)).isEmpty();
        assertThat(accepted.output()).as("it is valid for a day")
                .containsPattern("warning +certificates +the certificate .* expires at")
                .containsPattern("warning +certificates +the CA CN=ours .* expires at");
        assertThat(problem(ours.mutual("named", "elsewhere"), ours))
                .contains("is not valid for 127.0.0.1");
        assertThat(problem(ours.expired("old", "127.0.0.1"), ours)).contains("expired");
        assertThat(problem(good, theirs)).contains("peers will refuse this member's certificate");
        assertThat(problems(
                withPeerFiles(good.certificateFile(), ours.mutual("other").keyFile(), ours)))
                .singleElement().asString().contains("other-key.pem");
    }

    private String problem(PeerTls files, TestAuthority trusted) throws IOException {
        List<String> problems = problems(
                withPeerFiles(files.certificateFile(), files.keyFile(), trusted));
        assertThat(problems).hasSize(1);
        return problems.getFirst();
    }

    private Program.Result withPeerFiles(Path certificate, Path key, TestAuthority trusted)
            throws IOException {
        String url = "https://127.0.0.1:" + FreePorts.reserve(1).getFirst();
        return doctorServer("--listen-peer-urls=" + url, "--initial-advertise-peer-urls=" + url,
                "--peer-cert-file=" + certificate, "--peer-key-file=" + key,
                "--peer-trusted-ca-file=" + trusted.file());
    }
}
