// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.membership.Member;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.network.LoopbackHub;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.server.VirtualMember;
import io.jangada.server.internal.apply.AppliedLog;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.apply.ApplyResult;
import io.jangada.server.internal.member.LocalMember;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The findings for the facts of running members. Member 1 leads three. In virtual time. */
class GroupFactsTest {
    private static final List<Long> IDS = List.of(1L, 2L, 3L);
    private static final Bytes PUT = AppliedLog.bytes(AppliedLog.put("k", 1, 0));

    private final VirtualMember virtual = new VirtualMember();
    private final List<LocalMember> members = new ArrayList<>();
    private boolean thirdGetsEntries = true;
    private boolean saves = true;
    private final LoopbackHub hub = new LoopbackHub((parcel, deliver, lose) -> {
        boolean isLost = !thirdGetsEntries && parcel.to() == 3
                && parcel.message().filter(Message.AppendRequest.class::isInstance).isPresent();
        (isLost ? lose : deliver).run();
    });

    GroupFactsTest() throws Exception {
        List<Member> founders = IDS.stream().map(id -> Member.newBuilder().setID(id).build())
                .toList();
        for (long id : IDS) {
            MvccStore store = MvccStore.open(new MemoryBackend());
            members.add(virtual.startOn(hub, id, IDS, store,
                    failing(new Applier(store, founders, new ApplyObserver() {}))));
        }
        pass(3);
        var _ = member((int) member(1).status().leader()).node().transferLeadership(1);
        pass(1);
    }

    @Test
    void healthyMembersHaveNoFindingWhileTheyWorkOrRest() {
        for (int second = 0; second < 60; second++) {
            write(second < 20 ? 10 : 0);
            pass(1);
            assertThat(List.of(found(1), found(2), found(3))).allMatch(List::isEmpty);
        }
    }

    @Test
    void followerThatGetsNoEntriesReportsThatItIsStuck() {
        long commit = member(3).status().commit();
        thirdGetsEntries = false;
        write(1);
        pass(9);
        assertThat(found(3)).isEmpty();

        pass(20);
        assertThat(found(3)).containsExactly(
                "lag: m3 hears its leader m1, but is stuck at commit index " + commit);

        thirdGetsEntries = true;
        pass(3);
        assertThat(found(3)).isEmpty();
    }

    @Test
    void leaderNamesAFollowerThatLagsWhileItIsConnected() {
        thirdGetsEntries = false;
        for (int i = 0; i < 11; i++) {
            write(500);
            pass(1);
        }
        assertThat(found(1)).containsExactly("lag: m3 is 5500 entries behind");

        hub.disconnect(1, 3);
        hub.disconnect(3, 1);
        pass(1);
        assertThat(found(1)).isEmpty();
    }

    @Test
    void failedSaveIsReportedUntilOneSucceeds() {
        write(1);
        pass(1);
        saves = false;
        var _ = member(2).node().takeSnapshot();
        pass(1);
        assertThat(found(2)).singleElement().asString()
                .startsWith("lag: m2 cannot save its database, so its log grows: ")
                .endsWith("I/O error");

        saves = true;
        var _ = member(2).node().takeSnapshot();
        pass(1);
        assertThat(found(2)).isEmpty();
    }

    @Test
    void memberWithoutAMajorityCountsTheVotersThatItReaches() {
        for (long peer : List.of(2L, 3L)) {
            hub.disconnect(1, peer);
            hub.disconnect(peer, 1);
        }
        pass(5);
        assertThat(found(1)).singleElement().asString()
                .endsWith("it can reach only 1 of 3 voters, so it has no majority");
    }

    @SuppressWarnings("unchecked") // The proxy has the results of its target.
    private StateMachine<ApplyResult> failing(Applier applier) {
        return (StateMachine<ApplyResult>) Proxy.newProxyInstance(getClass().getClassLoader(),
                new Class<?>[]{StateMachine.class}, (_, method, arguments) -> {
                    if (!saves && method.getName().equals("snapshot")) {
                        throw new UncheckedIOException(new IOException("I/O error"));
                    }
                    return method.invoke(applier, arguments);
                });
    }

    private List<String> found(int id) {
        Observed observed = new Observed();
        observed.name = "m" + id;
        observed.group = GroupInternals.of(member(id).node()).facts();
        observed.leaderless = Optional.of(Duration.ofSeconds(3));
        return observed.facts().judge().findings().stream()
                .map(one -> one.check() + ": " + one.text()).toList();
    }

    private void write(int count) {
        for (int i = 0; i < count; i++) {
            var _ = member(1).node().propose(PUT);
        }
    }

    private LocalMember member(int id) {
        return members.get(id - 1);
    }

    private void pass(int seconds) {
        virtual.loops().runFor(Duration.ofSeconds(seconds));
    }
}
