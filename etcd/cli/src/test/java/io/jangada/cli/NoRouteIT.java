// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.harness.LoggedProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Netty's native transport has no message for this error. The programs run in a network of their own, which has only loopback. */
@Tag("thorough")
@Tag("program")
class NoRouteIT {
    private static final List<String> PROGRAM = List.of("unshare", "--net", "sh", "-c",
            "ip link set lo up && ip route add unreachable 192.0.2.2 && exec \"$0\" \"$@\"",
            Program.path());

    @Test
    void memberAndClientSayThatThereIsNoRoute(@TempDir Path folder) throws IOException {
        assumeTrue(
                Program.run(Map.of(), List.of("sh", "-c", "unshare --net ip link")).exitCode() == 0,
                "needs ip, and the right to make a network namespace");
        try (var member = new LoggedProcess(folder.resolve("member.log"));
                var client = new LoggedProcess(folder.resolve("client.log"))) {
            member.start(PROGRAM, List.of("server", "--data-dir=" + folder.resolve("data"),
                    "--initial-cluster=default=http://localhost:2380,far=http://192.0.2.2:2380"));
            assertThat(member.says("not connected to a peer").logged())
                    .containsIgnoringCase("no route to host");
            client.start(PROGRAM, List.of("get", "key", "--endpoints=192.0.2.2:2379"));
            assertThat(client.awaitExit()).isNotZero();
            assertThat(client.logged()).contains("192.0.2.2").doesNotContain("null");
        }
    }
}
