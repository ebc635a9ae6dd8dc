// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.api.etcd.Compare;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Creates and sends requests. Immutable, except the sequence of keys. Thread-safe if every thread
 * uses its own random generator.
 */
final class Requests {
    private static final int VALUE_COUNT = 64;
    // One answer, and the notice that there are no more.
    private static final int WINDOW_MESSAGES = 2;

    private final Workload workload;
    private final ByteString[] values;

    /** Handles the end of a request. Called on the channel's event loop. */
    interface Completion {
        /**
         * Receives the result; {@code startNanos} is the value that was passed to {@link #send}.
         */
        void completed(long startNanos, Status status);
    }

    /** Creates the values. */
    Requests(Workload workload) {
        this.workload = workload;
        var random = new SplittableRandom(workload.seed());
        values = new ByteString[VALUE_COUNT];
        for (int i = 0; i < VALUE_COUNT; i++) {
            byte[] value = new byte[workload.valueBytes()];
            random.nextBytes(value);
            values[i] = ByteString.copyFrom(value);
        }
    }

    long seed() {
        return workload.seed();
    }

    /** Sends the next request of the run. */
    void send(Channel channel, RandomGenerator random, long startNanos, Completion completion) {
        ByteString key = workload.keys().next(random);
        switch (workload.operation()) {
            case PUT -> put(channel, key, random, startNanos, completion);
            case RANGE, SERIALIZABLE -> range(channel, key, startNanos, completion);
            case TXN ->
                call(channel, KVGrpc.getTxnMethod(), putIfThere(key, value(random)), startNanos,
                        completion);
            case WATCH ->
                call(channel, KVGrpc.getPutMethod(), put(key, timed(value(random), startNanos)),
                        startNanos, completion);
            case MIXED -> {
                if (random.nextInt(100) < workload.readPercent()) {
                    range(channel, key, startNanos, completion);
                } else {
                    put(channel, key, random, startNanos, completion);
                }
            }
        }
    }

    /** Puts the given key. */
    void put(Channel channel, ByteString key, RandomGenerator random, long startNanos,
            Completion completion) {
        call(channel, KVGrpc.getPutMethod(), put(key, value(random)), startNanos, completion);
    }

    private static PutRequest put(ByteString key, ByteString value) {
        return PutRequest.newBuilder().setKey(key).setValue(value).build();
    }

    private ByteString value(RandomGenerator random) {
        return values[random.nextInt(VALUE_COUNT)];
    }

    /** {@code value} with {@code startNanos} in its first bytes, for {@link Watchers}. */
    private static ByteString timed(ByteString value, long startNanos) {
        return UnsafeByteOperations
                .unsafeWrap(ByteBuffer.wrap(value.toByteArray()).putLong(startNanos).array());
    }

    private static TxnRequest putIfThere(ByteString key, ByteString value) {
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setKey(key).setTarget(Compare.CompareTarget.MOD)
                        .setResult(Compare.CompareResult.GREATER).setModRevision(0))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put(key, value))).build();
    }

    private void range(Channel channel, ByteString key, long startNanos, Completion completion) {
        var request = RangeRequest.newBuilder().setKey(key)
                .setSerializable(workload.operation() == Operation.SERIALIZABLE).build();
        call(channel, KVGrpc.getRangeMethod(), request, startNanos, completion);
    }

    private <Q, R> void call(Channel channel, MethodDescriptor<Q, R> method, Q request,
            long startNanos,
            Completion completion) {
        var options = workload.deadlineMillis() == 0
                ? CallOptions.DEFAULT
                : CallOptions.DEFAULT.withDeadlineAfter(workload.deadlineMillis(),
                        TimeUnit.MILLISECONDS);
        ClientCall<Q, R> call = channel.newCall(method, options);
        call.start(new ClientCall.Listener<R>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
                completion.completed(startNanos, status);
            }
        }, new Metadata());
        call.request(WINDOW_MESSAGES);
        call.sendMessage(request);
        call.halfClose();
    }
}
