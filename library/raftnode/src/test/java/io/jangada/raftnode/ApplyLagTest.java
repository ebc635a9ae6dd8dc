// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.protocol.internal.Envelope;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** A leader whose state machine is too slow for the load hands over, if that helps. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
final class ApplyLagTest {
    private static final Duration STEP = Duration.ofMillis(100);

    /** The leader refuses this as soon as one small command waits for its state machine. So no member has to store 64 MiB. */
    private final List<Entry> large = List.of(new Entry(0, 0, EntryType.NORMAL,
            Envelope.seal(9, 1, Bytes.wrap(new byte[64 << 20]))));
    @SuppressWarnings("NullAway.Init") // Each test starts its own.
    private Cluster cluster;
    private long leader;
    private long second;
    private long third;

    @BeforeEach
    void start() throws IOException {
        cluster = new Cluster(3, group -> group);
        cluster.tracing = true; // As in the server: the core's events then take another way.
        for (long id = 1; id <= 3; id++) {
            cluster.start(id, GroupStart.NEW);
        }
        leader = cluster.awaitLeader();
        second = leader % 3 + 1;
        third = second % 3 + 1;
        cluster.loops.runFor(Duration.ofSeconds(2));
    }

    @Test
    void aSlowLeaderHandsOverOnceAMajorityKeepsUp() {
        stall(leader, second, third);
        assertThat(overload(Duration.ofSeconds(20))).isEqualTo(leader);
        cluster.stalls.stallApplies(second, false);
        assertThat(overload(Duration.ofSeconds(20))).isEqualTo(leader);

        cluster.stalls.stallApplies(third, false);

        assertThat(overload(Duration.ofSeconds(2))).isIn(second, third);
        assertThat(cluster.propose(second, "on")).isInstanceOf(ProposalResult.Applied.class);
    }

    @Test
    void aMemberThatLagsDoesNotGetTheLeadership() throws IOException {
        for (long slow = 2; slow <= 5; slow++) {
            cluster = Cluster.of(5);
            leader = cluster.awaitLeader();
            cluster.loops.runFor(Duration.ofSeconds(2));
            long other = (leader + slow - 2) % 5 + 1;

            stall(leader, other);

            assertThat(overload(Duration.ofSeconds(6))).isNotIn(0L, leader, other);
        }
    }

    @Test
    void burstsMoveNoLeader() {
        for (int i = 0; i < 3; i++) {
            stall(leader);
            assertThat(overload(Duration.ofSeconds(4))).isEqualTo(leader);
            cluster.stalls.stallApplies(leader, false);
            cluster.loops.runFor(STEP.multipliedBy(2));
        }
    }

    @Test
    void aLeaderThatRefusesNothingStays() {
        stall(leader);
        assertThat(overload(STEP)).isEqualTo(leader);

        cluster.loops.runFor(Duration.ofSeconds(20));

        assertThat(cluster.leader()).isEqualTo(leader);
    }

    @Test
    void leadershipDoesNotGoRoundIfEveryLeaderIsSlow() {
        stall(leader);
        long next = overload(Duration.ofSeconds(6));
        assertThat(next).isIn(second, third);
        cluster.stalls.stallApplies(leader, false);
        leader = next;

        stall(leader);

        assertThat(overload(Duration.ofMinutes(4))).isEqualTo(leader);
        assertThat(overload(Duration.ofSeconds(62))).isNotIn(0L, leader);
    }

    @Test
    void aTransferThatFailsIsRepeatedAfterAPause() {
        int[] attempts = {0};
        cluster.loses = parcel -> {
            boolean isLost = parcel.message().orElse(null) instanceof Message.TimeoutNow;
            attempts[0] += isLost ? 1 : 0;
            return isLost;
        };
        stall(leader);

        assertThat(overload(Duration.ofSeconds(17))).isEqualTo(leader);
        assertThat(attempts[0]).isEqualTo(3);
    }

    @Test
    void anOldReportDoesNotCount() {
        cluster.loses = parcel -> parcel.message().isEmpty();
        stall(leader, second, third);

        assertThat(overload(Duration.ofSeconds(20))).isEqualTo(leader);
    }

    @Test
    void aStoppedGroupDoesNotKeepItsHostFromLeadingOthers() throws IOException {
        for (long id = 1; id <= 3; id++) {
            cluster.result(cluster.startGroup(id, 2, GroupStart.NEW).node().stop());
        }
        stall(leader);

        assertThat(overload(Duration.ofSeconds(6))).isIn(second, third);
    }

    /** Stalls the state machines of {@code members}, and lets one command wait for them. */
    private void stall(long... members) {
        for (long member : members) {
            cluster.stalls.stallApplies(member, true);
        }
        CompletableFuture<?> _ = cluster.node(leader).propose(Journal.line("waits"));
        cluster.loops.runFor(STEP);
    }

    /** Gives the leader more than it accepts, for {@code span} or until it no longer leads. Returns the member that leads then. */
    private long overload(Duration span) {
        for (long i = span.dividedBy(STEP); i > 0 && cluster.leader() == leader; i--) {
            assertThat(cluster.node(leader).running().gate()
                    .receive(new Message.Propose(9, leader, large)))
                    .isTrue();
            cluster.loops.runFor(STEP);
        }
        return cluster.leader();
    }
}
