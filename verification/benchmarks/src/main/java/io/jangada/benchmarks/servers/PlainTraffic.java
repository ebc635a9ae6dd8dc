// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.Compare;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.WatchCreateRequest;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Requests of one kind, for random keys. Belongs to the event loop. */
final class PlainTraffic implements Traffic {
    private static final int KEYS = 10_000;
    static final int WATCHERS = 100;
    private static final int READ_PERCENT = 90;

    private final Workload.Operation operation;
    private final int valueBytes;
    /** Without a seed, so that a second workload of new keys does not repeat the first. */
    private final SplittableRandom random = new SplittableRandom();

    PlainTraffic(Workload.Operation operation, int valueBytes) {
        this.operation = operation;
        this.valueBytes = valueBytes;
    }

    @Override
    public List<PutRequest> preload() {
        return switch (operation) {
            case RANGE, SERIALIZABLE, TXN, MIXED ->
                IntStream.range(0, KEYS).mapToObj(number -> put(key(number))).toList();
            case FIRST, PUT, NEW, WATCH, KUBERNETES, LIST, KEYS, UPDATE, PAGE, PAGEKEYS, PUTPAGE,
                    PUTPAGEKEYS ->
                List.of();
        };
    }

    @Override
    public List<WatchCreateRequest> watches() {
        return Collections.nCopies(operation == Workload.Operation.WATCH ? WATCHERS : 0,
                WatchCreateRequest.newBuilder().setKey(key(0)).setRangeEnd(key(KEYS)).build());
    }

    @Override
    public void send(Connection connection, Connection.Listener done) {
        ByteString key = operation == Workload.Operation.NEW
                ? ByteString.copyFromUtf8("new/" + HexFormat.of().toHexDigits(random.nextLong()))
                : key(random.nextInt(KEYS));
        if (reads()) {
            connection.call(KVGrpc.getRangeMethod(),
                    RangeRequest.newBuilder().setKey(key)
                            .setSerializable(operation == Workload.Operation.SERIALIZABLE).build(),
                    done);
        } else if (operation == Workload.Operation.TXN) {
            connection.call(KVGrpc.getTxnMethod(), TxnRequest.newBuilder()
                    .addCompare(
                            Compare.newBuilder().setKey(key).setTarget(Compare.CompareTarget.MOD)
                                    .setResult(Compare.CompareResult.GREATER).setModRevision(0))
                    .addSuccess(RequestOp.newBuilder().setRequestPut(put(key))).build(), done);
        } else {
            connection.call(KVGrpc.getPutMethod(), put(key), done);
        }
    }

    private boolean reads() {
        return switch (operation) {
            case RANGE, SERIALIZABLE, LIST, KEYS, PAGE, PAGEKEYS, PUTPAGE, PUTPAGEKEYS -> true;
            case MIXED -> random.nextInt(100) < READ_PERCENT;
            case FIRST, PUT, NEW, TXN, WATCH, KUBERNETES, UPDATE -> false;
        };
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("load/" + (100_000_000_000L + number));
    }

    private PutRequest put(ByteString key) {
        return PutRequest.newBuilder().setKey(key).setValue(Values.RANDOM.next(random, valueBytes))
                .build();
    }
}
