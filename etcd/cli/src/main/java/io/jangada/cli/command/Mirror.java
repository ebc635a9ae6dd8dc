// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import com.google.protobuf.ByteString;
import io.grpc.StatusException;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.api.mvcc.Event;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.cli.answer.KeyRange;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.output.CommandFailure;
import java.util.ArrayList;
import java.util.List;

/** Copies a range of keys to another cluster, and keeps the copy up to date. Used by one thread. */
final class Mirror {
    private static final long PAGE_KEYS = 1_000;
    private static final long PROGRESS_NANOS = 30_000_000_000L;

    private final EtcdClient from;
    private final EtcdClient to;
    private final KeyRange keys;
    private final ByteString prefix;
    private final ByteString prefixThere;
    private final int operationsMax;
    private long copied;
    private long printedNanos = System.nanoTime();

    /**
     * A mirror of {@code keys}, which begin with {@code prefix}. In the other cluster they begin with {@code prefixThere}.
     *
     * @param operationsMax how many changes one transaction may have
     */
    Mirror(EtcdClient from, EtcdClient to, KeyRange keys, ByteString prefix,
            ByteString prefixThere, int operationsMax) {
        this.from = from;
        this.to = to;
        this.keys = keys;
        this.prefix = prefix;
        this.prefixThere = prefixThere;
        this.operationsMax = operationsMax;
    }

    /**
     * Copies changes from {@code revision} on, and does not return. If {@code revision} is 0, it first copies all keys.
     *
     * @throws CommandFailure if the server cancels the watch
     */
    void run(long revision) throws StatusException, InterruptedException {
        long next = revision > 0 ? revision : copyAll() + 1;
        var stream = new WatchStream(from);
        stream.create(WatchCreateRequest.newBuilder().setKey(keys.key()).setRangeEnd(keys.end())
                .setStartRevision(next).setWatchId(1).build(), List.of());
        while (true) {
            WatchResponse response = stream.next().response();
            if (response.getCanceled()) {
                throw CommandFailure.error(WatchOutput.reason(response));
            }
            apply(response.getEventsList());
        }
    }

    /** Copies all keys. Returns the revision at which it read them. */
    private long copyAll() {
        long revision = 0;
        ByteString key = keys.key();
        while (true) {
            RangeResponse page = from.kv().range(RangeRequest.newBuilder().setKey(key)
                    .setRangeEnd(keys.end()).setRevision(revision).setLimit(PAGE_KEYS).build());
            revision = revision == 0 ? page.getHeader().getRevision() : revision;
            for (KeyValue pair : page.getKvsList()) {
                to.kv().put(put(pair));
                count(1);
            }
            if (!page.getMore()) {
                return revision;
            }
            key = page.getKvsList().getLast().getKey().concat(ByteString.copyFrom(new byte[1]));
        }
    }

    /* One transaction carries all changes of a revision, unless there are more than operationsMax. */
    private void apply(List<Event> events) {
        var operations = new ArrayList<RequestOp>();
        long revision = 0;
        for (Event event : events) {
            if (event.getKv().getModRevision() != revision
                    || operations.size() == operationsMax) {
                commit(operations);
            }
            revision = event.getKv().getModRevision();
            operations.add(operation(event));
        }
        commit(operations);
    }

    private void commit(List<RequestOp> operations) {
        if (!operations.isEmpty()) {
            to.kv().txn(TxnRequest.newBuilder().addAllSuccess(operations).build());
            count(operations.size());
            operations.clear();
        }
    }

    private RequestOp operation(Event event) {
        return switch (event.getType()) {
            case PUT -> RequestOp.newBuilder().setRequestPut(put(event.getKv())).build();
            case DELETE -> RequestOp.newBuilder().setRequestDeleteRange(
                    DeleteRangeRequest.newBuilder().setKey(there(event.getKv().getKey())))
                    .build();
            case UNRECOGNIZED ->
                throw new IllegalStateException(
                        "cannot continue mirroring: the source cluster sent an unsupported"
                                + " watch event, which is neither a put nor a delete");
        };
    }

    private PutRequest put(KeyValue pair) {
        return PutRequest.newBuilder().setKey(there(pair.getKey())).setValue(pair.getValue())
                .build();
    }

    private ByteString there(ByteString key) {
        return prefixThere.concat(key.substring(prefix.size()));
    }

    /** Counts copied keys, and prints the total every 30 s. */
    private void count(int more) {
        copied += more;
        if (System.nanoTime() - printedNanos > PROGRESS_NANOS) {
            printedNanos = System.nanoTime();
            System.out.println(copied);
        }
    }
}
