// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static io.jangada.raftnode.GroupStart.JOIN;
import static io.jangada.raftnode.GroupStart.NEW;
import static io.jangada.raftnode.Hosts.config;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A group has moved from the hosts 1, 2, 3 to 1, 4, 5. Only 1 and 4 have its last write, and 4 and 5 are down. Then all founders get
 * new disks in turn. In virtual time.
 */
@Tag("slow")
class WipedFounderTest {
    private static final long STAYING = 1;
    private static final long MOVED = 2;
    private static final GroupConfig FIRST = config(MOVED, NEW, 1, 2, 3);

    private final Hosts hosts = new Hosts(5);

    WipedFounderTest() throws IOException {
        hosts.begin(STAYING, 1, 2, 3);
        hosts.begin(MOVED, 1, 2, 3);
        for (long from = 2; from <= 3; from++) {
            long to = from + 2;
            hosts.start(to, config(MOVED, JOIN, 1, to));
            hosts.done(
                    hosts.lead(1, MOVED).membership().move(from, Hosts.member(to), Cluster.LONG));
            hosts.destroy(MOVED, from);
        }
        hosts.pause();
        hosts.crash(5);
        hosts.write(1, MOVED, "kept");
        hosts.crash(4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void founderWaitsForItsRepair(boolean restartsFirst) throws IOException {
        replaceDisks();
        if (restartsFirst) {
            hosts.crash(1);
            restart(1);
        }
        hosts.start(1, FIRST);

        assertWaitsAndKeepsTheWrite();
    }

    @Test
    void foundersWithTheirFirstConfigurationBeginNoSecondGroup() throws IOException {
        replaceDisks();
        hosts.begin(MOVED, 1, 2, 3);
        hosts.cluster.loops.runFor(Cluster.LONG);

        assertWaitsAndKeepsTheWrite();
    }

    /** The member has voted without a log, and its directory has no mark: so release 0.4.0 left it. */
    @Test
    void upgradeRestoresALossThatWasWithdrawn() throws IOException {
        replaceDisks();
        hosts.host(1).declareNew(MOVED);
        hosts.start(1, FIRST);
        hosts.awaitVote(1, MOVED);
        hosts.crash(1);
        hosts.cluster.disk(1).delete(Path.of("/member/wal/lost-data"));

        try (LogLines log = new LogLines()) {
            restart(1);
            hosts.crash(1);
            restart(1);
            assertThat(log.beginningWith("this host has lost data before the upgrade")).hasSize(1);
        }
        assertWaitsAndKeepsTheWrite();
    }

    /** No founder knows an earlier run of host 1, so only the candidate can reveal the loss. */
    @Test
    void founderThatKnowsOfNoLossHearsTheCandidatesAnswerBeforeItVotes() throws IOException {
        hosts.crash(1);
        hosts.wipe(2);
        hosts.wipe(3);
        hosts.cluster.disks.remove(1L);
        hosts.open(1);
        hosts.begin(STAYING, 1, 2, 3);
        hosts.start(1, FIRST);
        hosts.awaitVote(1, MOVED);
        hosts.cluster.loses = parcel -> parcel.from() == 5 && parcel.message().isEmpty();

        restart(5);
        hosts.host(5).network().send(MOVED,
                new Message.VoteRequest(5, 1, 9, new EntryId(2, 9), false));
        hosts.pause();

        assertThat(hosts.node(1, MOVED).status().term()).isEqualTo(1);
        hosts.cluster.loses = _ -> false;
        hosts.pause();
        hosts.crash(5);
        assertWaitsAndKeepsTheWrite();
    }

    private void replaceDisks() throws IOException {
        for (long id = 3; id >= 1; id--) {
            hosts.wipe(id);
            hosts.start(id, config(STAYING, NEW, 1, 2, 3));
            hosts.awaitVote(id, STAYING);
        }
    }

    private void restart(long id) throws IOException {
        hosts.open(id);
        hosts.startStored(id);
        hosts.pause();
    }

    private void assertWaitsAndKeepsTheWrite() throws IOException {
        hosts.pause();
        assertThat(hosts.node(1, MOVED).status().votes()).isFalse();
        restart(5);
        assertThat(hosts.node(5, MOVED).status().leader()).isZero();
        restart(4);
        hosts.awaitVote(1, MOVED);
        hosts.awaitLines(1, MOVED, "kept");
        hosts.awaitLines(5, MOVED, "kept");
    }
}
