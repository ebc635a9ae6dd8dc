// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.train;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcd.Compare;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.server.internal.net.ClientContext;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The part of {@link TrainLoad} that resembles Kubernetes: mTLS, deadlines, values of kilobytes, compare-and-put, watches with previous
 * values, and lists. Blocks; for one thread.
 */
final class TrainKubernetes implements AutoCloseable {
    private static final ByteString FIRST = ByteString.copyFromUtf8("pods/");
    private static final ByteString END = ByteString.copyFromUtf8("pods0");
    private static final int VALUE_BYTES = 2 << 10;
    private static final int KEY_COUNT = 500;
    private static final int WRITES_AT_ONCE = 50;
    /** With these values, a list of all keys is so large that a member sends it in parts. */
    private static final int LARGE_COUNT = 40;
    private static final int LARGE_BYTES = 100 << 10;
    private static final long PHASE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final SplittableRandom random = new SplittableRandom(1);
    private final long[] revisions = new long[KEY_COUNT];
    private boolean isWatching;

    TrainKubernetes(List<String> endpoints, String keyFolder) throws IOException {
        String certificate = keyFolder + "/cert.pem";
        SslContext tls = ClientContext.of(certificate, certificate, keyFolder + "/key.pem", false);
        for (String endpoint : endpoints) {
            channels.add(NettyChannelBuilder.forTarget(endpoint).sslContext(tls).directExecutor()
                    .maxInboundMessageSize(Integer.MAX_VALUE).build());
        }
    }

    /** Writes for a second, and then reads for a second. */
    void round() throws ExecutionException, InterruptedException {
        if (!isWatching) {
            putLargeValues();
            channels.forEach(TrainKubernetes::watch);
            isWatching = true;
        }
        for (long start = System.nanoTime(); System.nanoTime() - start < PHASE_NANOS;) {
            update();
        }
        RangeRequest all = RangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END).build();
        for (long start = System.nanoTime(); System.nanoTime() - start < PHASE_NANOS;) {
            kv().range(RangeRequest.newBuilder().setKey(key(0)).build()).get();
            kv().range(all.toBuilder().setLimit(KEY_COUNT / 2).build()).get();
            kv().range(all).get();
        }
    }

    private void putLargeValues() throws ExecutionException, InterruptedException {
        List<Future<?>> open = new ArrayList<>();
        for (int i = 0; i < LARGE_COUNT; i++) {
            open.add(kv().put(put(key("large" + i), LARGE_BYTES)));
        }
        for (Future<?> one : open) {
            one.get();
        }
    }

    private static void watch(ManagedChannel channel) {
        var call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.request(Integer.MAX_VALUE);
        call.sendMessage(WatchRequest.newBuilder().setCreateRequest(
                WatchCreateRequest.newBuilder().setKey(FIRST).setRangeEnd(END).setPrevKv(true))
                .build());
    }

    /* The keys repeat from the start, so that a slow machine also sees previous values and failed comparisons. */
    private void update() throws ExecutionException, InterruptedException {
        int[] numbers = random.ints(WRITES_AT_ONCE, 0, KEY_COUNT).toArray();
        List<Future<TxnResponse>> open = new ArrayList<>();
        for (int number : numbers) {
            ByteString key = key(number);
            open.add(kv().txn(TxnRequest.newBuilder()
                    .addCompare(Compare.newBuilder().setKey(key)
                            .setTarget(Compare.CompareTarget.MOD).setModRevision(revisions[number]))
                    .addSuccess(RequestOp.newBuilder().setRequestPut(put(key, VALUE_BYTES)))
                    .addFailure(RequestOp.newBuilder()
                            .setRequestRange(RangeRequest.newBuilder().setKey(key)))
                    .build()));
        }
        for (int i = 0; i < numbers.length; i++) {
            TxnResponse response = open.get(i).get();
            if (response.getSucceeded()) {
                revisions[numbers[i]] = response.getHeader().getRevision();
            }
        }
    }

    private PutRequest put(ByteString key, int bytes) {
        byte[] value = new byte[bytes];
        random.nextBytes(value);
        return PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(value)).build();
    }

    private static ByteString key(Object name) {
        return FIRST.concat(ByteString.copyFromUtf8(name.toString()));
    }

    private KVGrpc.KVFutureStub kv() {
        return KVGrpc.newFutureStub(channels.get(random.nextInt(channels.size())))
                .withDeadlineAfter(1, TimeUnit.MINUTES);
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
