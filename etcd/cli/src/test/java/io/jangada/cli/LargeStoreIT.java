// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.ManagedChannel;
import io.jangada.api.etcd.Compare;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeRequest.SortOrder;
import io.jangada.api.etcd.RangeRequest.SortTarget;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.SnapshotRequest;
import io.jangada.api.etcd.TxnRequest;
import io.netty.buffer.ByteBuf;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends every kind of large request at once to a member that has more data than heap. {@code -Djangada.scale=full} selects 3 GB; add
 * {@code -Djangada.scale.options=-Xmx1g} for the default heap.
 */
@Tag("thorough")
@Tag("program")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class LargeStoreIT {
    private static final int BYTES_OF_EACH_SIZE = Scale.PRESENT.of(60_000_000, 1_000_000_000);
    private static final List<Integer> VALUE_BYTES = List.of(1_000, 100_000, 1_000_000);
    private static final String QUOTA = "--quota-backend-bytes=17179869184";
    private static final String SERVED = "served";
    /** Served, refused as docs/reference/limits.md says, or too late: a comparison of a whole prefix keeps the apply loop busy for seconds. */
    private static final String ORDERLY = SERVED
            + "|etcdserver: (too many requests|request is too large|request timed out)";

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    private final Map<String, CompletableFuture<String>> mustBeServed = new LinkedHashMap<>();
    private final Map<String, CompletableFuture<String>> mayBeRefused = new LinkedHashMap<>();

    @Test
    void noRequestEndsTheMember() throws Exception {
        try (ScaledMember scaled = ScaledMember.start(folder, QUOTA);
                HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
                        .build()) {
            int keyCount = fill(scaled);

            ManagedChannel watching = scaled.channel();
            HeardEvents history = new HeardEvents(watching, bytes("v"), bytes("w"));
            history.open(0, true);
            MemberProcess joined = scaled.addLearner();
            mustBeServed.put("backup", call(scaled, "Maintenance/Snapshot",
                    SnapshotRequest.getDefaultInstance()));
            for (int valueBytes : VALUE_BYTES) {
                askForRanges(scaled, http, prefix(valueBytes));
                askForTransactions(scaled, prefix(valueBytes));
            }

            Map<String, String> served = outcomes(mustBeServed);
            Map<String, String> others = outcomes(mayBeRefused);
            Cluster.await("all events", 900, () -> history.count() >= keyCount);
            Cluster.await("the new member's keys", 900, () -> joined.status()
                    .filter(status -> status.getHeader().getRevision() > keyCount).isPresent());
            scaled.assertSound();
            assertThat(served).allSatisfy((what, outcome) -> assertThat(outcome).as(what)
                    .isEqualTo(SERVED));
            assertThat(others).allSatisfy((what, outcome) -> assertThat(outcome).as(what)
                    .containsPattern(ORDERLY));
            assertThat(history.wrong()).isNull();
            assertThat(joined.kv(60_000).range(all("v").setCountOnly(true).setSerializable(true)
                    .setRangeEnd(bytes("w")).build()).getCount()).isEqualTo(keyCount);

            watching.shutdownNow(); // Else the watcher would call the dead member again and again.
            // The start applies the last transactions again.
            scaled.member().kill();
            scaled.member().start();
            scaled.awaitLeader();
            scaled.member().kv(300_000).put(PutRequest.newBuilder().setKey(bytes("last")).build());
            scaled.assertSound();
        }
    }

    /** Returns the number of keys. */
    private static int fill(ScaledMember scaled) throws InterruptedException {
        int keyCount = 0;
        for (int valueBytes : VALUE_BYTES) {
            byte[] noise = new byte[valueBytes];
            new Random(valueBytes).nextBytes(noise);
            int count = BYTES_OF_EACH_SIZE / valueBytes;
            scaled.put(count, i -> prefix(valueBytes) + String.format("/%07d", i),
                    ByteString.copyFrom(noise));
            keyCount += count;
        }
        return keyCount;
    }

    private void askForRanges(ScaledMember scaled, HttpClient http, String prefix) {
        RangeRequest local = all(prefix).setSerializable(true).build();
        mustBeServed.put(prefix + " with values", range(scaled, local.toBuilder()));
        mustBeServed.put(prefix + " keys only", range(scaled, local.toBuilder().setKeysOnly(true)));
        mustBeServed.put(prefix + " counted", range(scaled, local.toBuilder().setCountOnly(true)));
        mayBeRefused.put(prefix + " descending",
                range(scaled, all(prefix).setSortOrder(SortOrder.DESCEND)));
        mayBeRefused.put(prefix + " by revision", range(scaled,
                all(prefix).setSortOrder(SortOrder.DESCEND).setSortTarget(SortTarget.MOD)));
        mayBeRefused.put(prefix + " by value", range(scaled,
                all(prefix).setSortOrder(SortOrder.ASCEND).setSortTarget(SortTarget.VALUE)));
        mayBeRefused.put(prefix + " as JSON", json(scaled, http, prefix));
    }

    private void askForTransactions(ScaledMember scaled, String prefix) {
        RequestOp values = RequestOp.newBuilder().setRequestRange(all(prefix)).build();
        RequestOp keys = RequestOp.newBuilder().setRequestRange(all(prefix).setKeysOnly(true))
                .build();
        RequestOp put = RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(bytes("written"))).build();
        Compare allExist = Compare.newBuilder().setKey(all(prefix).getKey())
                .setRangeEnd(all(prefix).getRangeEnd()).setTarget(Compare.CompareTarget.VERSION)
                .setResult(Compare.CompareResult.GREATER).setVersion(0).build();
        mayBeRefused.put(prefix + " read in a transaction",
                txn(scaled, TxnRequest.newBuilder().addSuccess(values)));
        mayBeRefused.put(prefix + " read before a put",
                txn(scaled, TxnRequest.newBuilder().addSuccess(values).addSuccess(put)));
        mayBeRefused.put(prefix + " keys read before a put",
                txn(scaled, TxnRequest.newBuilder().addSuccess(keys).addSuccess(put)));
        mayBeRefused.put(prefix + " compared before a put",
                txn(scaled, TxnRequest.newBuilder().addCompare(allExist).addSuccess(put)));
    }

    private static Map<String, String> outcomes(Map<String, CompletableFuture<String>> calls)
            throws InterruptedException, ExecutionException {
        Map<String, String> outcomes = new LinkedHashMap<>();
        for (var call : calls.entrySet()) {
            String outcome = call.getValue().get(); // Unlike join, it ends at the test's time limit.
            outcomes.put(call.getKey(), outcome);
            System.out.println("large store: " + call.getKey() + ": " + outcome);
        }
        return outcomes;
    }

    private static CompletableFuture<String> range(ScaledMember scaled,
            RangeRequest.Builder request) {
        return call(scaled, "KV/Range", request.build());
    }

    private static CompletableFuture<String> txn(ScaledMember scaled, TxnRequest.Builder request) {
        return call(scaled, "KV/Txn", request.build());
    }

    /** Completes with {@link #SERVED} or the error. The answer is thrown away. */
    private static CompletableFuture<String> call(ScaledMember scaled, String method,
            MessageLite request) {
        CompletableFuture<String> outcome = new CompletableFuture<>();
        scaled.connection().call("etcdserverpb." + method, request, new BareConnection.Answer() {
            @Override
            public void part(ByteBuf bytes) {}

            @Override
            public void ended(String status, String message) {
                outcome.complete(status.equals("0") ? SERVED : status + " " + message);
            }
        });
        return outcome;
    }

    private static CompletableFuture<String> json(ScaledMember scaled, HttpClient http,
            String prefix) {
        String body = "{\"key\":\"" + base64(all(prefix).getKey()) + "\",\"range_end\":\""
                + base64(all(prefix).getRangeEnd()) + "\"}";
        HttpRequest request = HttpRequest
                .newBuilder(
                        URI.create("http://" + scaled.member().clientEndpoint() + "/v3/kv/range"))
                .POST(HttpRequest.BodyPublishers.ofString(body)).build();
        return http.sendAsync(request, head -> head.statusCode() == 200
                ? HttpResponse.BodySubscribers.replacing(SERVED)
                : HttpResponse.BodyHandlers.ofString().apply(head))
                .thenApply(HttpResponse::body);
    }

    private static String prefix(int valueBytes) {
        return "v" + valueBytes;
    }

    private static RangeRequest.Builder all(String prefix) {
        return RangeRequest.newBuilder().setKey(bytes(prefix + "/"))
                .setRangeEnd(bytes(prefix + "0"));
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static String base64(ByteString bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }
}
