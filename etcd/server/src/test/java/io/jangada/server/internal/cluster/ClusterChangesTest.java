// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.membership.Member;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.server.VirtualMember;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A client changes the membership while another change is in progress. In virtual time. */
class ClusterChangesTest {
    private static final long ABSENT = 2;
    private static final long ADDED = 3;

    private final VirtualMember virtual = new VirtualMember();
    private final List<String> answers = new ArrayList<>();
    private final LocalMember leader;

    ClusterChangesTest() throws Exception {
        MvccStore store = MvccStore.open(new MemoryBackend());
        leader = virtual.start(store, new Applier(store,
                List.of(Member.newBuilder().setID(1).build()), new ApplyObserver() {}));
        runForSeconds(3);
    }

    @Test
    void changeWaitsForTheOneInProgress() {
        beginChangeThatTakes(Duration.ofSeconds(5));

        addLearner();

        runForSeconds(4);
        assertThat(answers).isEmpty();
        runForSeconds(2);
        assertThat(answers).containsExactly("done");
        assertThat(leader.status().confState().learners()).contains(ADDED);
    }

    @Test
    void changeThatWaitsTooLongTimesOutAndIsNotMadeLater() {
        beginChangeThatTakes(Duration.ofSeconds(10));

        addLearner();

        runForSeconds(6);
        assertThat(answers).isEmpty();
        runForSeconds(2);
        assertThat(answers).containsExactly(EtcdError.TIMEOUT.name());
        runForSeconds(5);
        assertThat(leader.status().confState().learners()).containsExactly(ABSENT);
    }

    /** A member of an earlier release may ask for such an ID. */
    @Test
    void removedIdIsNeverAddedAgain() {
        addLearner();
        runForSeconds(1);
        make(new ClusterChange.Remove(ADDED));
        runForSeconds(1);
        addLearner();
        runForSeconds(1);
        assertThat(answers).containsExactly("done", "done", EtcdError.MEMBER_NOT_FOUND.name());
    }

    @Test
    void uncheckedRemovalOfALearnerTakesOneEntry() throws Exception {
        addLearner();
        runForSeconds(1);
        long lastIndex = leader.status().last().index();
        var config = ServerConfig.builder("m", Path.of("/unused")).strictReconfigCheck(false)
                .build();

        make(new LocalMember(config, 1, 1, leader.store(), leader.node(), virtual.loop(),
                virtual.loops().clock(), virtual.loops().background(),
                virtual.loops().background()),
                new ClusterChange.Remove(ADDED));
        runForSeconds(1);

        assertThat(answers).containsExactly("done", "done");
        assertThat(leader.status().confState().learners()).isEmpty();
        assertThat(leader.status().last().index()).isEqualTo(lastIndex + 1);
    }

    /** The new voter never starts, so the leader waits the whole time for it to catch up. */
    private void beginChangeThatTakes(Duration span) {
        var _ = leader.node().membership()
                .addVoter(new io.jangada.raftnode.Member(ABSENT, List.of()), span);
    }

    private void addLearner() {
        make(new ClusterChange.Add(ADDED, PeerUrls.parse(List.of("http://127.0.0.1:3")), true));
    }

    private void make(ClusterChange change) {
        make(leader, change);
    }

    private void make(LocalMember member, ClusterChange change) {
        new ClusterChanges(member, _ -> true).make(change, new ClusterChanges.Answer() {
            @Override
            public void done(List<Member> members) {
                answers.add("done");
            }

            @Override
            public void failed(EtcdError error) {
                answers.add(error.name());
            }
        });
    }

    private void runForSeconds(int seconds) {
        virtual.loops().runFor(Duration.ofSeconds(seconds));
    }
}
