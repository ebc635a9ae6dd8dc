// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static io.jangada.raftnode.GroupStart.JOIN;
import static io.jangada.raftnode.GroupStart.NEW;
import static io.jangada.raftnode.Hosts.config;
import static io.jangada.raftnode.Hosts.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A member joins with a list of only itself. In virtual time. */
@Tag("slow")
class JoinWithoutPeersTest {
    private final Hosts hosts = new Hosts(4);

    /** What host 4 has been through. */
    enum Past {
        NOTHING, DESTROYED, DISCARDED, CANCELLED_JOIN, GENERATION_BY_MISTAKE, LOST_DISK, LOST_LOG
    }

    JoinWithoutPeersTest() throws IOException {
        hosts.begin(1, 1, 2, 3);
        hosts.lead(1, 1);
        hosts.write(1, 1, "one");
    }

    @ParameterizedTest
    @EnumSource
    void memberJoins(Past past) throws IOException {
        liveThrough(past);

        hosts.start(4, config(1, JOIN, 4));

        assertWaitsUntilItIsAdded();
    }

    @ParameterizedTest
    @EnumSource
    void memberIsListedAndJoinsAfterACrash(Past past) throws IOException {
        liveThrough(past);
        hosts.start(4, config(1, JOIN, 4));
        hosts.crash(4);

        HostedGroup listed = hosts.open(4).groups().get(0);
        hosts.startStored(4);

        assertThat(listed.group()).isEqualTo(1);
        assertThat(listed.members()).contains(member(4));
        assertWaitsUntilItIsAdded();
    }

    @ParameterizedTest
    @EnumSource
    void restartAsANewGroupOfOneFoundsNothing(Past past) throws IOException {
        liveThrough(past);
        hosts.start(4, config(1, JOIN, 4));
        hosts.crash(4);

        hosts.open(4).declareNew(1);
        assertThat(hosts.host(4).create(config(1, NEW, 4), 5)).isFalse();
        hosts.begin(1, 4);

        assertWaitsUntilItIsAdded();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void mistypedJoinIsUndoneAsTheWarningSays(boolean creates) throws IOException {
        hosts.start(4, config(2, JOIN, 4));
        hosts.stop(4, 2);
        try (LogLines log = new LogLines()) {
            hosts.start(4, config(2, NEW, 3, 4));
            assertThat(log.beginningWith("GroupStart.NEW is ignored")).singleElement().asString()
                    .contains("stop it, destroy it here, and start it with GroupStart.NEW");
        }

        hosts.destroy(2, 4, 4);
        hosts.crash(4);
        assertThat(hosts.open(4).groups()).isEmpty();
        if (creates) {
            assertThat(hosts.host(4).create(config(2, NEW, 3, 4), 0)).isTrue();
        }
        hosts.begin(2, 3, 4);

        hosts.write(4, 2, "with both votes");
    }

    /** Health checks take a host with an abstaining member out of service. */
    @Test
    void memberThatWaitsToBeAddedDoesNotCountAsAbstaining() throws IOException {
        hosts.start(4, config(1, JOIN, 4));
        hosts.pause();

        assertThat(hosts.host(4).status().abstaining()).isZero();
    }

    @Test
    void exportBeginsAGroupOnlyAfterTheJoinIsCancelled() throws IOException {
        Path export = Path.of("/backup/export");
        hosts.cluster.result(hosts.node(1, 1).export(export));
        Hosts other = new Hosts(0);
        other.cluster.hostOptions = _ -> RaftHost.builder(8, 1, Path.of("/member"));
        RaftHost host = other.open(1);
        other.cluster.disk(1).putBack(export, hosts.cluster.disk(1));
        other.start(1, config(1, JOIN, 1));
        other.stop(1, 1);
        Journal restored = new Journal();

        assertThatThrownBy(() -> host.startFrom(export, config(1, NEW, 1), restored))
                .hasMessageContaining("stop and destroy that group first");
        host.destroy(1);
        host.startFrom(export, config(1, NEW, 1), restored);

        assertThat(restored.lines()).containsExactly("one");
    }

    @Test
    void memberAsksAMajorityOfTheRealVotersBeforeItVotes() throws IOException {
        Hosts five = new Hosts(2);
        five.cluster.waivesFounders = true;
        five.start(1, config(1, NEW, 1, 2, 3, 4, 5));
        five.start(2, config(1, JOIN, 2));
        five.pause();
        assertThat(five.node(2, 1).status().votes()).isFalse();

        five.open(3);
        five.start(3, config(1, NEW, 1, 2, 3, 4, 5));

        five.write(2, 1, "with three votes");
    }

    @ParameterizedTest
    @CsvSource({"JOIN, snap", "NEW, snap", "JOIN, wal", "NEW, wal"})
    void memberThatHasJoinedIsRepairedWithItsFirstList(GroupStart how, String lost)
            throws IOException {
        Journal state = lost.equals("wal") ? new Journal().keepState() : new Journal();
        hosts.start(4, config(1, JOIN, 4), state);
        assertWaitsUntilItIsAdded();
        restartWithout(lost);

        hosts.start(4, config(1, how, 4), lost.equals("wal") ? state : new Journal());

        assertThat(hosts.node(4, 1).status().confState().voters()).isNotEqualTo(List.of(4L));
        hosts.awaitVote(4, 1);
        hosts.awaitLines(4, 1, "one");
    }

    private void liveThrough(Past past) throws IOException {
        switch (past) {
            case NOTHING -> {
            }
            case DESTROYED -> {
                comeAndGo();
                hosts.destroy(1, 4);
            }
            case DISCARDED -> {
                comeAndGo();
                hosts.host(4).discard(1);
            }
            case CANCELLED_JOIN -> {
                hosts.start(4, config(1, JOIN, 4));
                hosts.destroy(1, 4);
            }
            case GENERATION_BY_MISTAKE -> {
                liveThrough(Past.DESTROYED);
                hosts.start(4, config(1, NEW, 1, 2, 4));
                hosts.destroy(1, 4);
            }
            case LOST_DISK -> {
                hosts.begin(9, 1, 2, 4);
                hosts.awaitVote(4, 9);
                hosts.wipe(4);
                hosts.start(4, config(9, JOIN, 4));
                hosts.awaitVote(4, 9);
            }
            case LOST_LOG -> restartWithout("wal");
        }
    }

    private void comeAndGo() throws IOException {
        hosts.start(4, config(1, JOIN, 4));
        hosts.done(hosts.node(1, 1).membership().addVoter(member(4), Cluster.LONG));
        hosts.done(hosts.node(1, 1).membership().remove(4));
        hosts.stop(4, 1);
    }

    private void restartWithout(String kind) throws IOException {
        hosts.crash(4);
        Path directory = Path.of("/member", kind);
        for (String name : hosts.cluster.disk(4).list(directory)) {
            if (name.endsWith("." + kind)) {
                hosts.cluster.disk(4).vanish(directory.resolve(name));
            }
        }
        hosts.open(4);
    }

    private void assertWaitsUntilItIsAdded() {
        hosts.pause();
        assertThat(hosts.node(4, 1).status().confState().voters()).isEmpty();
        assertThat(hosts.node(4, 1).status().votes()).isFalse();

        hosts.done(hosts.node(1, 1).membership().move(3, member(4), Cluster.LONG));

        hosts.awaitLines(4, 1, "one");
        hosts.awaitVote(4, 1);
    }
}
