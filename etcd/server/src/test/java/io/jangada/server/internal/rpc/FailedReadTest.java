// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.LeaseLeasesRequest;
import io.jangada.api.etcd.LeaseTimeToLiveRequest;
import io.jangada.api.etcd.MemberListRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.raftnode.AskResult;
import io.jangada.server.VirtualMember;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.auth.AccessControl;
import io.jangada.server.internal.auth.AuthStore;
import io.jangada.server.internal.auth.SimpleTokens;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.cluster.ClusterChanges;
import io.jangada.server.internal.kv.LongRanges;
import io.jangada.server.internal.kv.Quota;
import io.jangada.server.internal.leader.LeaderCalls;
import io.jangada.server.internal.leader.LeaderDesk;
import io.jangada.server.internal.lease.LeaseKeeper;
import io.jangada.server.internal.member.LocalMember;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that calls fail with an error if the store cannot be read, in virtual time. */
@Tag("slow")
class FailedReadTest {
    private final VirtualMember virtual = new VirtualMember();
    private final MvccStore store = MvccStore.open(new MemoryBackend());
    private final AuthStore auth = new AuthStore();
    private final List<Status.Code> errors = new ArrayList<>();
    @SuppressWarnings("NullAway.Init") // Set before the tests.
    private LocalMember member;

    @BeforeEach
    void start() throws Exception {
        member = virtual.start(store,
                new Applier(store, List.of(), new ApplyObserver() {}, auth));
        virtual.loops().runFor(Duration.ofSeconds(5));
    }

    private KvService kv() {
        return new KvService(member, new Quota(member),
                new LongRanges(),
                new AccessControl(auth, store,
                        new SimpleTokens(Duration.ofMinutes(1), () -> 0, () -> 0,
                                new SplittableRandom(1)),
                        (caughtUp, _) -> caughtUp.run()),
                List.of());
    }

    private LeaderCalls leader() {
        LeaseKeeper keeper = new LeaseKeeper(virtual.loop(), virtual.loops().clock(),
                Duration.ZERO);
        keeper.start(member);
        keeper.leadershipChanged();
        virtual.loops().runFor(Duration.ofSeconds(1));
        LeaderDesk desk = new LeaderDesk(member, keeper, new ClusterChanges(member, _ -> true));
        return new LeaderCalls(member, desk, (_, _, _) -> CompletableFuture
                .completedFuture(new AskResult.Refused()));
    }

    private LeaseService lease() {
        return new LeaseService(member, new Quota(member), new SplittableRandom(1), leader());
    }

    private <T> StreamObserver<T> client() {
        return new StreamObserver<>() {
            @Override
            public void onNext(T answer) {
                throw new AssertionError("answered from a store that is closed");
            }

            @Override
            public void onError(Throwable failure) {
                errors.add(Status.fromThrowable(failure).getCode());
            }

            @Override
            public void onCompleted() {}
        };
    }

    private void assertTold() {
        virtual.loops().runFor(Duration.ofSeconds(1));
        assertThat(errors).containsExactly(Status.Code.INTERNAL);
    }

    @Test
    void rangeOfOneKeyFailsWithAnError() {
        KvService kv = kv();
        store.close();
        kv.range(RequestContext.NONE,
                RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build(), client());
        assertTold();
    }

    @Test
    void memberListFailsWithAnError() {
        ClusterService cluster = new ClusterService(member, InstantSource.system(), leader());
        store.close();
        cluster.memberList(RequestContext.NONE,
                MemberListRequest.newBuilder().setLinearizable(true).build(), client());
        assertTold();
    }

    /** The member measures the range before it deletes it. */
    @Test
    void deletionFailsWithAnErrorIfItsRangeCannotBeRead() {
        KvService kv = kv();
        store.close();
        kv.deleteRange(RequestContext.NONE,
                DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a"))
                        .setRangeEnd(ByteString.copyFromUtf8("b")).build(),
                client());
        assertTold();
    }

    @Test
    void leaseListFailsWithAnError() {
        LeaseService leases = lease();
        store.close();
        leases.leaseLeases(RequestContext.NONE, LeaseLeasesRequest.getDefaultInstance(), client());
        assertTold();
    }

    @Test
    void listOfALeasesKeysFailsWithAnError() {
        LeaseService leases = lease();
        store.close();
        leases.leaseTimeToLive(RequestContext.NONE,
                LeaseTimeToLiveRequest.newBuilder().setKeys(true).build(), client());
        assertTold();
    }
}
