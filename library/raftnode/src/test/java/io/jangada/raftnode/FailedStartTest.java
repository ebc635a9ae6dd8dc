// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A group of one member fails to start. No other member has the writes that it has acknowledged.
 */
class FailedStartTest {
    private static final List<String> LINES = List.of("one", "two", "three", "four", "five");

    private Cluster cluster;

    @BeforeEach
    void acknowledgeAndStop() throws IOException {
        cluster = Cluster.of(1);
        cluster.awaitLeader();
        for (String line : LINES) {
            assertThat(cluster.propose(1, line)).isInstanceOf(ProposalResult.Applied.class);
        }
        cluster.stop(1);
    }

    @Test
    void theSameHostDoesNotTakeTheGroupForANewOne() throws IOException {
        RaftHost host = cluster.open(1);
        Journal locked = new Journal();
        locked.whenRecovering(() -> {
            throw new IOException("locked");
        });
        assertThatExceptionOfType(IOException.class)
                .isThrownBy(() -> cluster.startGroup(host, 1, GroupStart.NEW, locked))
                .withMessage("locked");
        Journal again = cluster.startGroup(host, 1, GroupStart.NEW, new Journal()).journal();
        cluster.await(() -> again.lines().equals(LINES), "the second attempt has all");

        cluster.result(host.closeAsync());

        cluster.start(1, GroupStart.NEW);
        cluster.await(() -> cluster.journal(1).lines().equals(LINES), "all is there");
    }

    @Test
    void aLogThatIsGoneIsMissedAtEachStart() throws IOException {
        Path log = Path.of("/member/wal");
        for (String name : cluster.disk(1).list(log)) {
            if (name.contains("0001.")) { // Keeps the member's own record.
                cluster.disk(1).delete(log.resolve(name));
            }
        }
        for (int i = 0; i < 3; i++) {
            RaftHost host = cluster.open(1);
            assertThatExceptionOfType(IOException.class)
                    .isThrownBy(() -> cluster.startGroup(host, 1, GroupStart.NEW, new Journal()))
                    .withMessageContaining("its log is gone");
            cluster.result(host.closeAsync());
        }
    }

    /**
     * Otherwise nothing would stop the group or complete its futures. Group 2 is new, and must
     * still write the start of its log.
     */
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aHostThatIsClosedMeanwhileStartsNoGroup(long group) throws IOException {
        RaftHost host = cluster.open(1);
        Journal slow = new Journal();
        slow.whenRecovering(() -> cluster.result(host.closeAsync()));
        assertThatIllegalStateException()
                .isThrownBy(() -> cluster.startGroup(host, group, GroupStart.NEW, slow))
                .withMessageContaining("is closed");
    }
}
