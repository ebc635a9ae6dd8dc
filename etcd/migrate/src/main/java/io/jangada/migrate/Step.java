// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseTimeToLiveRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.internal.Writes;
import io.jangada.api.mvcc.Event;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.toolclient.reader.Changes;
import io.jangada.toolclient.reader.Changes.Revision;
import io.jangada.toolclient.reader.NeedsSnapshot;
import io.jangada.toolclient.reader.Side;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * A revision of the source, with the writes that cause the same events at the target. Most events become one write each. But a deletion
 * of a range, or the end of a lease, can have more events than a request holds. The target's keys then show which ranges or which lease it was.
 */
record Step(Revision revision, Writes writes) {
    /** Beyond so many operations, a standby gets a snapshot. For etcd there is no other way, so only the size of a request limits them. */
    static final int OPS_MAX = 4_000;

    private static final int SINGLE_DELETIONS_MAX = 1_000;
    private static final int SINGLE_DELETIONS_BYTES_MAX = 64 << 10;
    private static final Comparator<ByteString> ORDER = ByteString
            .unsignedLexicographicalComparator();

    /** Whether {@code revision} needs {@link #ofLarge}. */
    static boolean isLarge(Revision revision) {
        return revision.events().size() > SINGLE_DELETIONS_MAX
                || revision.events().stream().filter(event -> !Changes.isPut(event))
                        .mapToLong(Event::getSerializedSize).sum() > SINGLE_DELETIONS_BYTES_MAX;
    }

    static Step of(Revision revision) {
        return new Step(revision, Writes.newBuilder()
                .addAllOps(revision.events().stream().map(Step::op).toList()).build());
    }

    /** @param target must be at the revision before */
    static Step ofLarge(Revision revision, Side target) {
        List<Event> events = revision.events();
        NavigableSet<ByteString> puts = new TreeSet<>(ORDER);
        events.stream().filter(Changes::isPut).map(Step::key).forEach(puts::add);
        Predicate<List<Event>> isRange = run -> isRange(run, puts, target);
        if (isRange.test(events)) {
            return new Step(revision, Writes.newBuilder().addOps(deletion(events)).build());
        }
        long lease = puts.isEmpty() ? leaseOfExactly(events, target) : 0;
        Writes.Builder writes = Writes.newBuilder().setRevokedLease(lease);
        for (int next = 0; lease == 0 && next < events.size();) {
            if (writes.getOpsCount() == OPS_MAX && target.isJangada()) {
                throw new NeedsSnapshot("revision " + revision.number() + " needs more than "
                        + OPS_MAX + " operations, too many to replay in one request");
            }
            List<Event> run = longestRun(events.subList(next, events.size()), isRange);
            writes.addOps(run.size() == 1 ? op(run.getFirst()) : deletion(run));
            next += run.size();
        }
        return new Step(revision, writes.build());
    }

    /* The longest beginning of the events that is one range, or else the first event. The stride doubles, and then halves. */
    private static List<Event> longestRun(List<Event> events, Predicate<List<Event>> isRange) {
        int count = 1;
        boolean grows = true;
        for (int stride = 1; stride > 0; stride = grows ? 2 * stride : stride / 2) {
            if (count + stride <= events.size()
                    && isRange.test(events.subList(0, count + stride))) {
                count += stride;
            } else {
                grows = false;
            }
        }
        return events.subList(0, count);
    }

    /* Whether the events delete ascending keys, with no other key between them. */
    private static boolean isRange(List<Event> run, NavigableSet<ByteString> puts, Side target) {
        return run.stream().noneMatch(Changes::isPut)
                && IntStream.range(1, run.size())
                        .allMatch(i -> ORDER.compare(key(run.get(i - 1)), key(run.get(i))) < 0)
                && puts.subSet(key(run.getFirst()), end(run)).isEmpty()
                && target
                        .range(RangeRequest.newBuilder().setKey(key(run.getFirst()))
                                .setRangeEnd(end(run)).setCountOnly(true))
                        .getCount() == run.size();
    }

    /* The lease whose end causes these deletions, in this order; 0 if there is none. */
    private static long leaseOfExactly(List<Event> deletions, Side target) {
        long lease = target.range(RangeRequest.newBuilder().setKey(key(deletions.getFirst())))
                .getKvsList().stream()
                .mapToLong(KeyValue::getLease).findFirst().orElse(0);
        List<ByteString> keys = LeaseGrpc.newBlockingStub(target.channel())
                .leaseTimeToLive(
                        LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build())
                .getKeysList();
        return keys.stream().sorted(ORDER).toList()
                .equals(deletions.stream().map(Step::key).toList()) ? lease : 0;
    }

    private static RequestOp op(Event event) {
        KeyValue after = event.getKv();
        return Changes.isPut(event)
                ? RequestOp.newBuilder().setRequestPut(
                        PutRequest.newBuilder().setKey(after.getKey()).setValue(after.getValue())
                                .setLease(after.getLease()))
                        .build()
                : RequestOp.newBuilder().setRequestDeleteRange(
                        DeleteRangeRequest.newBuilder().setKey(after.getKey())).build();
    }

    private static RequestOp deletion(List<Event> run) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key(run.getFirst()))
                        .setRangeEnd(end(run)))
                .build();
    }

    private static ByteString key(Event event) {
        return event.getKv().getKey();
    }

    private static ByteString end(List<Event> run) {
        return key(run.getLast()).concat(Side.ZERO);
    }
}
