// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.stub.ClientCalls;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.harness.Polling;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The requests that several clients send. Like etcd's Go client, the stubs wait for a connection, and retry no error. Any thread. */
public final class Requests {

    /** The prefix of the keys that the clients list. Nobody changes them. */
    static final String OBJECTS = "/objects/";
    static final int OBJECT_COUNT = 2000;
    static final int OBJECT_BYTES = 4000;
    static final int TXN_PUT_COUNT = 100;

    private Requests() {}

    public static CallOptions options() {
        return CallOptions.DEFAULT.withWaitForReady().withDeadlineAfter(Polling.PATIENCE);
    }

    public static KVGrpc.KVBlockingStub kv(Channel channel) {
        return KVGrpc.newBlockingStub(channel).withWaitForReady()
                .withDeadlineAfter(Polling.PATIENCE);
    }

    /** Grants a lease, and returns its ID. */
    public static long grant(Channel channel, long ttlSeconds) {
        return ClientCalls.blockingUnaryCall(channel, LeaseGrpc.getLeaseGrantMethod(), options(),
                LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build()).getID();
    }

    public static long revision(Channel channel) {
        return kv(channel).range(prefix("/none/").build()).getHeader().getRevision();
    }

    /** A put of a value that does not compress. */
    public static PutRequest.Builder put(String key, int valueBytes) {
        byte[] value = new byte[valueBytes];
        ThreadLocalRandom.current().nextBytes(value);
        return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFrom(value));
    }

    /** Sends {@code count} puts in as few transactions as {@link #TXN_PUT_COUNT} allows. */
    public static void putAll(Channel channel, int count, IntFunction<PutRequest.Builder> puts) {
        for (int first = 0; first < count; first += TXN_PUT_COUNT) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            IntStream.range(first, Math.min(count, first + TXN_PUT_COUNT))
                    .forEach(i -> txn.addSuccessBuilder().setRequestPut(puts.apply(i)));
            kv(channel).txn(txn.build());
        }
    }

    public static RangeRequest.Builder prefix(String prefix) {
        return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(prefix))
                .setRangeEnd(ByteString.copyFromUtf8(prefix + "~"));
    }

    static RangeRequest list(int objectCount) {
        return prefix(OBJECTS).setLimit(objectCount).build();
    }

    public static WatchRequest watch(String prefix, long startRevision) {
        RangeRequest.Builder range = prefix(prefix);
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(range.getKey())
                        .setRangeEnd(range.getRangeEnd()).setStartRevision(startRevision))
                .build();
    }
}
