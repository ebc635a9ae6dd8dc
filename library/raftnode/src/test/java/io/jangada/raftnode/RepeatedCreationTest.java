// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static io.jangada.raftnode.GroupStart.JOIN;
import static io.jangada.raftnode.GroupStart.NEW;
import static io.jangada.raftnode.Hosts.config;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A program creates group 1, destroys it on some hosts, and creates it again. In virtual time. */
@Tag("slow")
class RepeatedCreationTest {
    private static final GroupConfig ALL = config(1, NEW, 1, 2, 3);

    private final Hosts hosts = new Hosts(3);

    RepeatedCreationTest() throws IOException {
        hosts.cluster.waivesFounders = true;
    }

    @ParameterizedTest
    @CsvSource({"false, 0", "true, 0", "false, 1", "true, 1"})
    void rollbackBeforeAnElectionLeavesTheVote(boolean creates, int generation) throws IOException {
        if (generation > 0) {
            beginAndWrite();
            hosts.destroy(1, 1, 2, 3);
        }
        for (int attempt = 0; attempt < 2; attempt++) {
            if (creates) {
                assertThat(hosts.host(1).create(ALL, generation)).isEqualTo(attempt == 0);
            }
            hosts.start(1, ALL);
            hosts.pause();
            hosts.destroy(1, 1, 1);
            hosts.crash(1);
            assertThat(hosts.open(1).groups()).isEmpty();
        }

        hosts.start(1, config(1, NEW, 3, 2, 1));
        hosts.start(2, ALL);

        hosts.write(1, 1, "with both votes");
        assertThat(hosts.node(1, 1).details().generation()).isEqualTo(generation);
    }

    @Test
    void founderThatMissedTheElectionCatchesUp() throws IOException {
        rollBackOnThirdAndWrite();

        hosts.start(3, ALL);

        hosts.awaitLines(3, 1, "one");
        hosts.awaitVote(3, 1);
    }

    @Test
    void founderThatMissedTheElectionFollowsIntoTheNextGeneration() throws IOException {
        rollBackOnThirdAndWrite();
        hosts.destroy(1, 1, 2);

        hosts.begin(1, 1, 2, 3);

        hosts.write(1, 1, "next");
        hosts.awaitLines(3, 1, "next");
        hosts.awaitVote(3, 1);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void rollbackAfterAnElectionIsReportedEachTime(boolean sleeps, boolean hasLostData)
            throws IOException {
        if (sleeps) {
            hosts.begin(9, 1, 2, 3);
            hosts.pause();
        }
        if (hasLostData) {
            hosts.wipe(3);
            hosts.start(3, config(9, JOIN, 3));
            hosts.awaitVote(3, 9);
        }
        beginAndWrite();

        for (int attempt = 0; attempt < 2; attempt++) {
            hosts.destroy(1, 3);
            hosts.start(3, ALL);
            assertWaits(3, "member 3 bootstrapped generation 1 (created empty) of group 1");
        }

        assertThirdJoins();
    }

    @Test
    void otherFoundersMakeAnotherGeneration() throws IOException {
        hosts.start(3, config(1, NEW, 1, 3, 4));
        hosts.destroy(1, 3);

        beginAndWrite();

        assertWaits(3, "member 1 runs generation 0");
        assertThirdJoins();
    }

    @Test
    void founderThatMissedTheFirstAttemptFails() throws IOException {
        hosts.start(1, ALL);
        hosts.start(2, ALL);
        hosts.write(1, 1, "rolled back");
        hosts.destroy(1, 1, 2);

        beginAndWrite();

        assertFails(3, "member 1 runs generation 1");
        assertThirdJoins();
    }

    /** The host cannot tell the repeated call from a replayed split. */
    @Test
    void creationWithAStateIsNotRepeated() throws IOException {
        for (long id = 1; id <= 3; id++) {
            assertThat(hosts.host(id).create(ALL, 0, new Journal().snapshot())).isTrue();
        }
        hosts.destroy(1, 3);

        assertThat(hosts.host(3).create(ALL, 0, new Journal().snapshot())).isFalse();
        beginAndWrite();

        assertWaits(3, "runs generation 0 (created with an initial state)");
        assertThirdJoins();
    }

    @Test
    void groupOfTwoBeginsAgainInTheGenerationThatTheProblemNames() throws IOException {
        GroupConfig both = config(1, NEW, 1, 2);
        hosts.begin(1, 1, 2);
        hosts.write(1, 1, "given up");
        hosts.destroy(1, 2);
        hosts.start(2, both);
        assertWaits(2, "call RaftHost.create with generation 2");

        for (long id = 1; id <= 2; id++) {
            hosts.destroy(1, id);
            assertThat(hosts.host(id).create(both, 2)).isTrue();
            hosts.start(id, both);
        }

        hosts.write(2, 1, "again");
    }

    @ParameterizedTest
    @CsvSource({"false, 2", "false, 60", "true, 10"})
    void hostsBeginTheNextGenerationInTurn(boolean creates, int pauseSeconds) throws IOException {
        beginAndWrite();

        for (long id = 1; id <= 3; id++) {
            hosts.destroy(1, id);
            if (creates) {
                assertThat(hosts.host(id).create(ALL, 1)).isTrue();
            }
            hosts.start(id, ALL);
            hosts.cluster.loops.runFor(Duration.ofSeconds(pauseSeconds));
        }

        hosts.write(1, 1, "next");
        hosts.awaitLines(3, 1, "next");
        assertThat(hosts.node(1, 1).details().problems()).isEmpty();
    }

    @Test
    void outnumberedFounderReportsItsProblemAfterARestart() throws IOException {
        beginAndWrite();
        hosts.destroy(1, 3);
        hosts.start(3, ALL);

        hosts.crash(3);
        hosts.open(3);
        hosts.startStored(3);

        assertWaits(3, "member 1 runs generation 0");
    }

    /** For a while, two of four founders are ahead, and have no leader either. */
    @Test
    void founderThatMissedTheElectionWaitsUntilTheNextGenerationHasBegun() throws IOException {
        GroupConfig four = config(1, NEW, 1, 2, 3, 4);
        hosts.open(4);
        hosts.start(4, four);
        hosts.destroy(1, 4);
        for (long id = 1; id <= 3; id++) {
            hosts.start(id, four);
        }
        hosts.write(1, 1, "one");
        hosts.destroy(1, 1, 2, 3);

        for (long id = 4; id >= 1; id--) {
            hosts.start(id, four);
            hosts.pause();
        }

        hosts.write(1, 1, "next");
        hosts.awaitLines(4, 1, "next");
    }

    /** The copy is from the same run, so only member 1 can prove the loss. The destruction drops its record. */
    @Test
    void memberWithAProvenLossDoesNotBeginItsGenerationAgain() throws IOException {
        hosts.crash(2);
        hosts.start(3, ALL);
        MemoryDisk copy = hosts.cluster.disk(3).afterCrash();
        hosts.start(1, ALL);
        hosts.write(3, 1, "acknowledged");
        hosts.pause();
        hosts.crash(3);
        hosts.pause();
        hosts.stop(1, 1);
        hosts.cluster.disks.put(3L, copy);
        hosts.open(3);
        hosts.start(3, ALL);
        hosts.pause();
        hosts.crash(1);

        hosts.destroy(1, 3);
        hosts.start(3, ALL);
        hosts.open(2);
        hosts.start(2, ALL);
        hosts.pause();

        assertThat(hosts.node(2, 1).status().leader()).isZero();
    }

    /** The peers save the member's term every ten seconds, and crash before they save it again. */
    @Test
    void mistakenGenerationProvesNoLossLater() throws IOException {
        beginAndWrite();
        hosts.destroy(1, 3);
        hosts.start(3, ALL);
        hosts.pause();
        assertThirdJoins();

        hosts.crash(2);
        for (long id : new long[]{1, 3}) {
            hosts.crash(id);
            hosts.open(id);
            hosts.startStored(id);
        }

        hosts.write(3, 1, "with both votes");
    }

    private void beginAndWrite() throws IOException {
        hosts.begin(1, 1, 2, 3);
        hosts.write(1, 1, "one");
        hosts.pause();
    }

    private void rollBackOnThirdAndWrite() throws IOException {
        hosts.start(3, ALL);
        hosts.destroy(1, 3);
        hosts.start(1, ALL);
        hosts.start(2, ALL);
        hosts.write(1, 1, "one");
    }

    private void assertWaits(long id, String words) {
        hosts.pause();
        assertThat(hosts.node(id, 1).details().problems())
                .filteredOn(problem -> problem.kind().equals(GroupProblem.OUTNUMBERED))
                .map(GroupProblem::explanation).singleElement().asString()
                .contains(words, "destroy this group on this host", "GroupStart.JOIN")
                .endsWith("there, and start it");
    }

    private void assertFails(long id, String words) {
        hosts.pause();
        assertThat(hosts.node(id, 1).running().group().status().failure().orElseThrow())
                .isInstanceOf(AlreadyBegunException.class)
                .hasMessageContainingAll(words, "destroy this group on this host",
                        "GroupStart.JOIN");
    }

    private void assertThirdJoins() throws IOException {
        hosts.destroy(1, 3);
        hosts.start(3, config(1, JOIN, 3));
        hosts.awaitLines(3, 1, "one");
        hosts.awaitVote(3, 1);
    }
}
