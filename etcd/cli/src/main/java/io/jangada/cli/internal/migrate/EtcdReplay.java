// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.migrate;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.jangada.api.etcd.Compare.CompareResult;
import io.jangada.api.etcd.Compare.CompareTarget;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.api.mvcc.Event;
import io.jangada.api.mvcc.KeyValue;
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
    /** etcd allows 128 operations on each path through nested transactions. */
    private static final int NESTED_OPS_MAX = 64;

    /** The transaction for as many of the first {@code steps} as fit. */
    static EtcdReplay of(List<Step> steps) {
        int count = count(steps);
        TxnRequest txn = ifMissing(steps.get(count - 1)).build();
        for (Step step : steps.subList(0, count - 1).reversed()) {
            txn = ifMissing(step).addFailure(RequestOp.newBuilder().setRequestTxn(txn)).build();
        }
        return new EtcdReplay(txn, count);
    }

    /* If a later step deleted the key that a step creates, that step would look missing again. */
    private static int count(List<Step> steps) {
        Set<ByteString> created = new HashSet<>();
        long bytes = 0;
        int count = 0;
        for (Step step : steps.subList(0, Math.min(steps.size(), COUNT_MAX))) {
            List<Event> events = step.revision().events();
            if (events.getFirst().getKv().getVersion() == 1) {
                created.add(events.getFirst().getKv().getKey());
            }
            bytes += step.revision().bytes();
            if (bytes > BYTES_MAX || events.size() > NESTED_OPS_MAX
                    || events.stream().anyMatch(event -> !Step.isPut(event)
                            && created.contains(event.getKv().getKey()))) {
                break;
            }
            count++;
        }
        return Math.max(1, count);
    }

    /* A step is missing if its first key is still as it was before. */
    private static TxnRequest.Builder ifMissing(Step step) {
        KeyValue first = step.revision().events().getFirst().getKv();
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addCompareBuilder().setKey(first.getKey()).setTarget(CompareTarget.MOD)
                .setResult(CompareResult.LESS).setModRevision(first.getModRevision());
        txn.addCompareBuilder().setKey(first.getKey()).setTarget(CompareTarget.VERSION)
                .setResult(first.getVersion() == 1 ? CompareResult.EQUAL : CompareResult.GREATER)
                .setVersion(0);
        List<RequestOp> ops = step.writes().getOpsList();
        if (ops.size() <= NESTED_OPS_MAX) {
            return txn.addAllSuccess(ops);
        }
        Lists.partition(ops, NESTED_OPS_MAX).forEach(
                part -> txn.addSuccessBuilder().getRequestTxnBuilder().addAllSuccess(part));
        return txn;
    }

    /** The index of the step that one copy has applied; empty if it found none missing. */
    static Optional<Integer> applied(TxnResponse answer) {
        return answer.getSucceeded()
                ? Optional.of(0)
                : answer.getResponsesList().stream().findFirst()
                        .flatMap(rest -> applied(rest.getResponseTxn())).map(index -> index + 1);
    }
}
