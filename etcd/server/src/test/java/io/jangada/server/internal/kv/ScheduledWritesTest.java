// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import static io.jangada.server.internal.kv.ScheduledMember.key;
import static io.jangada.server.internal.kv.ScheduledMember.prefix;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.PutResponse;
import io.jangada.api.etcd.RangeRequest.SortOrder;
import io.jangada.api.etcd.RangeRequest.SortTarget;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.api.lock.LockRequest;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.server.internal.apply.AppliedLog;
import io.jangada.server.internal.locks.LockService;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Load;
import io.jangada.server.internal.scheduler.Turn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Writes behind the scheduler, in virtual time. */
@Tag("slow")
class ScheduledWritesTest {
    private static final int IN_FLIGHT = 1_024;
    private static final PutRequest PUT = AppliedLog.put("key", 1, 0).getPut();
    private static final LockRequest LOCK = LockRequest.newBuilder()
            .setName(ByteString.copyFromUtf8("k")).build();

    private final ScheduledMember one = new ScheduledMember(List.of(1L));

    ScheduledWritesTest() throws Exception {}

    private static List<TicketClient<PutResponse>> flood(ScheduledMember to, int count) {
        return Stream.generate(() -> to.call("flood", to.kv::put, PUT)).limit(count).toList();
    }

    @Test
    void floodWaitsAndAnotherClientGoesNext() {
        var flood = flood(one, 2 * IN_FLIGHT);
        assertThat(one.load(Lane.SMALL_WRITES).waiting()).isEqualTo(IN_FLIGHT);
        var other = one.call("other", one.kv::put, PUT);
        one.run(1);

        assertThat(flood).allMatch(TicketClient::isOk);
        assertThat(other.response().getHeader().getRevision()).isLessThan(IN_FLIGHT + 5);
        assertThat(one.load(Lane.SMALL_WRITES).used()).isZero();
    }

    @Test
    void cancelledWritesKeepTheirTurnsOrAreNeverProposed() {
        long before = one.store.revision();
        for (int i = 0; i < 2 * IN_FLIGHT; i++) {
            one.call("flood", one.kv::put, PUT).cancel();
        }
        one.run(1);

        assertThat(one.store.revision() - before).isEqualTo(IN_FLIGHT);
        assertThat(one.load(Lane.SMALL_WRITES).used()).isZero();
    }

    @Test
    void withoutALeaderAllWritesEndAfterOneRequestTimeout() throws Exception {
        ScheduledMember alone = new ScheduledMember(List.of(1L, 2L, 3L));
        PutRequest put = AppliedLog.put("key", 8_000, 0).getPut();
        var puts = Stream.generate(() -> alone.call("a", alone.kv::put, put)).limit(400).toList();
        var grant = alone.call("a", alone.leases::leaseGrant,
                LeaseGrantRequest.getDefaultInstance());
        alone.run(6);
        assertThat(puts).allMatch(waiting -> waiting.status().isEmpty());

        alone.run(2);
        assertThat(puts).allMatch(late -> late.status().isPresent() && !late.isOk());
        assertThat(grant.status()).contains(Status.Code.DEADLINE_EXCEEDED);
    }

    @Test
    void writesInFlightAndInTheQueueOutlastAWriteStall() {
        assertThat(floodDuringAStall(0)).allMatch(TicketClient::isOk);
    }

    @Test
    void requestTimeoutRunsAgainAfterAWriteStall() {
        assertThat(floodDuringAStall(8))
                .allMatch(late -> late.status().isPresent() && !late.isOk());
    }

    /** Blocks the apply loop for a stall of 30 s, and for {@code laterSeconds} after it. */
    private List<TicketClient<PutResponse>> floodDuringAStall(int laterSeconds) {
        GroupInternals group = GroupInternals.of(one.member.node());
        List<TicketClient<PutResponse>> puts = new ArrayList<>();
        var blocking = one.member.node().read(Consistency.LINEARIZABLE, () -> {
            group.throttled(true);
            puts.addAll(flood(one, IN_FLIGHT + 10));
            one.run(30);
            group.throttled(false);
            one.run(laterSeconds);
            return true;
        });
        one.run(40);
        assertThat(blocking).isCompleted();
        assertThat(puts).isNotEmpty();
        return puts;
    }

    @ParameterizedTest
    @EnumSource(names = {"LARGE_WRITES", "LONG_READS"})
    void cheapWritesPassSlowOnesWhichWaitBeyondTheRequestTimeout(Lane full) {
        one.fill("k", 3_000, 1);
        one.fill("queue", 50, 0);
        Turn occupied = one.occupy(full);
        List<TicketClient<?>> slow = List.of(
                one.call("a", one.kv::txn, AppliedLog.comparison(1).getTxn()),
                one.call("a", one.kv::deleteRange, AppliedLog.deletion().getDeleteRange()));
        for (int second = 0; second < 10; second++) {
            var mutex = one.call("a", one.kv::txn,
                    TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(PUT))
                            .addSuccess(RequestOp.newBuilder().setRequestRange(
                                    prefix("queue").setSortTarget(SortTarget.CREATE)
                                            .setSortOrder(SortOrder.ASCEND).setLimit(1)))
                            .build());
            one.run(1);
            assertThat(mutex.isOk()).isTrue();
        }
        assertThat(one.load(full).waiting()).isEqualTo(slow.size());

        occupied.end();
        one.run(1);
        assertThat(slow).allMatch(TicketClient::isOk);
    }

    @Test
    void twoTransactionsWithManyOperationsFillTheirLane() {
        var all = batches(one, 5);
        assertThat(one.load(Lane.LARGE_WRITES).waiting()).isEqualTo(3);

        one.run(1);
        assertThat(all).allMatch(TicketClient::isOk);
    }

    @CanIgnoreReturnValue
    private static List<TicketClient<TxnResponse>> batches(ScheduledMember to, int count) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        IntStream.range(0, 128).forEach(
                i -> txn.addSuccessBuilder().setRequestPut(AppliedLog.put("k" + i, 1, 0).getPut()));
        return Stream.generate(() -> to.call("a", to.kv::txn, txn.build())).limit(count).toList();
    }

    @Test
    void onlyBytesLimitTheWritesThatWaitForTheirCommit() throws Exception {
        ScheduledMember alone = new ScheduledMember(List.of(1L, 2L, 3L));
        batches(alone, 40);

        alone.virtual.loops().runFor(Duration.ofMillis(100));

        Load.OfLane lane = alone.load(Lane.LARGE_WRITES);
        assertThat(40L - lane.waiting()).isEqualTo(lane.capacity() / Lane.SMALL_BYTES_MAX);
    }

    @Test
    void writesWaitWhileTheStateMachineIsBusy() {
        List<Integer> waiting = new ArrayList<>();
        var _ = one.member.node().read(Consistency.LINEARIZABLE, () -> {
            batches(one, 10);
            one.run(1);
            return waiting.add(one.load(Lane.LARGE_WRITES).waiting());
        });

        one.run(2);

        assertThat(waiting).containsExactly(8);
    }

    @Test
    void theLargestWriteLeavesRoomWhileItIsInFlight() {
        long capacity = one.load(Lane.LARGE_WRITES).capacity();

        assertThat(WriteCost.ONE.amount(1_500_000, capacity)).isGreaterThan(capacity);
        assertThat(WriteCost.ONE.amountInFlight(1_500_000, capacity)).isLessThan(capacity);
    }

    @Test
    void scansInFlightCountInProportion() {
        long capacity = 16 << 20;
        TxnRequest older = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestRange(prefix("k").setRevision(1)))
                .build();

        assertThat(WriteCost.of(older).amountInFlight(100, capacity))
                .isBetween(capacity / 16, capacity / 15);
        assertThat(WriteCost.ofReturned(512, 0).amountInFlight(100, capacity))
                .isEqualTo(capacity / 256);
        assertThat(WriteCost.ofReturned(4_096, 0).amountInFlight(100, capacity))
                .isEqualTo(capacity / 32);
    }

    @Test
    void countsAndNestedOperationsOfALongTransactionCountInFlight() {
        long capacity = 16 << 20;
        RequestOp count = RequestOp.newBuilder().setRequestRange(prefix("k").setCountOnly(true))
                .build();
        TxnRequest counts = TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(128, count))
                .build();
        TxnRequest nested = TxnRequest.newBuilder()
                .addFailure(RequestOp.newBuilder().setRequestTxn(counts)).build();

        assertThat(capacity / WriteCost.of(counts).amountInFlight(100, capacity)).isEqualTo(6);
        assertThat(capacity / WriteCost.of(nested).amountInFlight(100, capacity)).isEqualTo(6);
    }

    @Test
    void onlyTwoVerySlowWritesAreInFlight() throws Exception {
        ScheduledMember alone = new ScheduledMember(List.of(1L, 2L, 3L));
        alone.fill("k", 10_300, 1);
        var deletions = Stream.generate(() -> alone.call("a", alone.kv::deleteRange,
                AppliedLog.deletion().getDeleteRange())).limit(5).toList();

        alone.run(1);

        assertThat(deletions.size() - alone.load(Lane.LARGE_WRITES).waiting()).isEqualTo(2);
    }

    @Test
    void writeThatReturnsALargeValueHasItsMemoryFirst() {
        one.fill("large", 1, 100_000);
        long before = one.store.revision();
        Turn occupied = one.occupy(Lane.LARGE_RESPONSES);
        ByteString key = key("large0").getKey();
        List<TicketClient<?>> writes = List.of(
                one.call("a", one.kv::put, PUT.toBuilder().setKey(key).setPrevKv(true).build()),
                one.call("a", one.kv::deleteRange,
                        DeleteRangeRequest.newBuilder().setKey(key).setPrevKv(true).build()),
                one.call("a", one.kv::txn,
                        TxnRequest.newBuilder()
                                .addSuccess(RequestOp.newBuilder().setRequestPut(PUT))
                                .addSuccess(RequestOp.newBuilder().setRequestRange(key("large0")))
                                .build()));
        one.run(1);
        assertThat(one.store.revision()).isEqualTo(before);

        occupied.end();
        one.run(1);
        assertThat(writes).allMatch(TicketClient::isOk);
    }

    @Test
    void compactionAndTheCleanupOfACancelledLockNeedNoTurn() {
        var holder = one.call("a", new LockService(one.queues)::lock, LOCK);
        var next = one.call("b", new LockService(one.queues)::lock, LOCK);
        one.run(1);
        assertThat(holder.isOk()).isTrue();
        assertThat(AppliedLog.count(one.store)).isEqualTo(2);

        var _ = one.occupy(Lane.SMALL_WRITES);
        next.cancel();
        var compaction = one.call("a", one.kv::compact,
                CompactionRequest.newBuilder().setRevision(2).build());
        one.run(1);
        assertThat(AppliedLog.count(one.store)).isOne();
        assertThat(compaction.isOk()).isTrue();
    }

    @Test
    void lockThatHasGrantedItsLeaseDoesNotLookRefused() {
        var granted = one.call("a", new LockService(one.queues)::lock, LOCK);
        var _ = one.occupy(Lane.SMALL_WRITES);
        var waiting = one.call("a", new LockService(one.queues)::lock, LOCK);
        one.run(1);
        assertThat(one.load(Lane.SMALL_WRITES).waiting()).isEqualTo(2);

        granted.cancel();
        waiting.cancel();
        assertThat(granted.ticket.hasDroppedWrite()).isFalse();
        assertThat(waiting.ticket.hasDroppedWrite()).isTrue();
    }
}
