// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Message;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Changes of membership and hand-overs in a sleeping group, one of whose members has a fault. Member 1 leads. */
class PeerHealthTest {
    private final Hosts hosts = new Hosts(3);

    enum Trouble {
        GROUP_STOPPED, DISK_HANGS, APPLY_BLOCKED, DISK_FULL
    }

    PeerHealthTest() throws IOException {
        hosts.begin(1, 1, 2, 3);
        hosts.begin(2, 1, 2, 3);
        hosts.lead(1, 1);
        hosts.lead(3, 2);
        hosts.pause();
        assertThat(hosts.host(1).status().awake()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"GROUP_STOPPED, 0", "GROUP_STOPPED, 60", "DISK_HANGS, 0", "DISK_HANGS, 60",
        "DISK_FULL, 60"})
    void leaderKeepsTheLastHealthyFollower(Trouble trouble, int seconds) {
        cause(trouble, 2);
        hosts.cluster.loops.runFor(Duration.ofSeconds(seconds));

        assertThat(hosts.cluster.result(hosts.node(1, 1).membership().remove(3)))
                .isInstanceOfSatisfying(ChangeResult.Refused.class,
                        refused -> assertThat(refused.reason())
                                .isEqualTo(ChangeRefusal.WOULD_LOSE_QUORUM));
        hosts.done(hosts.node(1, 1).membership().remove(2));
    }

    @ParameterizedTest
    @EnumSource
    void neitherPriorityNorACloseMakesSuchAMemberTheLeader(Trouble trouble) {
        cause(trouble, 2);
        hosts.pause();
        Set<Long> targets = transferTargets();

        prefer(Map.of(2L, 1, 3L, -1));
        hosts.pause();
        hosts.cluster.result(hosts.host(1).closeAsync());

        assertThat(targets).containsExactly(3L);
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"2, close", "3, close", "2, remove", "3, remove", "2, DISK_HANGS", "3, DISK_HANGS",
        "2, APPLY_BLOCKED", "3, APPLY_BLOCKED", "2, DISK_FULL", "3, DISK_FULL"})
    void leaderHandsOverToTheMemberThatIsNotBarred(long barred, String reason) {
        prefer(Map.of(1L, 1, barred, -1));
        Set<Long> targets = transferTargets();

        switch (reason) {
            case "close" -> hosts.cluster.result(hosts.host(1).closeAsync());
            case "remove" -> hosts.done(hosts.node(1, 1).membership().remove(1));
            default -> cause(Trouble.valueOf(reason), 1);
        }
        hosts.cluster.loops.runFor(Duration.ofMinutes(1));

        assertThat(targets).containsExactly(5 - barred);
        hosts.write(barred, 1, "served");
    }

    @ParameterizedTest
    @CsvSource({"250, 2", "850, 3"})
    void barredMemberLeadsOnlyIfTheOtherIsTooFarBehind(int lagMillis, long successor) {
        prefer(Map.of(1L, 1, 3L, -1));
        hosts.cluster.stalls.stallLog(2);
        hosts.write(1, 1, "late at member 2");
        hosts.cluster.loops.runFor(Duration.ofMillis(lagMillis));
        Set<Long> targets = transferTargets();

        CompletableFuture<Void> closed = hosts.host(1).closeAsync();
        hosts.cluster.loops.runFor(Duration.ofMillis(50));
        hosts.cluster.stalls.resumeLog(2);
        hosts.cluster.result(closed);

        assertThat(targets).containsExactly(successor);
    }

    /** A write of the other group shows the host its stall. */
    private void cause(Trouble trouble, long id) {
        switch (trouble) {
            case GROUP_STOPPED -> hosts.stop(id, 1);
            case DISK_HANGS -> hosts.cluster.stalls.stallLog(id);
            case APPLY_BLOCKED -> hosts.cluster.stalls.stallApplies(id, true);
            case DISK_FULL -> hosts.node(id, 1).stateFull(true);
        }
        hosts.write(3, 2, "other");
    }

    private void prefer(Map<Long, Integer> priorities) {
        LongStream.of(1, 2, 3).forEach(id -> hosts.node(id, 1).leaderPriorities(priorities));
    }

    private Set<Long> transferTargets() {
        Set<Long> targets = new HashSet<>();
        hosts.cluster.overhears = message -> {
            if (message instanceof Message.TimeoutNow) {
                targets.add(message.to());
            }
        };
        return targets;
    }
}
