// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.network.Courier;
import io.jangada.network.LoopbackHub;
import io.jangada.raft.model.Message;
import io.jangada.server.VirtualMember;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.error.EtcdError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how a write ends that its leader does not commit. In virtual time. */
class LostWriteTest {
    private static final List<Long> IDS = List.of(1L, 2L, 3L);

    private final VirtualMember virtual = new VirtualMember();
    private final List<LocalMember> members = new ArrayList<>();
    private final List<EtcdError> errors = new ArrayList<>();
    private final List<Long> revisions = new ArrayList<>();
    private Predicate<Courier.Parcel> loses = _ -> false;
    private final LoopbackHub hub = new LoopbackHub(
            (parcel, deliver, lose) -> (loses.test(parcel) ? lose : deliver).run());
    private LocalMember leader;
    private LocalMember follower;

    @BeforeEach
    void start() throws Exception {
        for (long id : IDS) {
            MvccStore store = MvccStore.open(new MemoryBackend());
            members.add(virtual.startOn(hub, id, IDS, store,
                    new Applier(store, List.of(), new ApplyObserver() {})));
        }
        pass(3);
        leader = members.stream().filter(one -> one.status().isLeader()).findAny().orElseThrow();
        follower = members.get((members.indexOf(leader) + 1) % members.size());
    }

    private void pass(int seconds) {
        virtual.loops().runFor(Duration.ofSeconds(seconds));
    }

    private void silenceLeader() {
        loses = parcel -> parcel.to() == leader.memberId() || parcel.from() == leader.memberId();
    }

    private void put(LocalMember member) {
        member.propose(Caller.ANONYMOUS, InternalRaftRequest.newBuilder()
                .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key"))).build(),
                new LocalMember.Answer() {
                    @Override
                    public void done(MessageLite response, long revision) {
                        revisions.add(revision);
                    }

                    @Override
                    public void failed(EtcdError error) {
                        errors.add(error);
                    }
                });
    }

    @Test
    void aForwardedWriteFailsWithItsLeader() {
        silenceLeader();
        put(follower);

        pass(4);

        assertThat(errors).containsExactly(EtcdError.TIMEOUT_LEADER_FAIL);
    }

    @Test
    void aWriteThatTimesOutUnderOneLeaderDoesNotBlameIt() {
        loses = parcel -> parcel.message().filter(Message.Propose.class::isInstance).isPresent();
        put(follower);

        pass(8);

        assertThat(errors).containsExactly(EtcdError.TIMEOUT);
    }

    @Test
    void aDeposedLeaderGivesItsLostWriteToTheNewOne() {
        silenceLeader();
        put(leader);
        pass(3);

        loses = _ -> false;
        pass(1);

        assertThat(errors).isEmpty();
        assertThat(revisions).containsExactly(2L);
    }
}
