// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Host 1 has founded group 1 alone, and has added hosts 2 and 3. While those are down, it loses its disk. Hosts 4 and 5 prove that through
 * group 2, which spares group 1. In virtual time.
 */
@Tag("slow")
class SoleFounderTest {
    private final Hosts hosts = new Hosts(5);

    SoleFounderTest() throws IOException {
        hosts.begin(1, 1);
        hosts.begin(2, 1, 4, 5);
        hosts.write(1, 1, "true");
        addVoter(2);
        addVoter(3);
        hosts.pause();
        List.of(2L, 3L).forEach(hosts::crash);
        hosts.wipe(1);
        startFounder();
        hosts.awaitVote(1, 2);
        hosts.write(1, 1, "wrong");
    }

    /** The restarts raise the term above that of any promise. */
    @Test
    void founderStopsOnceOneOfItsFormerMembersReturns() throws IOException {
        for (int i = 0; i < 3; i++) {
            restartFounder();
            hosts.write(1, 1, "wrong");
        }

        bringBack(2);

        assertThat(hosts.node(1, 1).status().votes()).isFalse();
        hosts.crash(2);
        restartFounder();
        assertThat(hosts.node(1, 1).status().votes()).isFalse();
    }

    @Test
    void founderThatHasGrownStopsVotingAndKeepsItsData() throws IOException {
        addVoter(4);

        bringBack(2);
        bringBack(3);
        hosts.lead(2, 1);
        hosts.pause();

        assertThat(hosts.node(1, 1).status().votes()).isFalse();
        assertThat(hosts.node(1, 1).details().problems()).extracting(GroupProblem::kind)
                .contains(GroupProblem.OTHER_HISTORY);
        assertThat(hosts.journal(1, 1).lines()).containsExactly("wrong");
        hosts.write(2, 1, "later");
        hosts.awaitLines(3, 1, "true", "later");
    }

    @Test
    void witnessesMayJoinAndLeaveASparedGroup() throws IOException {
        addVoter(4);
        addVoter(5);
        hosts.done(hosts.node(1, 1).membership().remove(5));
        hosts.pause();
        restartFounder();

        hosts.write(1, 1, "later");

        hosts.awaitLines(4, 1, "wrong", "later");
    }

    /** Group 2 cannot be repaired, so host 4 keeps naming the lost run, and remembers its promises. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sparedGroupGrowsWhileTheOtherOneWaitsForItsRepair(boolean asVoter) throws IOException {
        hosts.pause();
        hosts.crash(5);
        hosts.wipe(1);
        startFounder();
        hosts.cluster.loops.runFor(Cluster.LONG);

        if (asVoter) {
            addVoter(4);
        } else {
            hosts.start(4, Hosts.config(1, GroupStart.JOIN, 4));
            hosts.done(hosts.node(1, 1).membership().addLearner(Hosts.member(4)));
        }
        hosts.pause();
        restartFounder();

        hosts.write(1, 1, "later");
        hosts.awaitLines(4, 1, "later");
        hosts.done(hosts.node(1, 1).membership().remove(4));
        hosts.pause();
        restartFounder();
        hosts.write(1, 1, "beside its former member");
    }

    private void addVoter(long id) throws IOException {
        hosts.start(id, Hosts.config(1, GroupStart.JOIN, id));
        hosts.done(hosts.node(1, 1).membership().addVoter(Hosts.member(id), Cluster.LONG));
    }

    private void bringBack(long id) throws IOException {
        hosts.open(id);
        hosts.startStored(id);
        hosts.pause();
    }

    private void restartFounder() throws IOException {
        hosts.crash(1);
        hosts.open(1);
        startFounder();
        hosts.pause();
    }

    private void startFounder() throws IOException {
        hosts.start(1, Hosts.config(1, GroupStart.NEW, 1));
        hosts.start(1, Hosts.config(2, GroupStart.NEW, 1, 4, 5));
    }
}
