// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import static io.jangada.benchmarks.features.Checks.require;
import static io.jangada.benchmarks.features.Checks.requireEqual;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.DeleteRangeResponse;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.benchmarks.servers.Calls;
import io.jangada.benchmarks.servers.PodKeys;
import io.jangada.benchmarks.servers.Values;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * Numbered keys with one prefix, and what the cluster must return for them. The keys have the order of their numbers. Thread-safe, if
 * only one thread writes each key.
 */
final class Keys {
    static final int SMALL_VALUE_BYTES = 256;
    /** Below etcd's default limits of 128 operations and 1.5 MiB. */
    private static final int TXN_PUTS_MAX = 100;

    private final Site site;
    private final ByteString prefix;
    private final Map<Integer, KeyValue> latest = new ConcurrentHashMap<>();

    Keys(Site site, String prefix) {
        this.site = site;
        this.prefix = ByteString.copyFromUtf8(prefix);
    }

    /** Writes the first {@code count} keys in random order. Returns the new versions in the order of their events. */
    List<KeyValue> write(int count, int valueBytes) throws IOException, InterruptedException {
        return write(count, valueBytes, TXN_PUTS_MAX);
    }

    List<KeyValue> write(int count, int valueBytes, int putsPerTxn)
            throws IOException, InterruptedException {
        List<Integer> order = new ArrayList<>(IntStream.range(0, count).boxed().toList());
        Collections.shuffle(order, site.newRandom());
        site.repeat(Math.ceilDiv(count, putsPerTxn), turn -> write(turn, TxnRequest.newBuilder(),
                order.subList(turn.number() * putsPerTxn,
                        Math.min(count, (turn.number() + 1) * putsPerTxn)),
                valueBytes, 0));
        return order.stream().map(this::get)
                .sorted(Comparator.comparingLong(KeyValue::getModRevision)).toList();
    }

    /** Adds a put of each of the keys {@code numbers} to {@code txn}, and sends it. Its comparisons must hold. */
    void write(Work.Turn turn, TxnRequest.Builder txn, List<Integer> numbers, int valueBytes,
            long lease) throws IOException, InterruptedException {
        for (int number : numbers) {
            txn.addSuccessBuilder().getRequestPutBuilder().setKey(key(number))
                    .setValue(Values.RANDOM.next(turn.random(), valueBytes)).setLease(lease);
        }
        TxnResponse response = turn.calls().call(KVGrpc.getTxnMethod(), txn.build());
        require(response.getSucceeded(), "a comparison has failed");
        requireEqual("the number of responses", numbers.size(), response.getResponsesCount());
        for (int i = 0; i < numbers.size(); i++) {
            record(numbers.get(i), txn.getSuccess(i).getRequestPut().getValue(), lease,
                    response.getHeader().getRevision());
        }
    }

    /** Puts one key, and returns its new version. */
    KeyValue put(Work.Turn turn, int number, int valueBytes)
            throws IOException, InterruptedException {
        ByteString value = Values.RANDOM.next(turn.random(), valueBytes);
        return record(number, value, 0, put(turn.calls(), key(number), value));
    }

    /** Puts any key, and returns the revision. */
    static long put(Calls calls, ByteString key, ByteString value)
            throws IOException, InterruptedException {
        return calls
                .call(KVGrpc.getPutMethod(),
                        PutRequest.newBuilder().setKey(key).setValue(value).build())
                .getHeader().getRevision();
    }

    /** Records an acknowledged put, and returns the key's new version. */
    KeyValue record(int number, ByteString value, long lease, long revision) throws IOException {
        KeyValue old = latest.getOrDefault(number, KeyValue.getDefaultInstance());
        require(revision > old.getModRevision(), "a put has made no new revision");
        KeyValue version = KeyValue.newBuilder().setKey(key(number)).setValue(value).setLease(lease)
                .setModRevision(revision)
                .setCreateRevision(old.getVersion() == 0 ? revision : old.getCreateRevision())
                .setVersion(old.getVersion() + 1).build();
        latest.put(number, version);
        return version;
    }

    /** Deletes all keys but the first {@code count}. */
    void keepFirst(int count) throws IOException, InterruptedException {
        if (count < count()) {
            delete(site.calls(0), count, count() - count, DeleteRangeRequest.newBuilder());
        }
    }

    /** Deletes a range with the options of {@code request}. */
    void delete(Calls calls, int first, int count, DeleteRangeRequest.Builder request)
            throws IOException, InterruptedException {
        DeleteRangeResponse response = calls.call(KVGrpc.getDeleteRangeMethod(),
                request.setKey(key(first)).setRangeEnd(key(first + count)).build());
        requireEqual("the number of deleted keys", (long) count, response.getDeleted());
        requireEqual("the deleted keys", request.getPrevKv() ? get(first, count) : List.of(),
                response.getPrevKvsList());
        IntStream.range(first, first + count).forEach(latest::remove);
    }

    /** Reads a range with the options of {@code request}, and checks the response. */
    void read(Calls calls, int first, int count, RangeRequest.Builder request)
            throws IOException, InterruptedException {
        RangeRequest range = range(first, count).mergeFrom(request.build()).build();
        RangeOracle.check(range, get(first, count), calls.call(KVGrpc.getRangeMethod(), range));
    }

    void read(Calls calls, int first, int count) throws IOException, InterruptedException {
        read(calls, first, count, RangeRequest.newBuilder());
    }

    /** A request for a single key has no range end, as with real clients. */
    RangeRequest.Builder range(int first, int count) {
        return RangeRequest.newBuilder().setKey(key(first))
                .setRangeEnd(count == 1 ? ByteString.EMPTY : key(first + count));
    }

    WatchRequest watch(int first, int count, long startRevision) {
        RangeRequest.Builder range = range(first, count);
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(range.getKey())
                        .setRangeEnd(range.getRangeEnd()).setStartRevision(startRevision))
                .build();
    }

    /** The first key of a random range of {@code count} existing keys. */
    int anyFirst(Work.Turn turn, int count) {
        return turn.random().nextInt(count() - count + 1);
    }

    KeyValue get(int number) {
        return Objects.requireNonNull(latest.get(number));
    }

    List<KeyValue> get(int first, int count) {
        return IntStream.range(first, first + count).mapToObj(this::get).toList();
    }

    int count() {
        return latest.size();
    }

    ByteString key(int number) {
        return ByteString.copyFrom(prefix.concat(PodKeys.of(number)).toByteArray());
    }

    /** The {@code count} numbers from {@code first} on. */
    static List<Integer> numbers(int first, int count) {
        return IntStream.range(first, first + count).boxed().toList();
    }

    /** The end of the range of all keys that begin with {@code prefix}, whose last byte must be ASCII. */
    static ByteString end(ByteString prefix) {
        byte[] end = prefix.toByteArray();
        end[end.length - 1]++;
        return ByteString.copyFrom(end);
    }
}
