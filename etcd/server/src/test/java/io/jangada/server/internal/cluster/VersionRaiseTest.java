// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Member;
import io.jangada.server.internal.apply.AppliedLog;
import io.jangada.server.internal.apply.AppliedRecord;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.turns.OneVoter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The member is the only voter, and knows version 4. The members 2 and 3 are learners that do not run; the test says what they know. */
class VersionRaiseTest {
    private final Map<Long, Integer> versions = new HashMap<>();
    private final List<Integer> atOpening = new ArrayList<>();

    /** A new state has the unknown version 0, and a restored one has version 2. A silent member knows 0. */
    @ParameterizedTest
    @CsvSource({"0, 4, 4, 4", "0, 4, 2, 2", "0, 4, 0, 4", "0, 3, 0, 3", "0, 1, 0, 1", "0, 5, 5, 4",
        "2, 4, 0, 4"})
    void newClusterHasTheVersionOfItsStartedFoundersBeforeItsFirstClient(int stored, int second,
            int third, int expected) throws Exception {
        OneVoter one = withLearners(stored);
        versions.putAll(Map.of(2L, second, 3L, third));
        start(one);
        one.settle();
        assertThat(atOpening).containsExactly(expected);
    }

    @Test
    void founderThatStartsAMomentLaterStillCounts() throws Exception {
        OneVoter one = withLearners(0);
        versions.put(2L, 4);
        start(one);
        one.virtual.loops().runFor(Duration.ofSeconds(2));
        versions.put(3L, 3);
        one.settle();
        assertThat(atOpening).containsExactly(3);
    }

    /** The silent member may run any release, and a higher version would end it. */
    @ParameterizedTest
    @CsvSource({"0, 1", "0, 2", "0, 3", "1, 2", "3, 3", "3, 4"})
    void olderClusterServesAndWaitsForASilentMember(int stored, int third) throws Exception {
        OneVoter one = withLearners(stored);
        one.apply(AppliedLog.publish(3, 0));
        versions.put(2L, 4);
        start(one);
        one.settle();
        assertThat(atOpening).containsExactly(stored);
        assertThat(version(one)).isEqualTo(stored);

        versions.put(3L, third);
        one.settle();
        assertThat(version(one)).isEqualTo(third);
    }

    @Test
    void memberThatHasNeverServedDoesNotHoldAnUpgradeBack() throws Exception {
        OneVoter one = withLearners(2);
        one.apply(AppliedLog.publish(2, 0));
        versions.put(2L, 4);
        start(one);
        one.settle();
        assertThat(version(one)).isEqualTo(4);
    }

    @Test
    void leaderAtItsNewestVersionNoLongerLooksAtTheOtherMembers() throws Exception {
        OneVoter one = withLearners(3);
        List<Long> lookedUp = new ArrayList<>();
        ClusterVersion.of(one.member, 4, id -> {
            lookedUp.add(id);
            return 4;
        }).start();
        one.settle();
        assertThat(version(one)).isEqualTo(4);
        lookedUp.clear();

        one.virtual.loops().runFor(Duration.ofSeconds(10));

        assertThat(lookedUp).isEmpty();
    }

    private static OneVoter withLearners(int version) throws Exception {
        OneVoter one = new OneVoter(version, new ApplyObserver() {});
        for (long id = 2; id <= 3; id++) {
            var _ = one.member.node().membership().addLearner(
                    new Member(id, List.of()),
                    Bytes.wrap(AppliedLog.member(id).toByteArray()));
            one.settle();
        }
        assertThat(one.member.status().confState().learners()).hasSize(2);
        return one;
    }

    private void start(OneVoter one) {
        ClusterVersion version = ClusterVersion.of(one.member, 4,
                id -> versions.getOrDefault(id, 0));
        version.start();
        open(one, version);
    }

    private void open(OneVoter one, ClusterVersion version) {
        version.await(() -> atOpening.add(version(one)), () -> one.member.loop()
                .schedule(() -> open(one, version), Duration.ofMillis(20).toNanos()));
    }

    private static int version(OneVoter one) {
        return one.read(AppliedRecord::version);
    }
}
