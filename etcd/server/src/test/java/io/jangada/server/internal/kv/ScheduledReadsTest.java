// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import static io.jangada.server.internal.kv.ScheduledMember.key;
import static io.jangada.server.internal.kv.ScheduledMember.prefix;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.jangada.api.election.LeaderRequest;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.HashKVRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeRequest.SortOrder;
import io.jangada.api.etcd.RangeRequest.SortTarget;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.server.internal.etcdfiles.SnapshotStreams;
import io.jangada.server.internal.locks.ElectionService;
import io.jangada.server.internal.rpc.MaintenanceService;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Turn;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads behind the scheduler, in virtual time. */
@Tag("slow")
class ScheduledReadsTest {
    private static final int PODS = 100;
    private static final RangeRequest LIST = prefix("pod").build();

    private final ScheduledMember one = new ScheduledMember(List.of(1L));

    ScheduledReadsTest() throws Exception {
        one.fill("pod", PODS, 5_000);
        one.fill("small", 10, 100);
        one.fill("large", 1, 1_000_000);
    }

    @AfterEach
    void noTurnIsLeft() {
        one.run(1);
        assertThat(Stream.of(Lane.values()).map(one::load))
                .allMatch(lane -> lane.used() == 0 && lane.waiting() == 0);
    }

    private TicketClient<RangeResponse> range(RangeRequest request) {
        return one.call("a", one.kv::range, request);
    }

    private TicketClient<TxnResponse> txn(RangeRequest request) {
        return one.call("a", one.kv::txn, TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestRange(request)).build());
    }

    @Test
    void listWithoutOverloadIsWhole() {
        var list = range(LIST);
        one.run(1);

        assertThat(list.response().getKvsCount()).isEqualTo(PODS);
        assertThat(list.hasParts()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"LARGE_RESPONSES", "LONG_READS"})
    void cheapReadsPassTheListsOfTheirConnection(Lane full) {
        one.fill("queue", 2_000, 0);
        Turn occupied = one.occupy(full);
        List<TicketClient<?>> lists = List.of(range(LIST), txn(LIST),
                range(prefix("pod").setSortOrder(SortOrder.DESCEND).build()),
                one.call("a", one.kv::rangeStream, LIST));
        List<TicketClient<?>> cheap = List.of(range(key("pod1").build()),
                range(prefix("small").build()), txn(prefix("small").build()),
                range(prefix("small").setRevision(one.store.revision() - 1).build()),
                range(prefix("pod").setCountOnly(true).build()),
                range(prefix("pod").setLimit(2).build()),
                range(prefix("queue").setSortTarget(SortTarget.CREATE)
                        .setSortOrder(SortOrder.DESCEND).setLimit(1).build()),
                one.call("a", one.kv::rangeStream, prefix("small").build()));
        one.run(1);
        assertThat(cheap).allMatch(TicketClient::isOk);
        assertThat(lists).allMatch(list -> list.status().isEmpty());

        occupied.end();
        one.run(1);
        assertThat(lists).allMatch(TicketClient::isOk);
    }

    @ParameterizedTest
    @CsvSource({"large0, LARGE_RESPONSES", "pod0, SMALL_RESPONSES"})
    void singleKeyWaitsForTheMemoryOfItsSize(String name, Lane full) {
        Turn occupied = one.occupy(full);
        var get = range(key(name).build());
        var tiny = range(key("small0").build());
        one.run(1);
        assertThat(tiny.isOk()).isTrue();
        assertThat(get.status()).isEmpty();

        occupied.end();
        one.run(1);
        assertThat(get.response().getKvsCount()).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"pod", "large"})
    void frozenClientsStayWithinTheMemoryAndGetTheirListsLater(String name) {
        one.fill("large", 2, 700_000);
        var lists = IntStream.range(0, 40)
                .mapToObj(i -> one.call("agent" + i, one.kv::range, prefix(name).build())).toList();
        lists.forEach(TicketClient::freeze);
        one.run(1);
        // The last turn may exceed the capacity. A part that waits for its client counts beside the turn, which covers the next part.
        assertThat(one.load(Lane.LARGE_RESPONSES).used()).isBetween(4L << 20,
                2 * (one.load(Lane.LARGE_RESPONSES).capacity() + 701_000));

        for (var list : lists) {
            list.thaw();
        }
        var alone = range(prefix(name).build());
        one.run(1);
        assertThat(lists).allMatch(list -> list.response().equals(alone.response()))
                .anyMatch(TicketClient::hasParts);
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "DESCEND"})
    void slowListsLeaveMemoryForTheirConnection(SortOrder order) {
        var lists = IntStream.range(0, 3)
                .mapToObj(_ -> range(prefix("pod").setSortOrder(order).build())).toList();
        lists.forEach(TicketClient::freeze);
        one.run(1);

        var get = range(key("large0").build());
        one.run(1);

        assertThat(get.isOk()).isTrue();
        lists.forEach(TicketClient::thaw);
    }

    @Test
    void aStreamSendsSmallMessagesWhileItsConnectionHoldsMuch() {
        var unread = IntStream.range(0, 2).mapToObj(_ -> range(LIST)).toList();
        unread.forEach(TicketClient::freeze);
        one.run(1);

        var stream = one.call("a", one.kv::rangeStream, LIST);
        one.run(1);

        assertThat(stream.isOk()).isTrue();
        assertThat(stream.responses).allMatch(message -> message.getSerializedSize() < 110_000);
        unread.forEach(TicketClient::thaw);
    }

    @Test
    void openViewsAreBoundedAndCancelledListsFreeTheirTurns() {
        var lists = IntStream.range(0, 300)
                .mapToObj(i -> one.call("agent" + i, one.kv::range, LIST)).toList();
        lists.forEach(TicketClient::freeze);
        one.run(1);

        assertThat(lists.stream().filter(TicketClient::hasParts).count())
                .isLessThanOrEqualTo(one.load(Lane.LARGE_RESPONSES).capacity() / Pieces.PART_BYTES);
        assertThat(one.load(Lane.LARGE_RESPONSES).waiting()).isPositive();
        lists.forEach(TicketClient::cancel);
    }

    @Test
    void compactionDuringAWaitFailsOnlyAReadOfAnOlderRevision() {
        Turn occupied = one.occupy(Lane.LARGE_RESPONSES);
        var latest = range(LIST);
        var stream = one.call("a", one.kv::rangeStream, LIST);
        var older = range(prefix("pod").setRevision(one.store.revision()).build());
        one.run(1);
        one.fill("podNew", 1, 1);
        one.compact();
        occupied.end();
        one.run(1);

        assertThat(latest.response().getKvsCount()).isEqualTo(PODS + 1);
        assertThat(stream.responses.stream()
                .flatMap(part -> part.getRangeResponse().getKvsList().stream()).toList())
                .isEqualTo(latest.response().getKvsList());
        assertThat(older.status()).contains(Status.Code.OUT_OF_RANGE);
    }

    @Test
    void deletionHasItsMemoryFirstAndItsPartsSurviveACompaction() {
        one.fill("large", 3, 1_000_000);
        long before = one.store.revision();
        Turn occupied = one.occupy(Lane.LARGE_RESPONSES);
        var deletion = one.call("a", one.kv::deleteRange,
                DeleteRangeRequest.newBuilder().setKey(prefix("large").getKey())
                        .setRangeEnd(prefix("large").getRangeEnd()).setPrevKv(true).build());
        one.run(20);
        assertThat(one.store.revision()).isEqualTo(before);

        Turn readers = one.occupy(Lane.LONG_READS);
        occupied.end();
        one.run(1);
        one.compact();
        readers.end();
        one.run(1);
        assertThat(deletion.hasParts()).isTrue();
        assertThat(deletion.response().getPrevKvsCount()).isEqualTo(3);
    }

    @Test
    void partsOfAListWaitForNoScan() {
        one.fill("large", 9, 800_000);
        var list = range(prefix("large").build());
        list.freeze();
        one.run(1);
        assertThat(list.hasParts()).isTrue();

        Turn scans = one.occupy(Lane.LONG_READS);
        list.thaw();
        one.run(1);

        assertThat(list.response().getKvsCount()).isEqualTo(9);
        scans.end();
    }

    @Test
    void sortedListInPartsKeepsItsOrderAndLimit() {
        one.fill("large", 9, 800_000);
        var last = range(prefix("large").setSortOrder(SortOrder.DESCEND).setLimit(2).build());
        one.run(1);

        assertThat(last.hasParts()).isTrue();
        assertThat(last.response().getKvsList()).extracting(found -> found.getKey().toStringUtf8())
                .containsExactly("large8", "large7");
        assertThat(last.response().getMore()).isTrue();
        assertThat(last.response().getCount()).isEqualTo(9);
    }

    @Test
    void observerWaitsForMemoryAndMissesNoValue() {
        one.fill("election/", 1, 1);
        var observer = one.call("a", new ElectionService(one.queues)::observe,
                LeaderRequest.newBuilder().setName(ByteString.copyFromUtf8("election")).build());
        one.run(1);
        Turn occupied = one.occupy(Lane.LARGE_RESPONSES);
        one.fill("election/", 1, 100_000);
        one.fill("election/", 1, 2);
        one.run(1);
        assertThat(observer.responses).hasSize(1);

        occupied.end();
        one.run(1);
        assertThat(observer.responses).extracting(leader -> leader.getKv().getValue().size())
                .containsExactly(1, 100_000, 2);
    }

    @Test
    void hashWaitsForALongReader() {
        try (SnapshotStreams backups = new SnapshotStreams(one.member)) {
            Turn occupied = one.occupy(Lane.LONG_READS);
            var hash = one.call("a",
                    new MaintenanceService(one.member, backups,
                            _ -> Optional.empty())::hashKV,
                    HashKVRequest.getDefaultInstance());
            one.run(1);
            assertThat(hash.status()).isEmpty();

            occupied.end();
            one.run(1);
            assertThat(hash.isOk()).isTrue();
        }
    }
}
