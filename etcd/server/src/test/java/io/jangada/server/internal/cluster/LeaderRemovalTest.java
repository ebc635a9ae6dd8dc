// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.membership.Attributes;
import io.jangada.api.membership.Member;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.network.LoopbackHub;
import io.jangada.raftnode.Consistency;
import io.jangada.server.VirtualMember;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client removes the leader, which is member 1 of three. In virtual time. */
class LeaderRemovalTest {
    private static final List<Long> IDS = List.of(1L, 2L, 3L);
    private static final Duration WHILE = Duration.ofSeconds(3);

    private final VirtualMember virtual = new VirtualMember();
    private final List<LocalMember> members = new ArrayList<>();
    private final List<EtcdError> errors = new ArrayList<>();

    LeaderRemovalTest() throws Exception {
        LoopbackHub hub = new LoopbackHub();
        List<Member> founders = IDS.stream().map(id -> Member.newBuilder().setID(id)
                .setMemberAttributes(Attributes.newBuilder().setName("m" + id)).build()).toList();
        for (long id : IDS) {
            MvccStore store = MvccStore.open(new MemoryBackend());
            members.add(virtual.startOn(hub, id, IDS, store,
                    new Applier(store, founders, new ApplyObserver() {})));
        }
        virtual.loops().runFor(WHILE);
        assertThat(leader()).isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void memberThatDoesNotApplyIsNoSuccessor(int stalled) {
        whileStalled(stalled, this::removeLeader);

        assertThat(errors).containsExactly(EtcdError.NOT_LEADER);
        assertThat(leader()).isEqualTo(5 - stalled);
    }

    @Test
    void leaderWithoutASuccessorRefuses() {
        whileStalled(2, () -> whileStalled(3, this::removeLeader));

        assertThat(errors).containsExactly(EtcdError.UNHEALTHY);
        assertThat(leader()).isOne();
    }

    private long leader() {
        return members.get(0).status().leader();
    }

    private void whileStalled(int id, Runnable then) {
        var query = members.get(id - 1).node().read(Consistency.LINEARIZABLE, () -> {
            virtual.loops().runFor(WHILE);
            then.run();
            return true;
        });
        virtual.loops().runFor(WHILE);
        assertThat(query).isCompleted();
    }

    private void removeLeader() {
        new ClusterChanges(members.get(0), _ -> true).make(new ClusterChange.Remove(1),
                new ClusterChanges.Answer() {
                    @Override
                    public void done(List<Member> remaining) {
                        throw new AssertionError("the leader has removed itself");
                    }

                    @Override
                    public void failed(EtcdError error) {
                        errors.add(error);
                    }
                });
        virtual.loops().runFor(WHILE);
    }
}
