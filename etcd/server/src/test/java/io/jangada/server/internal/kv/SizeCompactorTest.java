// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.AlarmRequest;
import io.jangada.api.etcd.AlarmType;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.Compare;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.QuotaGraceSet;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.internal.StandbyRecord;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.WriteTxn;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.network.LoopbackHub;
import io.jangada.raftnode.AskResult;
import io.jangada.server.VirtualMember;
import io.jangada.server.config.AutoCompaction;
import io.jangada.server.config.ClientLimits;
import io.jangada.server.internal.apply.AppliedLog;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.apply.Members;
import io.jangada.server.internal.apply.StoredStandby;
import io.jangada.server.internal.auth.AccessControl;
import io.jangada.server.internal.auth.AuthStore;
import io.jangada.server.internal.auth.SimpleTokens;
import io.jangada.server.internal.call.Handler;
import io.jangada.server.internal.cluster.ClusterChanges;
import io.jangada.server.internal.leader.LeaderCalls;
import io.jangada.server.internal.leader.LeaderDesk;
import io.jangada.server.internal.lease.LeaseKeeper;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.rpc.KvService;
import io.jangada.server.internal.rpc.LeaseService;
import io.jangada.server.internal.scheduler.Capacities;
import io.jangada.server.internal.scheduler.ClientName;
import io.jangada.server.internal.scheduler.Scheduler;
import io.jangada.server.internal.sizes.Sizes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three members with {@code --auto-compaction-mode=size}, in virtual time. */
@Tag("slow")
class SizeCompactorTest {
    private static final int QUOTA_BYTES = 200_000;
    private static final int VALUE_BYTES = 5_000;
    private static final List<Long> IDS = List.of(1L, 2L, 3L);

    private final VirtualMember virtual = new VirtualMember(QUOTA_BYTES);
    private final LoopbackHub hub = new LoopbackHub();
    private final List<Node> nodes = new ArrayList<>();
    @SuppressWarnings("NullAway.Init")
    private Node leader;
    @SuppressWarnings("NullAway.Init")
    private Node follower;
    /** The time for which a member's store works on a compaction. */
    private Duration compactionTime = Duration.ofMillis(10);

    @BeforeEach
    void start() throws Exception {
        virtual.compactBy(new AutoCompaction.Size());
        for (long id : IDS) {
            nodes.add(new Node(id));
        }
        await(() -> nodes.stream().allMatch(one -> one.member.status().leader() != 0));
        leader = nodes.stream().filter(one -> one.member.status().isLeader()).findAny()
                .orElseThrow();
        follower = nodes.stream().filter(one -> !one.equals(leader)).findAny().orElseThrow();
        setGrace(0);
    }

    @Test
    void concurrentWritesOfOneMemberNeverExceedTheQuota() {
        writeAll(10 * QUOTA_BYTES / VALUE_BYTES, 100, i -> follower.put("k" + i % 3, VALUE_BYTES));
        assertThat(leader.store.dbSizeBytes()).isLessThan(QUOTA_BYTES);
        assertThat(alarms()).isEmpty();
    }

    @Test
    void transactionsAndLeaseGrantsWaitToo() {
        for (Node node : nodes) {
            fillWithHistory();
            assertOk(node.call(node.kv::txn, TxnRequest.newBuilder()
                    .addSuccess(RequestOp.newBuilder().setRequestPut(putOf("k", VALUE_BYTES)))
                    .build()));
        }
        fillWithHistory();
        writeAll(200, 10, _ -> follower.call(follower.leases::leaseGrant,
                LeaseGrantRequest.newBuilder().setTTL(60).build()));
        assertThat(leader.store.dbSizeBytes()).isLessThan(QUOTA_BYTES);
    }

    @ParameterizedTest
    @ValueSource(ints = {60, 90, 99})
    void eachCompactionServesManyWritesHoweverFullTheStoreIs(int percent) {
        fillWithKeys(QUOTA_BYTES * percent / 100);
        long entriesBefore = leader.member.status().applied();
        int count = 1_500;
        writeAll(count, 12, i -> nodes.get(i % 3).put("hot", 20));

        long compactionEntries = leader.member.status().applied() - entriesBefore - count;
        // A write takes about 70 bytes, and each member may propose to free the same half of the history.
        long historyBytes = QUOTA_BYTES * (100L - percent) / 100 - Quota.bytes(putOf("hot", 20));
        assertThat(compactionEntries).isBetween(1L, 3 * (1 + 70L * count / (historyBytes / 2)));
    }

    @Test
    void largeWriteIsNotStarvedByTheSmallWritesOfOtherMembers() {
        fillWithKeys(QUOTA_BYTES - 2 * VALUE_BYTES);
        writeAll(100, 1, _ -> leader.put("hot", 100));
        follower.pace = Duration.ofMillis(200);
        TicketClient<?> large = follower.put("large", VALUE_BYTES + 2_000);
        for (int i = 0; i < 3_000 && large.status().isEmpty(); i++) {
            assertThat(result(leader.put("hot", 100))).isEqualTo(Status.Code.OK);
        }
        assertThat(large.isOk()).isTrue();
    }

    @Test
    void oneLargeOldVersionIsTheOlderHalfOfManySmallOnes() {
        fillWithKeys(QUOTA_BYTES - 12_000);
        assertOk(leader.put("k", VALUE_BYTES));
        assertOk(leader.put("k", 1));
        long replacedAt = leader.store.revision();
        writeAll(80, 1, _ -> leader.put("k", 1));

        assertOk(follower.put("k", VALUE_BYTES));
        assertThat(follower.store.compactRevision()).isEqualTo(replacedAt);
    }

    @Test
    void leaderCompactsTheOlderHalfOnceBeforeWritesMustWait() {
        writeAll(30, 1, _ -> leader.put("k", VALUE_BYTES));
        run(5);
        assertThat(leader.store.compactRevision()).isEqualTo(-1);

        writeAll(5, 1, _ -> leader.put("k", VALUE_BYTES));
        run(5);
        assertThat(leader.compactions).containsExactly(19L); // Of 34 replaced versions, it frees 17.
    }

    @Test
    void writesThatStoreNothingCostAtMostTheOlderHalf() {
        fillWithHistory();
        long usedBytes = follower.store.dbSizeInUseBytes();
        TxnRequest failing = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setKey(copyFromUtf8("k"))
                        .setTarget(Compare.CompareTarget.CREATE).setCreateRevision(0))
                .addSuccess(RequestOp.newBuilder().setRequestPut(putOf("k", VALUE_BYTES))).build();

        writeAll(100, 100, _ -> follower.call(follower.kv::txn, failing));
        run(5);

        assertThat(follower.store.dbSizeInUseBytes()).isGreaterThan(usedBytes / 2);
    }

    @Test
    void writeDoesNotWaitUntilALongHistoryIsMeasured() {
        ByteString value = ByteString.copyFrom(new byte[1 << 20]);
        for (Node node : nodes) {
            ApplyBatch batch = node.store.beginBatch();
            for (int put = 0; put < 40; put++) {
                WriteTxn txn = batch.begin();
                txn.set(copyFromUtf8("k"), value, 0);
                txn.commit();
            }
            batch.commit();
        }
        setGrace(follower.store.dbSizeInUseBytes());

        assertOk(follower.put("k", VALUE_BYTES));

        assertThat(follower.store.compactRevision())
                .as("half of the first 16 MiB, and not of all 40").isBetween(8L, 12L);
    }

    @Test
    void largeDeletionStaysInTheHistoryUntilAWriteNeedsItsSpace() {
        fillWithKeys(QUOTA_BYTES * 95 / 100);
        assertOk(leader.deleteAll());
        run(5);
        assertThat(leader.compactions).isEmpty();
    }

    @Test
    void writeThatDoesNotFitBesideTheCurrentKeysIsRefusedAndCostsNoHistory() {
        fillWithKeys(QUOTA_BYTES - VALUE_BYTES);
        writeAll(20, 1, _ -> leader.put("hot", 20));
        long begunNanos = follower.member.nanos();

        TicketClient<?> large = follower.put("large", VALUE_BYTES);
        TicketClient<?> small = follower.put("small", 20);
        assertThat(result(large)).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertOk(small);
        assertThat(Duration.ofNanos(follower.member.nanos() - begunNanos))
                .isLessThan(Duration.ofMillis(100));
        run(5);
        assertThat(leader.compactions).isEmpty();
        assertThat(alarms()).isEmpty();
    }

    @Test
    void memberThatLagsSeesADeletionBeforeItRefuses() {
        fillWithKeys(QUOTA_BYTES - VALUE_BYTES);
        run(1);
        hub.cut(leader.member.memberId(), follower.member.memberId());
        assertOk(leader.deleteAll());

        TicketClient<?> put = follower.put("large", VALUE_BYTES);
        virtual.loops().runFor(Duration.ofMillis(300));
        hub.heal();
        assertOk(put);
    }

    /* No compaction frees the tombstones of the latest revision. */
    @Test
    void writesGoOnAfterADeletionWhoseTombstonesFillTheQuota() {
        for (int i = 0; leader.store.dbSizeInUseBytes() < QUOTA_BYTES - 2_000; i++) {
            assertOk(leader.put(i + "k".repeat(1_000), 0));
        }
        assertOk(leader.deleteAll());

        assertOk(follower.put("a", VALUE_BYTES + 2_000));
        assertOk(follower.put("b", VALUE_BYTES + 2_000));
        assertThat(follower.store.dbSizeInUseBytes()).isLessThan(QUOTA_BYTES / 4);
    }

    @Test
    void deletionsAndReadsPassAPutThatWaitsLongerThanTheRequestTimeout() {
        compactionTime = Duration.ofSeconds(30);
        fillWithHistory();
        TicketClient<?> put = follower.put("k", VALUE_BYTES);
        run(1);

        assertOk(follower.call(follower.kv::range, ScheduledMember.key("k").build()));
        assertOk(follower.deleteAll());
        run(20);
        assertThat(put.status()).isEmpty();
        assertOk(put);
    }

    @Test
    void cancelledWriteIsNotAppliedAndBlocksNobody() {
        fillWithHistory();
        long revision = leader.store.revision();
        List<TicketClient<?>> puts = IntStream.range(0, 100)
                .<TicketClient<?>>mapToObj(_ -> follower.put("k", VALUE_BYTES)).toList();
        puts.subList(0, 99).forEach(TicketClient::cancel);

        assertOk(puts.getLast());
        run(1);
        assertThat(leader.store.revision()).isEqualTo(revision + 1);
        assertThat(leader.store.dbSizeInUseBytes()).isGreaterThan(QUOTA_BYTES / 2);
    }

    @Test
    void waitingWriteOutlastsAFailover() {
        fillWithHistory();
        hub.isolate(leader.member.memberId());
        assertOk(follower.put("k", VALUE_BYTES));
    }

    @Test
    void withoutALeaderWaitingWritesTimeOutAndLaterOnesSucceed() {
        fillWithHistory();
        hub.isolate(follower.member.memberId());
        TicketClient<?> put = follower.put("k", VALUE_BYTES);
        virtual.loops().runFor(follower.member.config().requestTimeout().plusSeconds(1));
        assertThat(put.status()).isPresent();
        assertThat(put.isOk()).isFalse();

        hub.heal();
        writeAll(100, 10, _ -> follower.put("k", VALUE_BYTES));
    }

    @Test
    void alarmStaysAndProtectsTheHistoryUntilItIsDisarmed() {
        fillWithHistory();
        AlarmRequest.Builder alarm = AlarmRequest.newBuilder().setMemberID(1)
                .setAlarm(AlarmType.NOSPACE);
        apply(InternalRaftRequest.newBuilder()
                .setAlarm(alarm.setAction(AlarmRequest.AlarmAction.ACTIVATE)));
        assertThat(result(follower.put("k", VALUE_BYTES)))
                .isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        run(5);
        assertThat(leader.compactions).isEmpty();
        assertThat(alarms()).hasSize(1);

        apply(InternalRaftRequest.newBuilder()
                .setAlarm(alarm.setAction(AlarmRequest.AlarmAction.DEACTIVATE)));
        assertOk(follower.put("k", VALUE_BYTES));
    }

    @Test
    void standbyProposesNoCompaction() {
        fillWithHistory();
        ApplyBatch batch = leader.store.beginBatch();
        batch.putMeta(StoredStandby.NAME,
                StandbyRecord.newBuilder().setSource(7).build().toByteString());
        batch.commit();
        long applied = leader.member.status().applied();
        run(5);
        assertThat(leader.member.status().applied()).isEqualTo(applied);
    }

    @Test
    void anotherCompactorLeavesNothingToDo() {
        for (int round = 0; round < 5; round++) {
            writeAll(20, 1, _ -> follower.put("k", VALUE_BYTES));
            run(2);
            apply(InternalRaftRequest.newBuilder().setCompaction(
                    CompactionRequest.newBuilder().setRevision(leader.store.revision() - 5)));
            run(2);
        }
        assertThat(leader.compactions).hasSize(5);
    }

    @Test
    void graceAfterAnUpgradeCountsAsTheQuota() {
        setGrace(3 * QUOTA_BYTES);
        writeAll(2 * QUOTA_BYTES / VALUE_BYTES, 5, _ -> follower.put("k", VALUE_BYTES));
        run(5);
        assertThat(leader.compactions).isEmpty();
    }

    /** Keeps {@code parallel} calls open until {@code count} have succeeded. */
    private void writeAll(int count, int parallel, IntFunction<TicketClient<?>> write) {
        List<TicketClient<?>> open = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            if (open.size() == parallel) {
                assertOk(open.removeFirst());
            }
            open.add(write.apply(i));
        }
        open.forEach(this::assertOk);
    }

    /** Leaves no space for another {@link #VALUE_BYTES}. That takes no virtual time, so the leader does not compact meanwhile. */
    private void fillWithHistory() {
        while (leader.store.dbSizeInUseBytes() < QUOTA_BYTES - VALUE_BYTES - 256) {
            assertOk(leader.put("k", VALUE_BYTES / 5));
        }
        await(() -> nodes.stream()
                .allMatch(one -> one.store.revision() == leader.store.revision()));
    }

    private void fillWithKeys(int bytes) {
        for (int i = 0; leader.store.dbSizeInUseBytes() < bytes - 100; i++) {
            assertOk(leader.put("key" + i,
                    (int) Math.min(VALUE_BYTES, bytes - 60 - leader.store.dbSizeInUseBytes())));
        }
    }

    private void setGrace(long bytes) {
        apply(InternalRaftRequest.newBuilder()
                .setQuotaGraceSet(QuotaGraceSet.newBuilder().setBytes(bytes)));
    }

    private void apply(InternalRaftRequest.Builder request) {
        await(leader.member.node().propose(AppliedLog.bytes(request))::isDone);
    }

    private List<AlarmMember> alarms() {
        try (ReadView view = leader.store.view()) {
            return Members.alarms(view);
        }
    }

    private void assertOk(TicketClient<?> call) {
        assertThat(result(call)).isEqualTo(Status.Code.OK);
    }

    private Status.Code result(TicketClient<?> call) {
        await(() -> call.status().isPresent());
        return call.status().orElseThrow();
    }

    private void await(BooleanSupplier condition) {
        assertThat(virtual.loops().runUntil(condition, Duration.ofMinutes(1))).isTrue();
    }

    private void run(int seconds) {
        virtual.loops().runFor(Duration.ofSeconds(seconds));
    }

    private static PutRequest putOf(String key, int valueBytes) {
        return PutRequest.newBuilder().setKey(copyFromUtf8(key))
                .setValue(ByteString.copyFrom(new byte[valueBytes])).build();
    }

    /** A member with its services. */
    private final class Node implements ApplyObserver {
        final MvccStore store = MvccStore.open(new MemoryBackend());
        final List<Long> compactions = new ArrayList<>();
        final LocalMember member;
        final KvService kv;
        final LeaseService leases;
        /** How much longer than the others this member takes for a compaction. */
        Duration pace = Duration.ZERO;
        private final Scheduler scheduler = new Scheduler(
                new Capacities(new Sizes(192 << 20, 64 << 20, 2), ClientLimits.DEFAULT),
                virtual.loops().clock()::nanos);

        Node(long id) throws Exception {
            AuthStore auth = new AuthStore();
            AppliedLog.begin(store, Applier.VERSION);
            member = virtual.startOn(hub, id, IDS, store,
                    new Applier(store, List.of(), this, auth));
            Quota quota = new Quota(member);
            quota.start();
            kv = new KvService(member, quota, new LongRanges(), new AccessControl(auth, store,
                    new SimpleTokens(Duration.ofMinutes(1), () -> 0, () -> 0,
                            new SplittableRandom(id)),
                    member::readIndex), List.of());
            LeaderDesk desk = new LeaderDesk(member,
                    new LeaseKeeper(virtual.loop(), virtual.loops().clock(), Duration.ZERO),
                    new ClusterChanges(member, _ -> true));
            leases = new LeaseService(member, quota, new SplittableRandom(id), new LeaderCalls(
                    member, desk,
                    (_, _, _) -> CompletableFuture.completedFuture(new AskResult.Refused())));
        }

        @Override
        public void compacted(long revision) {
            compactions.add(revision);
            virtual.loop().schedule(() -> {
                while (store.finishedCompactRevision() < revision) {
                    var _ = store.compactStep(1_000);
                }
            }, compactionTime.plus(pace).toNanos());
        }

        TicketClient<?> put(String key, int valueBytes) {
            return call(kv::put, putOf(key, valueBytes));
        }

        TicketClient<?> deleteAll() {
            return call(kv::deleteRange, DeleteRangeRequest.newBuilder()
                    .setKey(copyFromUtf8("\0")).setRangeEnd(copyFromUtf8("\0")).build());
        }

        <A, B extends MessageLite> TicketClient<B> call(Handler.OneRequest<A, B> method,
                A request) {
            TicketClient<B> call = new TicketClient<>(scheduler
                    .openCall(new ClientName(ClientName.Kind.USER, "client"), this, () -> {
                        throw new AssertionError("the scheduler has refused a call");
                    }));
            method.serve(call.context(), request, call);
            return call;
        }
    }
}
