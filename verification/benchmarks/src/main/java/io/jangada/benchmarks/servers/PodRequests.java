// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import com.google.protobuf.Parser;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.Compare;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.PutResponse;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.api.mvcc.Event;
import io.jangada.api.mvcc.KeyValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Sends requests for the {@link Pods} of one cluster, and checks each response. Its traffic belongs to the event loop. */
final class PodRequests {
    /** A list's range has a few more keys than its page. etcd counts them all, so a long range would measure only that. */
    static final int RANGE_KEYS = 550;
    private static final int PAGE_KEYS = 500;
    /** A transaction stays below etcd's default limits of 128 operations and 1.5 MiB. */
    private static final int TXN_PUTS_MAX = 100;
    private static final int TXN_BYTES_MAX = 1 << 20;
    private static final int API_SERVERS = 3;

    private final Pods pods;
    private final Values values;
    private final int valueBytes;
    private final SplittableRandom random;

    /** Throws if a response is wrong. */
    private interface Check<R> {
        void accept(R response) throws IOException;
    }

    PodRequests(Pods pods, Values values, int valueBytes, SplittableRandom random) {
        this.pods = pods;
        this.values = values;
        this.valueBytes = valueBytes;
        this.random = random;
    }

    Traffic traffic(Workload.Operation operation) {
        return switch (operation) {
            case PUT -> this::putAny;
            case UPDATE -> new Updates();
            case RANGE ->
                (connection, done) -> read(RangeRequest.newBuilder(), 1, connection, done);
            case LIST,
                    KEYS ->
                (connection, done) -> read(RangeRequest.newBuilder().setLimit(PAGE_KEYS)
                        .setKeysOnly(operation == Workload.Operation.KEYS), RANGE_KEYS, connection,
                        done);
            case PAGE, PAGEKEYS -> firstPages(operation);
            case PUTPAGE, PUTPAGEKEYS -> firstPagesUnderWrites(operation);
            case WATCH -> new WatchedPuts();
            case FIRST, NEW, SERIALIZABLE, TXN, MIXED, KUBERNETES ->
                throw new IllegalArgumentException(operation.text() + " has no requests for pods");
        };
    }

    private Traffic firstPages(Workload.Operation operation) {
        RangeRequest request = firstPage(operation == Workload.Operation.PAGEKEYS);
        return (connection, done) -> connection.call(KVGrpc.getRangeMethod(), request,
                checked(RangeResponse.parser(), done,
                        response -> pods.check(request, 0, pods.count(), response)));
    }

    /* Each client overwrites a pod of the page, and then lists it. So no two lists are equal. */
    private Traffic firstPagesUnderWrites(Workload.Operation operation) {
        RangeRequest request = firstPage(operation == Workload.Operation.PUTPAGEKEYS);
        return (connection, done) -> put(random.nextInt(PAGE_KEYS), connection, isOk -> {
            if (!isOk) {
                done.ended(false);
                return;
            }
            long acknowledged = pods.lastRevision();
            connection.call(KVGrpc.getRangeMethod(), request, checked(RangeResponse.parser(), done,
                    response -> pods.checkUnderWrites(request, acknowledged, response)));
        });
    }

    private static RangeRequest firstPage(boolean isKeysOnly) {
        return RangeRequest.newBuilder().setKey(PodKeys.PREFIX).setRangeEnd(PodKeys.END)
                .setLimit(PAGE_KEYS).setKeysOnly(isKeysOnly).build();
    }

    /** The number of requests in which {@link #fill} writes all pods. */
    int fillRequests() {
        return Math.ceilDiv(pods.count(), putsPerTxn());
    }

    private int putsPerTxn() {
        return Math.clamp(TXN_BYTES_MAX / Math.max(1, valueBytes), 1, TXN_PUTS_MAX);
    }

    /** Transactions that write each pod once, in random order. */
    Traffic fill() {
        List<Integer> order = new ArrayList<>(IntStream.range(0, pods.count()).boxed().toList());
        Collections.shuffle(order, random);
        Iterator<Integer> remaining = order.iterator();
        return (connection, done) -> {
            Map<Integer, PutRequest> puts = new LinkedHashMap<>();
            while (puts.size() < putsPerTxn() && remaining.hasNext()) {
                puts.computeIfAbsent(remaining.next(), this::newPut);
            }
            write(TxnRequest.newBuilder(), puts, connection, done);
        };
    }

    /** A compaction of all history, which the member answers after it has removed the old versions. */
    Traffic compaction() {
        return (connection, done) -> connection.call(KVGrpc.getCompactMethod(),
                CompactionRequest.newBuilder().setRevision(pods.lastRevision()).setPhysical(true)
                        .build(),
                done);
    }

    private void putAny(Connection connection, Connection.Listener done) {
        put(random.nextInt(pods.count()), connection, done);
    }

    private void put(int pod, Connection connection, Connection.Listener done) {
        PutRequest put = newPut(pod);
        connection.call(KVGrpc.getPutMethod(), put, checked(PutResponse.parser(), done,
                response -> pods.written(pod, put.getValue(), response.getHeader().getRevision())));
    }

    private PutRequest newPut(int pod) {
        return PutRequest.newBuilder().setKey(pods.key(pod))
                .setValue(values.next(random, valueBytes)).build();
    }

    private void write(TxnRequest.Builder txn, Map<Integer, PutRequest> puts, Connection connection,
            Connection.Listener done) {
        puts.values().forEach(put -> txn.addSuccess(RequestOp.newBuilder().setRequestPut(put)));
        connection.call(KVGrpc.getTxnMethod(), txn.build(),
                checked(TxnResponse.parser(), done, response -> {
                    if (!response.getSucceeded()) {
                        throw new IOException(
                                "a comparison with the last acknowledged revision failed");
                    }
                    puts.forEach((pod, put) -> pods.written(pod, put.getValue(),
                            response.getHeader().getRevision()));
                }));
    }

    private void read(RangeRequest.Builder range, int count, Connection connection,
            Connection.Listener done) {
        int first = random.nextInt(pods.count() - count + 1);
        if (count > 1) {
            range.setRangeEnd(PodKeys.of(first + count));
        }
        RangeRequest request = range.setKey(pods.key(first)).build();
        connection.call(KVGrpc.getRangeMethod(), request, checked(RangeResponse.parser(), done,
                response -> pods.check(request, first, count, response)));
    }

    private static <R> Connection.Listener checked(Parser<R> parser, Connection.Listener done,
            Check<R> check) {
        return new Connection.Listener() {
            private boolean isChecked;

            @Override
            public void message(ByteBuffer encoded) throws IOException {
                check.accept(parser.parseFrom(encoded));
                isChecked = true;
            }

            @Override
            public void ended(boolean isOk) {
                done.ended(isOk && isChecked);
            }
        };
    }

    /** Puts with many watchers of all pods. */
    private final class WatchedPuts implements Traffic {
        @Override
        public List<WatchCreateRequest> watches() {
            return Collections.nCopies(PlainTraffic.WATCHERS, WatchCreateRequest.newBuilder()
                    .setKey(PodKeys.PREFIX).setRangeEnd(PodKeys.END).build());
        }

        @Override
        public void send(Connection connection, Connection.Listener done) {
            putAny(connection, done);
        }
    }

    /** Compare-and-put with watchers. No two open updates have the same pod, so each comparison must succeed. */
    private final class Updates implements Traffic {
        private final BitSet open = new BitSet();

        @Override
        public List<WatchCreateRequest> watches() {
            return Collections.nCopies(API_SERVERS, WatchCreateRequest.newBuilder()
                    .setKey(PodKeys.PREFIX).setRangeEnd(PodKeys.END).setPrevKv(true).build());
        }

        @Override
        public void send(Connection connection, Connection.Listener done) {
            int free = open.nextClearBit(random.nextInt(pods.count()));
            // If all pods have open updates, two updates conflict and the run fails.
            int pod = free < pods.count() ? free : open.nextClearBit(0) % pods.count();
            open.set(pod);
            TxnRequest.Builder txn = TxnRequest.newBuilder()
                    .addCompare(Compare.newBuilder().setKey(pods.key(pod))
                            .setTarget(Compare.CompareTarget.MOD)
                            .setModRevision(pods.revision(pod)))
                    .addFailure(RequestOp.newBuilder()
                            .setRequestRange(RangeRequest.newBuilder().setKey(pods.key(pod))));
            write(txn, Map.of(pod, newPut(pod)), connection, isOk -> {
                open.clear(pod);
                done.ended(isOk);
            });
        }

        @Override
        public void checkEvents(ByteBuffer encoded) throws IOException {
            for (Event event : WatchResponse.parseFrom(encoded).getEventsList()) {
                KeyValue now = event.getKv();
                KeyValue before = event.getPrevKv();
                if (now.getValue().size() != valueBytes || before.getValue().size() != valueBytes
                        || before.getVersion() != now.getVersion() - 1) {
                    throw new IOException("the event of revision " + now.getModRevision()
                            + " lacks its value or the previous one");
                }
            }
        }
    }
}
