// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.jangada.client.service.AdminAccess;
import io.jangada.client.service.ClientService;
import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.MemoryState;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code jangada groups} against a host in this process. The example job-queue runs the commands that need several hosts. */
@Tag("slow")
class GroupsCommandTest {
    @TempDir
    private Path folder;

    private static final class Failing implements MemoryState<Bytes> {
        @Override
        public Bytes apply(Bytes command) {
            throw new IllegalStateException(command.toUtf8());
        }

        @Override
        public Bytes save() {
            return Bytes.EMPTY;
        }

        @Override
        public void load(Bytes saved) {}
    }

    @Test
    void showsComparesAndExportsAGroup() throws IOException {
        try (RaftHost host = RaftHost.builder(0x1f, 0xa, folder.resolve("host")).open();
                ClientService service = ClientService.builder(host, new HostPort("127.0.0.1", 0))
                        .admin(AdminAccess.loopback().withExportDirectory(folder)).open()) {
            RaftNode<Bytes> node = host.start(
                    GroupConfig.builder(5, GroupStart.NEW, List.of(new Member(0xa, List.of())))
                            .proposalTimeout(Duration.ofMinutes(1)).build(),
                    new MemoryStateMachine<>(new Failing()));
            node.readIndex().join();
            String flags = " --cluster-id 1f --hosts " + service.address();

            assertThat(run(0, "list -w json" + flags)).isEqualToIgnoringWhitespace(
                    """
                            [{"group":5,"leader":"a","term":2,"commit":2,"voters":["a"],"learners":[],"lag_max":null,"contact_max_ms":null,"problems":[],"survives":0}]""");
            assertThat(run(0, "compare 5" + flags)).contains("CHECKSUM", "equal");
            assertThat(run(0, "snapshot 5" + flags)).contains("INDEX");
            assertThat(run(0, "transfer 5 a" + flags)).contains("LEADER");
            assertThat(run(1, "show 6" + flags))
                    .isEqualTo("jangada: no known host has started group 6\n");
            assertThat(run(1, "list --cluster-id 7 --hosts " + service.address()))
                    .contains("cluster 1f, not 7");

            String text = "\033[2J\233\n";
            node.propose(Bytes.utf8(text)).join();
            host.stop(5).join();
            assertThat(run(0, "show 5" + flags))
                    .contains("stopped", "member a: the group has failed index=3 term=2")
                    .doesNotContain("\033", "\233");
            assertThat(JsonParser.parseString(run(0, "show 5 -w json" + flags)).getAsJsonArray()
                    .get(0).getAsJsonObject().getAsJsonArray("problems").get(0).getAsJsonObject()
                    .get("explanation").getAsString()).endsWith(text);
            run(0, "export 5 backup" + flags);
            assertThat(folder.resolve("backup")).isNotEmptyFile();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            list;                                                   --hosts and --cluster-id are required
            list --hosts http://localhost:1 --cluster-id 7;         must have the form HOST:PORT
            list --hosts localhost:70000 --cluster-id 7;            port 70000 must be between
            list --hosts localhost:1 --cluster-id seven;            must be a hexadecimal ID
            list --hosts localhost:1 --cluster-id 7 --timeout 0s;   timeout is PT0S
            list --hosts localhost:1 --cluster-id 7 --cert a.pem;   --cert and --key must be used together
            list -w yaml;                                           must be table or json
            show;                                                   GROUP
            add 1 0 localhost:1;                                    member id 0 is reserved
            update 1 2 localhost;                                   must have the form HOST:PORT
            recover 1 --confirm yes;                                is not a valid plan ID
            recover 1 --confirm 1-1-00000000 --member 2;            is not for member 2
            """)
    void badArgumentsGetOneLine(String arguments, String error) {
        assertThat(run(1, arguments)).contains(error).hasLineCount(1);
    }

    private static String run(int exitCode, String arguments) {
        Transcript.Ran ran = Program.inThisJvm("", List.of(("groups " + arguments).split(" ", -1)));
        assertThat(ran.exitCode()).as(ran.error()).isEqualTo(exitCode);
        return exitCode == 0 ? ran.out().toStringUtf8() : ran.error();
    }
}
