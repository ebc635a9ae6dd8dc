// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.DeleteRangeResponse;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeRequest.SortOrder;
import io.jangada.api.etcd.RangeRequest.SortTarget;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.RangeStreamResponse;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.server.config.ClientLimits;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests ranges whose answers are larger than the part that a member holds in memory. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // Set before the tests.
@Tag("slow")
class LongRangeTest {
    private static final int KEYS = 120;
    private static final int VALUE_BYTES = 100_000;
    private static final RangeRequest ALL = RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k")).setRangeEnd(ByteString.copyFromUtf8("l")).build();

    private OneMember member;
    private KVGrpc.KVBlockingStub kv;
    /** All keys at {@link #revision}. */
    private List<KeyValue> expected;
    private long revision;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        ClientLimits limits = new ClientLimits(100, 10_000, 32 << 20, Duration.ofMinutes(1), 0, 0,
                Map.of(), ClientLimits.DEFAULT.warningRequestDuration());
        member = OneMember.start(OneMember.config(folder).limits(limits).build());
        kv = KVGrpc.newBlockingStub(member.channel()).withMaxInboundMessageSize(Integer.MAX_VALUE);
        Random random = new Random(1);
        for (int i = 0; i < KEYS; i++) {
            byte[] value = new byte[VALUE_BYTES + random.nextInt(1_000)];
            random.nextBytes(value);
            var _ = kv.put(PutRequest.newBuilder().setKey(key(i))
                    .setValue(ByteString.copyFrom(value)).build());
        }
        var large = kv.put(PutRequest.newBuilder().setKey(key(7))
                .setValue(ByteString.copyFrom(new byte[1 << 20])).build());
        revision = large.getHeader().getRevision();
        expected = paged(ALL);
        assertThat(expected).hasSize(KEYS);
    }

    @AfterAll
    void stop() {
        if (member != null) {
            member.close();
        }
    }

    private static ByteString key(int i) {
        return ByteString.copyFromUtf8(String.format("k%04d", i));
    }

    private List<KeyValue> paged(RangeRequest request) {
        List<KeyValue> all = new ArrayList<>();
        RangeRequest next = request.toBuilder().setLimit(10).build();
        RangeResponse page;
        do {
            page = kv.range(next);
            all.addAll(page.getKvsList());
            next = next.toBuilder()
                    .setKey(all.getLast().getKey().concat(ByteString.copyFrom(new byte[1])))
                    .build();
        } while (page.getMore());
        return all;
    }

    private RangeResponse range(RangeRequest request) {
        return kv.withDeadlineAfter(60, TimeUnit.SECONDS).range(request);
    }

    @Test
    void longRangeIsCompleteWithHeaderAndCount() {
        for (boolean serializable : List.of(false, true)) {
            RangeResponse answer = range(ALL.toBuilder().setSerializable(serializable).build());
            assertThat(answer.getKvsList()).isEqualTo(expected);
            assertThat(answer.getCount()).isEqualTo(KEYS);
            assertThat(answer.getMore()).isFalse();
            assertThat(answer.getHeader().getMemberId()).isNotZero();
            assertThat(answer.getHeader().getRevision()).isGreaterThanOrEqualTo(revision);
            assertThat(answer.getUnknownFields().asMap()).isEmpty();
        }
    }

    @Test
    void limitedRangeCountsAllKeys() {
        RangeResponse answer = range(ALL.toBuilder().setLimit(KEYS - 1).build());
        assertThat(answer.getKvsList()).isEqualTo(expected.subList(0, KEYS - 1));
        assertThat(answer.getCount()).isEqualTo(KEYS);
        assertThat(answer.getMore()).isTrue();
        RangeResponse exact = range(ALL.toBuilder().setLimit(KEYS).build());
        assertThat(exact.getKvsList()).isEqualTo(expected);
        assertThat(exact.getMore()).isFalse();
    }

    @Test
    void longRangeKeepsItsRevisionDuringWrites() {
        assertThat(kv.put(PutRequest.newBuilder().setKey(key(3)).build()).hasHeader()).isTrue();
        assertThat(kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(key(5)).build())
                .getDeleted()).isEqualTo(1);
        RangeResponse answer = range(ALL.toBuilder().setRevision(revision).build());
        assertThat(answer.getKvsList()).isEqualTo(expected);
        assertThat(answer.getHeader().getRevision()).isGreaterThan(revision);
        for (int i : List.of(3, 5)) { // Restores the old values, because the other tests compare the keys with them.
            var back = kv.put(PutRequest.newBuilder().setKey(key(i))
                    .setValue(expected.get(i).getValue()).build());
            assertThat(back.hasHeader()).isTrue();
        }
        expected = paged(ALL);
        revision = range(ALL.toBuilder().setCountOnly(true).build()).getHeader().getRevision();
    }

    @Tag("thorough")
    @Test
    void longRangesWaitForEachOther() throws Exception {
        List<CompletableFuture<RangeResponse>> answers = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            CompletableFuture<RangeResponse> answer = new CompletableFuture<>();
            answers.add(answer);
            KVGrpc.newStub(member.channel()).withMaxInboundMessageSize(Integer.MAX_VALUE)
                    .range(ALL.toBuilder().setLimit(60).build(), new Last(answer));
        }
        for (CompletableFuture<RangeResponse> answer : answers) {
            assertThat(answer.get(60, TimeUnit.SECONDS).getKvsList())
                    .isEqualTo(expected.subList(0, 60));
        }
    }

    @Test
    void canceledLongRangeFreesItsPlace() throws Exception {
        for (int round = 0; round < 3; round++) {
            List<Stalled> stalled = new ArrayList<>();
            for (int i = 0; i < 64; i++) { // More than may run at the same time.
                Stalled call = new Stalled();
                stalled.add(call);
                KVGrpc.newStub(member.channel()).withMaxInboundMessageSize(Integer.MAX_VALUE)
                        .range(ALL, call);
            }
            for (Stalled call : stalled) {
                call.started.get(60, TimeUnit.SECONDS).cancel("enough", null);
            }
        }
        assertThat(range(ALL).getKvsList()).isEqualTo(expected);
    }

    @Test
    void unreadLongRangeDoesNotBlockOthers() throws Exception {
        try (RawHttp2 frozen = new RawHttp2(member.server().clientAddresses().get(0).getPort(),
                0)) {
            for (int stream = 1; stream < 200; stream += 2) {
                frozen.call(stream, "etcdserverpb.KV/Range", ALL);
            }
            RawHttp2.Frame frame;
            do {
                frame = frozen.read().orElseThrow();
            } while (frame.type() != RawHttp2.HEADERS);
            assertThat(range(ALL).getKvsList()).isEqualTo(expected);
        }
    }

    @Test
    void longRangeSharesAConnectionWithOtherCalls() throws Exception {
        CompletableFuture<RangeResponse> answer = new CompletableFuture<>();
        KVGrpc.newStub(member.channel()).withMaxInboundMessageSize(Integer.MAX_VALUE).range(ALL,
                new Last(answer));
        for (int i = 0; i < 100; i++) {
            assertThat(range(RangeRequest.newBuilder().setKey(key(i)).build()).getKvs(0))
                    .isEqualTo(expected.get(i));
        }
        assertThat(answer.get(60, TimeUnit.SECONDS).getKvsList()).isEqualTo(expected);
    }

    /** The member does not hold the whole answer for a range in reverse order, nor for one as JSON. */
    @Tag("thorough")
    @Test
    void sortedAndFilteredLongRangesAreCompleteAlsoAsJson() throws Exception {
        assertAll(ALL.toBuilder().setSortOrder(SortOrder.DESCEND), expected.reversed());
        assertAll(ALL.toBuilder().setSortOrder(SortOrder.DESCEND).setSortTarget(SortTarget.MOD)
                .setLimit(KEYS - 1),
                expected.stream()
                        .sorted(Comparator.comparingLong(KeyValue::getModRevision).reversed())
                        .limit(KEYS - 1).toList());
        assertAll(ALL.toBuilder().setMinModRevision(1), expected);
        assertAll(ALL.toBuilder().setMinModRevision(1).setRevision(revision), expected);

        String text = json("{\"key\":\"aw==\",\"range_end\":\"bA==\"}");
        RangeResponse.Builder parsed = RangeResponse.newBuilder();
        JsonFormat.parser().merge(text, parsed);
        assertThat(parsed.getKvsList()).isEqualTo(expected);
        assertThat(parsed.getCount()).isEqualTo(KEYS);
        assertThat(parsed.getHeader().getRevision()).isGreaterThanOrEqualTo(revision);
        String part = json("{\"key\":\"aw==\",\"range_end\":\"bA==\",\"limit\":\"50\"}");
        assertThat(part).contains("\"count\":\"" + KEYS + "\"")
                .hasSizeGreaterThan(50 * VALUE_BYTES);
    }

    private void assertAll(RangeRequest.Builder request, List<KeyValue> ordered) {
        RangeResponse answer = range(request.build());
        assertThat(answer.getKvsList()).isEqualTo(ordered);
        assertThat(answer.getCount()).isEqualTo(KEYS);
        assertThat(answer.getMore()).isEqualTo(ordered.size() < KEYS);
    }

    /** Ranges sorted by value must be held in memory with their values. */
    @Test
    void tooLargeRangeThatMustBeSortedInMemoryIsRefused() throws Exception {
        assertThat(json("{\"key\":\"aw==\",\"range_end\":\"bA==\",\"sort_target\":\"VALUE\"}"))
                .contains("etcdserver: too many requests");
        assertThatThrownBy(() -> range(ALL.toBuilder().setSortOrder(SortOrder.DESCEND)
                .setSortTarget(SortTarget.VALUE).build()))
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageContaining("etcdserver: too many requests");
    }

    /** Backup tools first ask for the latest change, and some clients read page after page from the end. */
    @Test
    void sortedRangeWithALowLimitHoldsOnlyThoseKeys() throws Exception {
        RangeRequest few = ALL.toBuilder().setLimit(10).setSortOrder(SortOrder.DESCEND).build();
        assertFirst(few, expected.reversed());
        assertFirst(few.toBuilder().setSortTarget(SortTarget.MOD).build(), expected.stream()
                .sorted(Comparator.comparingLong(KeyValue::getModRevision).reversed()).toList());
        assertFirst(few.toBuilder().setSortTarget(SortTarget.VERSION).build(), expected.stream()
                .sorted(Comparator.comparingLong(KeyValue::getVersion).reversed()).toList());
        KeyValue last = expected.stream()
                .max(Comparator.comparingLong(KeyValue::getModRevision)).orElseThrow();
        RangeResponse since = range(
                ALL.toBuilder().setMinModRevision(last.getModRevision()).build());
        assertThat(since.getKvsList()).containsExactly(last);
        assertThat(since.getCount()).isEqualTo(KEYS);
        assertThat(since.getMore()).isFalse();
        assertThat(json("{\"key\":\"aw==\",\"range_end\":\"bA==\",\"limit\":\"1\","
                + "\"sort_order\":\"DESCEND\",\"sort_target\":\"MOD\"}"))
                .contains("\"count\":\"" + KEYS + "\"");
    }

    private void assertFirst(RangeRequest request, List<KeyValue> ordered) {
        RangeResponse answer = range(request);
        assertThat(answer.getKvsList())
                .isEqualTo(ordered.subList(0, (int) request.getLimit()));
        assertThat(answer.getCount()).isEqualTo(KEYS);
        assertThat(answer.getMore()).isTrue();
    }

    @Test
    void transactionMayReadALongRange() {
        RequestOp read = RequestOp.newBuilder().setRequestRange(ALL).build();
        RequestOp few = RequestOp.newBuilder().setRequestRange(ALL.toBuilder().setLimit(2)
                .setSortOrder(SortOrder.DESCEND)).build();
        RequestOp count = RequestOp.newBuilder().setRequestRange(
                ALL.toBuilder().setCountOnly(true)).build();
        TxnRequest inner = TxnRequest.newBuilder().addSuccess(few).addSuccess(read)
                .addSuccess(count).build();
        TxnResponse answer = kv.txn(TxnRequest.newBuilder().addSuccess(count)
                .addSuccess(RequestOp.newBuilder().setRequestTxn(inner)).addSuccess(read).build());
        assertThat(answer.getSucceeded()).isTrue();
        assertThat(answer.getHeader().getMemberId()).isNotZero();
        assertThat(answer.getUnknownFields().asMap()).isEmpty();
        assertThat(answer.getResponses(0).getResponseRange().getCount()).isEqualTo(KEYS);
        TxnResponse nested = answer.getResponses(1).getResponseTxn();
        assertThat(nested.getResponses(0).getResponseRange().getKvsList())
                .isEqualTo(expected.reversed().subList(0, 2));
        assertThat(nested.getResponses(1)).isEqualTo(answer.getResponses(2));
        assertThat(nested.getResponses(2)).isEqualTo(answer.getResponses(0));
        assertThat(answer.getResponses(2).getResponseRange().getKvsList()).isEqualTo(expected);
        assertThat(answer.getResponses(2).getResponseRange().getHeader().getRevision())
                .isEqualTo(answer.getHeader().getRevision());
    }

    /** The member does not hold the keys in memory, neither for the deletion nor for the answer. */
    @Test
    void deletionReturnsALongRange() {
        List<KeyValue> put = new ArrayList<>();
        for (int i = 0; i < 15; i++) {
            ByteString key = ByteString.copyFromUtf8(String.format("deleted%04d", i));
            ByteString value = ByteString.copyFrom(new byte[1 << 20]);
            long at = kv.put(PutRequest.newBuilder().setKey(key).setValue(value).build())
                    .getHeader().getRevision();
            put.add(KeyValue.newBuilder().setKey(key).setValue(value).setCreateRevision(at)
                    .setModRevision(at).setVersion(1).build());
        }
        DeleteRangeRequest delete = DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("deleted"))
                .setRangeEnd(ByteString.copyFromUtf8("deletee")).setPrevKv(true).build();
        DeleteRangeResponse answer = kv.deleteRange(delete);
        assertThat(answer.getDeleted()).isEqualTo(put.size());
        assertThat(answer.getPrevKvsList()).isEqualTo(put);
        assertThat(answer.getHeader().getRevision())
                .isGreaterThan(put.getLast().getModRevision());
        assertThat(kv.deleteRange(delete).getDeleted()).isZero();
    }

    @Test
    @Tag("thorough")
    void longTransactionAndDeletionAreSentAsJson() throws Exception {
        JsonFormat.Printer printer = JsonFormat.printer().preservingProtoFieldNames()
                .omittingInsignificantWhitespace();
        RangeRequest range = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("json"))
                .setRangeEnd(ByteString.copyFromUtf8("jsoo")).build();
        for (int i = 0; i < 15; i++) {
            assertThat(kv.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("json" + i))
                    .setValue(ByteString.copyFrom(new byte[1 << 20])).build()).hasHeader())
                    .isTrue();
        }
        TxnRequest inner = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder()
                .setRequestRange(range.toBuilder().setSortOrder(SortOrder.DESCEND))).build();
        TxnRequest txn = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestTxn(inner))
                .addSuccess(RequestOp.newBuilder().setRequestRange(range.toBuilder().setLimit(1)))
                .build();
        assertThat(json("txn", printer.print(txn))).isEqualTo(printer.print(kv.txn(txn)));

        RangeResponse before = range(range);
        assertThat(json("deleterange",
                printer.print(DeleteRangeRequest.newBuilder().setKey(range.getKey())
                        .setRangeEnd(range.getRangeEnd()).setPrevKv(true))))
                .isEqualTo(printer.print(DeleteRangeResponse.newBuilder()
                        .setHeader(before.getHeader().toBuilder()
                                .setRevision(before.getHeader().getRevision() + 1))
                        .setDeleted(before.getCount()).addAllPrevKvs(before.getKvsList())));
    }

    /** An entry that needs too much memory would stop all members, again at each start. */
    @Test
    void writingTransactionMayNotReadALongRange() {
        RequestOp put = RequestOp.newBuilder().setRequestPut(
                PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("other"))).build();
        RequestOp last = RequestOp.newBuilder().setRequestRange(
                ALL.toBuilder().setLimit(1).setSortOrder(SortOrder.DESCEND)).build();
        RequestOp large = RequestOp.newBuilder()
                .setRequestRange(RangeRequest.newBuilder().setKey(key(7))).build();
        assertThatThrownBy(() -> kv.txn(TxnRequest.newBuilder().addSuccess(put)
                .addAllSuccess(Collections.nCopies(20, large)).build()))
                .hasMessageContaining("etcdserver: request is too large");
        assertThat(kv.txn(TxnRequest.newBuilder().addSuccess(put).addSuccess(last).build())
                .getResponses(1).getResponseRange().getKvsList())
                .isEqualTo(expected.subList(KEYS - 1, KEYS));
        assertThat(kv.txn(TxnRequest.newBuilder().addSuccess(put).addSuccess(large).build())
                .getResponses(1).getResponseRange().getKvsList()).isEqualTo(expected.subList(7, 8));
    }

    private String json(String body) throws IOException, InterruptedException {
        return json("range", body);
    }

    private String json(String method, String body) throws IOException, InterruptedException {
        return http(request("/v3/kv/" + method).POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    private HttpRequest.Builder request(String path) {
        int port = member.server().clientAddresses().get(0).getPort();
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    }

    private static String http(HttpRequest.Builder request)
            throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
        }
    }

    private long sentBytes() throws IOException, InterruptedException {
        return http(request("/metrics")).lines()
                .filter(line -> line.startsWith("etcd_network_client_grpc_sent_bytes_total "))
                .mapToLong(line -> (long) Double.parseDouble(line.split(" ", -1)[1])).sum();
    }

    @Test
    void metricsCountAllBytesOfALongRange() throws Exception {
        long before = sentBytes();
        RangeResponse answer = range(ALL);
        assertThat(sentBytes() - before).isEqualTo(answer.getSerializedSize());
    }

    @Test
    void streamedRangeHasTheSameKeys() {
        List<KeyValue> streamed = new ArrayList<>();
        var parts = kv.rangeStream(ALL.toBuilder().setLimit(KEYS - 1).build());
        long count = 0;
        while (parts.hasNext()) {
            RangeStreamResponse part = parts.next();
            streamed.addAll(part.getRangeResponse().getKvsList());
            count = part.getRangeResponse().getCount();
        }
        assertThat(streamed).isEqualTo(expected.subList(0, KEYS - 1));
        assertThat(count).isEqualTo(KEYS);
    }

    /** Completes the future with the only answer. */
    private record Last(CompletableFuture<RangeResponse> answer)
            implements
                StreamObserver<RangeResponse> {
        @Override
        public void onNext(RangeResponse response) {
            answer.complete(response);
        }

        @Override
        public void onError(Throwable failed) {
            answer.completeExceptionally(failed);
        }

        @Override
        public void onCompleted() {}
    }

    /** An open call whose answer the client does not read. */
    private static final class Stalled
            implements
                ClientResponseObserver<RangeRequest, RangeResponse> {
        private final CompletableFuture<ClientCallStreamObserver<RangeRequest>> started = new CompletableFuture<>();

        @Override
        public void beforeStart(ClientCallStreamObserver<RangeRequest> requests) {
            requests.disableAutoRequestWithInitial(0);
            started.complete(requests);
        }

        @Override
        public void onNext(RangeResponse response) {}

        @Override
        public void onError(Throwable failed) {}

        @Override
        public void onCompleted() {}
    }
}
