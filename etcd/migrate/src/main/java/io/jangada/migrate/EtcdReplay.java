// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.Compare.CompareResult;
import io.jangada.api.etcd.Compare.CompareTarget;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.api.mvcc.Event;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.toolclient.reader.Changes;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A transaction that applies the first of some revisions that an etcd still lacks.
 *
 * <p>etcd makes one revision for each request, and reorders requests that arrive together. To wait for each answer would cost a
 * round through its log for each revision. So the command sends this transaction {@code count} times at once, and their order does not matter.
 */
record EtcdReplay(TxnRequest txn, int count) {
    /** The work of etcd grows with the square of this count; twice as many were no faster. */
    static final int COUNT_MAX = 8;
    /** Each copy takes room in etcd's log, which is also in its memory. A larger revision goes alone. */
    private static final int BYTES_MAX = 8 << 10;
    /** The comparisons by which a step is found missing. */
    private static final int COMPARE_COUNT = 2;

    /** The transaction for as many of the first {@code steps} as fit. */
    static EtcdReplay of(List<Step> steps) {
        int count = count(steps);
        TxnRequest txn = ifMissing(steps.get(count - 1), EtcdOps.WIDE).build();
        for (Step step : steps.subList(0, count - 1).reversed()) {
            txn = ifMissing(step, EtcdOps.WIDE)
                    .addFailure(RequestOp.newBuilder().setRequestTxn(txn)).build();
        }
        return new EtcdReplay(txn, count);
    }

    /** The transaction for one step, in case etcd allows too few operations for that of {@link #of}. */
    static EtcdReplay narrow(Step step) {
        return new EtcdReplay(ifMissing(step, EtcdOps.NARROW).build(), 1);
    }

    /* If a later step deleted the key that a step creates, that step would look missing again. */
    private static int count(List<Step> steps) {
        Set<ByteString> created = new HashSet<>();
        long bytes = 0;
        int path = 0;
        int count = 0;
        for (Step step : steps.subList(0, Math.min(steps.size(), COUNT_MAX))) {
            List<Event> events = step.revision().events();
            if (events.getFirst().getKv().getVersion() == 1) {
                created.add(events.getFirst().getKv().getKey());
            }
            bytes += step.revision().bytes();
            path += Math.max(COMPARE_COUNT, events.size());
            if (bytes > BYTES_MAX || path >= EtcdOps.PATH_MAX
                    || events.stream().anyMatch(event -> !Changes.isPut(event)
                            && created.contains(event.getKv().getKey()))) {
                break;
            }
            count++;
        }
        return Math.max(1, count);
    }

    /* A step is missing if its first key is still as it was before. */
    private static TxnRequest.Builder ifMissing(Step step, int width) {
        KeyValue first = step.revision().events().getFirst().getKv();
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addCompareBuilder().setKey(first.getKey()).setTarget(CompareTarget.MOD)
                .setResult(CompareResult.LESS).setModRevision(first.getModRevision());
        txn.addCompareBuilder().setKey(first.getKey()).setTarget(CompareTarget.VERSION)
                .setResult(first.getVersion() == 1 ? CompareResult.EQUAL : CompareResult.GREATER)
                .setVersion(0);
        return txn.addAllSuccess(EtcdOps.nested(EtcdOps.of(step.writes().getOpsList()), width));
    }

    /** The index of the step that one copy has applied; empty if it found none missing. */
    static Optional<Integer> applied(TxnResponse answer) {
        return answer.getSucceeded()
                ? Optional.of(0)
                : answer.getResponsesList().stream().findFirst()
                        .flatMap(rest -> applied(rest.getResponseTxn())).map(index -> index + 1);
    }
}
