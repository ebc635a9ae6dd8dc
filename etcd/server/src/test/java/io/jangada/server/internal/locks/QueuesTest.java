// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.locks;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Status;
import io.jangada.api.election.CampaignRequest;
import io.jangada.api.election.CampaignResponse;
import io.jangada.api.election.LeaderRequest;
import io.jangada.api.election.LeaderResponse;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.lock.LockRequest;
import io.jangada.api.lock.LockResponse;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.KeyRange;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.WatchBatch;
import io.jangada.mvcc.WatchHub;
import io.jangada.mvcc.WatchLimits;
import io.jangada.mvcc.WatchListener;
import io.jangada.mvcc.WatchRequest;
import io.jangada.mvcc.WriteTxn;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.raftnode.AskResult;
import io.jangada.server.StreamClient;
import io.jangada.server.VirtualMember;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.auth.AccessControl;
import io.jangada.server.internal.auth.AuthStore;
import io.jangada.server.internal.auth.SimpleTokens;
import io.jangada.server.internal.call.Audit;
import io.jangada.server.internal.call.Permit;
import io.jangada.server.internal.call.ReadGate;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.call.Timing;
import io.jangada.server.internal.cluster.ClusterChanges;
import io.jangada.server.internal.kv.LongRanges;
import io.jangada.server.internal.kv.Quota;
import io.jangada.server.internal.leader.LeaderCalls;
import io.jangada.server.internal.leader.LeaderDesk;
import io.jangada.server.internal.lease.LeaseKeeper;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.rpc.KvService;
import io.jangada.server.internal.rpc.LeaseService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests calls that overtake each other in a queue, in virtual time. */
class QueuesTest {
    private static final ByteString NAME = ByteString.copyFromUtf8("queue");

    private final VirtualMember virtual = new VirtualMember();
    private final MvccStore store = MvccStore.open(new MemoryBackend());
    @SuppressWarnings("NullAway.Init") // Set before the tests.
    private LongRanges ranges;
    @SuppressWarnings("NullAway.Init") // Set before the tests.
    private QueueAccess queues;

    @BeforeEach
    void open() throws Exception {
        AuthStore auth = new AuthStore();
        LocalMember member = virtual.start(store,
                new Applier(store, List.of(), new ApplyObserver() {}, auth));
        SimpleTokens tokens = new SimpleTokens(Duration.ofMinutes(1), () -> 0, () -> 0,
                new SplittableRandom(1));
        AccessControl access = new AccessControl(auth, store, tokens,
                (caughtUp, _) -> caughtUp.run());
        ranges = new LongRanges();
        Quota quota = new Quota(member);
        LeaderDesk desk = new LeaderDesk(member,
                new LeaseKeeper(virtual.loop(), virtual.loops().clock(), Duration.ZERO),
                new ClusterChanges(member, _ -> true));
        queues = new QueueAccess(member,
                WatchHub.attach(store, virtual.loop(), WatchLimits.DEFAULT), virtual.loop(),
                new KvService(member, quota, ranges, access, List.of()),
                new LeaseService(member, quota, new SplittableRandom(1),
                        new LeaderCalls(member, desk,
                                (_, _, _) -> CompletableFuture
                                        .completedFuture(new AskResult.Refused()))));
    }

    @AfterEach
    void close() {
        ranges.close();
        store.close();
    }

    private void run() {
        virtual.loops().runFor(Duration.ofSeconds(5));
    }

    private <T> T get(CompletableFuture<T> answer) {
        run();
        return answer.join();
    }

    private long lease() {
        return get(queues.servicesFor(RequestContext.NONE)
                .grant(LeaseGrantRequest.newBuilder().setTTL(600).build())).getID();
    }

    private void delete(ByteString key) {
        assertThat(get(queues.servicesFor(RequestContext.NONE)
                .delete(DeleteRangeRequest.newBuilder().setKey(key).build()))
                .getDeleted()).isEqualTo(1);
    }

    private StreamClient<LockResponse> lock(long lease) {
        StreamClient<LockResponse> client = new StreamClient<>();
        new LockService(queues).lock(client.context(),
                LockRequest.newBuilder().setName(NAME).setLease(lease).build(),
                client);
        run();
        return client;
    }

    private StreamClient<CampaignResponse> campaign(long lease, String value) {
        StreamClient<CampaignResponse> client = new StreamClient<>();
        new ElectionService(queues).campaign(client.context(),
                CampaignRequest.newBuilder().setName(NAME)
                        .setLease(lease).setValue(ByteString.copyFromUtf8(value)).build(),
                client);
        run();
        return client;
    }

    @Test
    void onlyAClientThatHasWaitedNeedsAReadIndex() {
        List<Object> linearizableReads = new ArrayList<>();
        ReadGate gate = read -> {
            linearizableReads.add(read);
            return Optional.empty();
        };
        List<StreamClient<LockResponse>> clients = List.of(new StreamClient<>(),
                new StreamClient<>());
        for (StreamClient<LockResponse> client : clients) {
            new LockService(queues).lock(
                    client.context().admitted(Permit.NONE, Timing.NONE, gate, Audit.NONE),
                    LockRequest.newBuilder().setName(NAME).setLease(lease()).build(), client);
            run();
        }
        LockResponse held = clients.get(0).told().get(0);
        assertThat(held.getHeader().getRevision()).isEqualTo(2);
        assertThat(linearizableReads).isEmpty();

        delete(held.getKey());
        assertThat(clients.get(1).told()).hasSize(1);
        assertThat(linearizableReads).hasSize(1);
    }

    @Test
    void aKeyThatIsDeletedRightAfterItsCreationGetsNoLock() {
        long lease = lease();
        StreamClient<LockResponse> client = new StreamClient<>();
        List<Throwable> errors = new ArrayList<>();
        client.passErrorTo(errors::add);
        LocalKv kv = queues.servicesFor(client.context());
        Queues.Place place = get(Queues.enter(kv, NAME, lease, ByteString.EMPTY));
        delete(place.key());

        new Waiting<>(queues, kv, Queues.prefix(NAME), (_, _) -> LockResponse.getDefaultInstance(),
                Status.UNKNOWN, client).begin(CompletableFuture.completedFuture(place));
        run();

        assertThat(client.told()).isEmpty();
        assertThat(errors).singleElement().extracting(Throwable::getMessage).isEqualTo("UNKNOWN");
    }

    @Test
    void stoppingMemberLetsTheHolderRepeatItsCall() {
        long lease = lease();
        ByteString held = lock(lease).told().get(0).getKey();
        StreamClient<LockResponse> next = lock(lease());
        Context.CancellableContext drain = Context.ROOT.withCancellation();
        drain.close();

        var again = new StreamClient<LockResponse>(RequestContext.NONE.withDrain(drain));
        new LockService(queues).lock(again.context(),
                LockRequest.newBuilder().setName(NAME).setLease(lease).build(),
                again);
        run();

        assertThat(again.told()).extracting(LockResponse::getKey).containsExactly(held);
        assertThat(next.told()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "3, 0"})
    void stoppingMemberLetsAClientWaitBriefly(int secondsToUnlock, int grantedCount) {
        ByteString held = lock(lease()).told().get(0).getKey();
        Context.CancellableContext drain = Context.ROOT.withCancellation();
        var waiter = new StreamClient<LockResponse>(RequestContext.NONE.withDrain(drain));
        List<Throwable> errors = new ArrayList<>();
        waiter.passErrorTo(errors::add);
        new LockService(queues).lock(waiter.context(),
                LockRequest.newBuilder().setName(NAME).setLease(lease()).build(), waiter);
        run();
        StreamClient<LockResponse> next = lock(lease());

        drain.close();
        virtual.loops().runFor(Duration.ofSeconds(secondsToUnlock));
        delete(held);

        assertThat(waiter.told()).hasSize(grantedCount);
        assertThat(errors).hasSize(1 - grantedCount)
                .allSatisfy(error -> assertThat(error).hasMessageEndingWith("server stopped"));
        assertThat(next.told()).hasSize(1 - grantedCount);
    }

    @Test
    void repeatedCallKeepsThePlaceOfTheCanceledOne() {
        ByteString held = lock(lease()).told().get(0).getKey();
        long lease = lease();
        StreamClient<LockResponse> first = lock(lease);
        StreamClient<LockResponse> again = lock(lease);
        StreamClient<LockResponse> next = lock(lease());
        first.cancel();
        run();
        delete(held);
        assertThat(again.told()).hasSize(1);
        assertThat(next.told()).isEmpty();
        delete(again.told().get(0).getKey());
        assertThat(next.told()).hasSize(1);
    }

    @Test
    void resignedLeaderThatCampaignsAgainIsNotObservedAsLeader() {
        ByteString key = campaign(lease(), "first").told().get(0).getLeader().getKey();
        campaign(lease(), "second");
        queues.hub().register(new WatchRequest(new KeyRange(key, ByteString.EMPTY), 0, Set.of(),
                false), new WatchListener() {
                    private boolean isDeleted;

                    @Override
                    public boolean offer(WatchBatch batch) {
                        if (!isDeleted) {
                            isDeleted = true;
                            put(key); // Puts the key before the observer learns of the deletion.
                        }
                        return true;
                    }

                    @Override
                    public void compacted(long compactRevision) {}
                });
        StreamClient<LeaderResponse> observer = new StreamClient<>();
        new ElectionService(queues).observe(observer.context(),
                LeaderRequest.newBuilder().setName(NAME).build(),
                observer);
        run();
        delete(key);
        assertThat(observer.told()).extracting(told -> told.getKv().getValue().toStringUtf8())
                .containsExactly("first", "second");
    }

    private void put(ByteString key) {
        ApplyBatch batch = store.beginBatch();
        WriteTxn txn = batch.begin();
        txn.put(key, ByteString.copyFromUtf8("again"), 0);
        txn.commit();
        batch.commit();
    }
}
