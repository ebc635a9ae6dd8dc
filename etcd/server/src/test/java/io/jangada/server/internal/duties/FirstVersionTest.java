// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.duties;

import static io.jangada.server.apply.AppliedLog.publish;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeTransition;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.server.apply.ApplyObserver;
import io.jangada.server.apply.internal.AppliedRecord;
import io.jangada.server.internal.OneVoter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The member is the only voter. The members 2 and 3 are learners that do not run; the test says which versions they know. */
class FirstVersionTest {
    private final OneVoter one = new OneVoter(AppliedRecord.UNKNOWN_VERSION,
            new ApplyObserver() {});
    private final Map<Long, Integer> versions = new HashMap<>();
    private final FirstVersion first = new FirstVersion(one.member, 3,
            id -> versions.getOrDefault(id, 0));

    FirstVersionTest() throws Exception {}

    @BeforeEach
    void addLearners() {
        for (long id = 2; id <= 3; id++) {
            var ignored = one.member.node()
                    .changeMembership(new ConfChange.V2(ConfChangeTransition.AUTO,
                            List.of(new ConfChangeSingle(ConfChangeType.ADD_LEARNER_NODE, id)),
                            Bytes.EMPTY));
            one.settle();
        }
        assertThat(one.member.status().confState().learners()).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"3, 3, 3", "3, 2, 2", "3, 0, 2", "1, 0, 1", "4, 4, 3"})
    void newClusterHasItsVersionBeforeItsFirstClient(int second, int third, int expected) {
        versions.putAll(Map.of(2L, second, 3L, third));
        List<Integer> atOpening = new ArrayList<>();
        first.await(() -> atOpening.add(version()), () -> atOpening.add(-1));
        one.settle();
        assertThat(atOpening).containsExactly(expected);
    }

    /** The silent member may run version 1, and a higher version would end it. */
    @ParameterizedTest
    @CsvSource({"1", "2", "3"})
    void olderClusterServesAndWaitsForASilentMember(int third) {
        one.apply(publish(1, 0));
        versions.put(2L, 3);
        List<Integer> atOpening = new ArrayList<>();
        first.start();
        first.await(() -> atOpening.add(version()), () -> atOpening.add(-1));
        one.settle();
        assertThat(atOpening).containsExactly(AppliedRecord.UNKNOWN_VERSION);
        assertThat(version()).isEqualTo(AppliedRecord.UNKNOWN_VERSION);

        versions.put(3L, third);
        one.settle();
        assertThat(version()).isEqualTo(third);
    }

    private int version() {
        return one.read(AppliedRecord::version);
    }
}
