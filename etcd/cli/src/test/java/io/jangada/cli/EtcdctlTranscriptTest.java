// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.harness.FreePorts;
import io.jangada.server.EtcdServer;
import io.jangada.server.config.FlagArguments;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.ServerFlags;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that our commands print the same and exit with the same code as etcdctl 3.7.5, against the same server.
 * {@code -Djangada.etcdctl=PATH} records the transcript again with that program.
 */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs Unix paths in URLs")
@Tag("slow")
class EtcdctlTranscriptTest {
    private static final Path RECORDED = Path
            .of("src/test/resources/io/jangada/cli/etcdctl.txt");

    private static final String END_OF_QUICK = "// The test that is not thorough ends here.";

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;
    @SuppressWarnings("NullAway.Init") // Set in start().
    private EtcdServer server;
    @SuppressWarnings("NullAway.Init") // Set in start().
    private String endpoint;

    /* The advertised URLs determine the member's IDs, so the IDs are the same in each run. */
    @BeforeEach
    void start() throws Exception {
        List<Integer> ports = FreePorts.reserve(2);
        endpoint = "127.0.0.1:" + ports.get(0);
        String peer = "http://127.0.0.1:1";
        server = EtcdServer.start(ServerFlags.config(FlagValues.of(FlagArguments.parse(List.of(
                "--name=m1", "--data-dir=" + folder,
                "--listen-client-urls=http://" + endpoint + ",unix://" + folder + "/socket",
                "--advertise-client-urls=http://" + endpoint,
                "--listen-peer-urls=http://127.0.0.1:" + ports.get(1),
                "--initial-advertise-peer-urls=" + peer, "--initial-cluster=m1=" + peer,
                "--bcrypt-cost=4", "--unsafe-no-fsync")), Map.of())));
        server.ready().get(1, TimeUnit.MINUTES);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void endpointMayBeAUnixSocket() {
        Program.Result put = Program.here("--endpoints=unix://" + folder + "/socket",
                "--command-timeout=60s", "put", "k", "v");
        assertThat(put).isEqualTo(new Program.Result(0, "OK\n"));
    }

    @Test
    void keyCommandsPrintTheSameAsEtcdctl() throws Exception {
        String recorded = Files.readString(RECORDED);
        replay(recorded.substring(0, recorded.indexOf(END_OF_QUICK)));
    }

    @Tag("thorough")
    @Test
    void allCommandsPrintTheSameAsEtcdctl() throws Exception {
        String recorded = Files.readString(RECORDED);
        String etcdctl = System.getProperty("jangada.etcdctl", "");
        if (etcdctl.isEmpty()) {
            replay(recorded);
            return;
        }
        Files.writeString(RECORDED, new Transcript(endpoint,
                (input, arguments) -> run(etcdctl, input, with(arguments))).replayed(recorded));
    }

    /* Compares command by command, so that a failure shows the difference and little else. */
    private void replay(String recorded) throws Exception {
        var transcript = new Transcript(endpoint,
                (input, arguments) -> Program.inThisJvm(input, with("etcdctl", arguments)));
        for (String command : recorded.split("(?m)^(?=\\$ )", -1)) {
            assertThat(transcript.replayed(command)).isEqualTo(command);
        }
    }

    private List<String> with(List<String> arguments) {
        var all = new ArrayList<>(List.of("--endpoints=" + endpoint,
                "--command-timeout=60s", "--dial-timeout=60s"));
        all.addAll(arguments);
        return all;
    }

    private List<String> with(String program, List<String> arguments) {
        List<String> all = with(arguments);
        all.addFirst(program);
        return all;
    }

    private static Transcript.Ran run(String program, String input, List<String> arguments)
            throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of(program));
        command.addAll(arguments);
        Path errors = Files.createTempFile("etcdctl", ".txt");
        try {
            Process process = new ProcessBuilder(command).redirectError(errors.toFile()).start();
            process.getOutputStream().write(input.getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().close();
            ByteString out = ByteString.readFrom(process.getInputStream());
            return new Transcript.Ran(process.waitFor(), out, Files.readString(errors));
        } finally {
            Files.delete(errors);
        }
    }
}
