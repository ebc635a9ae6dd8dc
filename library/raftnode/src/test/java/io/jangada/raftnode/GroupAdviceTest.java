// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static io.jangada.raftnode.GroupStart.JOIN;
import static io.jangada.raftnode.GroupStart.NEW;
import static io.jangada.raftnode.Hosts.config;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the advice in messages about group 1. Host 1 also has the only copy of another group, which must keep its write. */
@Tag("slow")
class GroupAdviceTest {
    private static final long OTHER = 9;
    private static final String JOIN_EMPTY = "start it with GroupStart.JOIN and an empty state";

    private final Hosts hosts = new Hosts(3);

    GroupAdviceTest() throws IOException {
        hosts.begin(OTHER, 1);
        hosts.write(1, OTHER, "only here");
    }

    @AfterEach
    void checkOtherGroup() throws IOException {
        hosts.crash(1);
        hosts.open(1);
        hosts.startStored(1);
        assertThat(hosts.exportedLines(1, OTHER)).containsExactly("only here");
    }

    @Test
    void memberOfAGroupThatHasBegunWithoutItJoins() throws IOException {
        hosts.begin(8, 1, 2, 3);
        hosts.begin(1, 2, 3);
        hosts.write(2, 1, "one");
        hosts.start(1, config(1, NEW, 1, 2, 3));
        assertThat(awaitFailure()).contains("destroy this group on this host", JOIN_EMPTY);

        hosts.destroy(1, 1);
        hosts.start(1, config(1, JOIN, 1, 2, 3));
        hosts.done(hosts.lead(2, 1).membership().addVoter(Hosts.member(1), Cluster.LONG));

        hosts.awaitLines(1, 1, "one");
        hosts.awaitVote(1, 1);
    }

    /** Peers that have restarted cannot prove that the member's disk is old. It then goes on, and logs that there are two groups. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void memberThatWasLeftBehindExportsItsOwnWritesAndJoins(boolean peersRestart)
            throws IOException {
        hosts.begin(1, 1);
        hosts.write(1, 1, "one");
        MemoryDisk old = hosts.cluster.disk(1).copy();
        for (long id = 2; id <= 3; id++) {
            hosts.start(id, config(1, JOIN, 1, 2, 3));
            hosts.done(hosts.node(1, 1).membership().addVoter(Hosts.member(id), Cluster.LONG));
        }
        hosts.write(1, 1, "two");
        hosts.pause();
        hosts.crash(1);
        hosts.cluster.disks.put(1L, old);
        if (peersRestart) {
            writeAloneWhilePeersRestart();
            assertThat(hosts.exportedLines(1, 1)).containsExactly("one", "alone");
        } else {
            hosts.open(1);
            hosts.startStored(1);
            assertThat(awaitFailure()).contains("Export the group here", JOIN_EMPTY);
            assertThat(hosts.exportedLines(1, 1)).containsExactly("one");
        }

        hosts.destroy(1, 1);
        hosts.start(1, config(1, JOIN, 1, 2, 3));

        hosts.awaitLines(1, 1, "one", "two");
        hosts.awaitVote(1, 1);
    }

    @Test
    void memberThatHasSkippedAGoodEntryGetsIt() throws IOException {
        hosts.begin(1, 1, 2, 3);
        hosts.lead(2, 1);
        hosts.write(2, 1, "one");
        hosts.pause();
        hosts.stop(1, 1);
        hosts.start(1, Hosts.options(hosts.host(1).groups().get(0).config()
                .skippedEntries(Set.of(hosts.node(2, 1).status().last()))));
        assertThat(awaitFailure()).contains("discard the group on that member", JOIN_EMPTY);

        hosts.stop(1, 1);
        hosts.write(2, 1, "two");
        hosts.host(1).discard(1);
        hosts.start(1, config(1, JOIN, 1, 2, 3));

        hosts.awaitLines(1, 1, "one", "two");
        hosts.awaitVote(1, 1);
    }

    @Test
    void earlierGenerationIsExportedBeforeItsNumberIsUsedAgain() throws IOException {
        hosts.begin(1, 1);
        hosts.write(1, 1, "old");
        hosts.stop(1, 1);
        assertThatThrownBy(() -> hosts.host(1).create(config(1, NEW, 1), 1))
                .hasMessageContaining("export the old group and destroy it");

        hosts.startStored(1);
        assertThat(hosts.exportedLines(1, 1)).containsExactly("old");
        hosts.destroy(1, 1);

        assertThat(hosts.host(1).create(config(1, NEW, 1), 1)).isTrue();
    }

    private void writeAloneWhilePeersRestart() throws IOException {
        hosts.crash(2);
        hosts.crash(3);
        hosts.open(1);
        hosts.startStored(1);
        hosts.write(1, 1, "alone");
        for (long id = 2; id <= 3; id++) {
            hosts.open(id);
            hosts.startStored(id);
        }
        hosts.pause();
    }

    private String awaitFailure() {
        hosts.cluster.loops.runFor(Duration.ofSeconds(30));
        return hosts.node(1, 1).details().problems().toString();
    }
}
