// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.workload;

import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.simulation.internal.seed.Chance;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Sends nested transactions, and predicts pair by pair whether they write a key twice. The writes are in a branch that never runs. */
record NestedWrites(Script root) {
    private record Write(Span span, boolean isPut) {}

    /** An operation, with the writes of all its branches. */
    private record Node(RequestOp op, List<Write> writes, boolean hasDuplicate) {}

    void start(Runnable done) {
        Node txn = txn(List.of(), branch(1));
        root.expecting(EtcdError.DUPLICATE_KEY)
                .call(KVGrpc.getTxnMethod(), txn.op.getRequestTxn(), reply -> {
                    if (txn.hasDuplicate ? reply.isOk() : reply.is(EtcdError.DUPLICATE_KEY)) {
                        throw root.stage().broken("a transaction puts a key once",
                                reply.status() + " for " + txn.op);
                    }
                }).start(done);
    }

    private List<Node> branch(int depth) {
        return Stream.generate(() -> node(depth)).limit(root.chance().between(1, 2 + depth))
                .toList();
    }

    private Node node(int depth) {
        Chance chance = root.chance();
        if (depth > 0 && chance.once(2)) {
            return txn(branch(depth - 1), branch(depth - 1));
        }
        boolean isPut = chance.once(2);
        Span span = isPut ? Span.oneKey(chance) : Span.random(chance);
        RequestOp put = RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(span.key())).build();
        return new Node(isPut ? put : span.deletion(), List.of(new Write(span, isPut)), false);
    }

    private static Node txn(List<Node> success, List<Node> failure) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        success.forEach(node -> txn.addSuccess(node.op));
        failure.forEach(node -> txn.addFailure(node.op));
        List<Write> writes = Stream.concat(success.stream(), failure.stream())
                .flatMap(node -> node.writes.stream()).toList();
        return new Node(RequestOp.newBuilder().setRequestTxn(txn).build(), writes,
                hasDuplicate(success) || hasDuplicate(failure));
    }

    private static boolean hasDuplicate(List<Node> branch) {
        return IntStream.range(0, branch.size()).anyMatch(i -> branch.get(i).hasDuplicate
                || branch.stream().limit(i).anyMatch(earlier -> collide(earlier, branch.get(i))));
    }

    /* As in etcd, a nested transaction may delete what an earlier one puts. */
    private static boolean collide(Node earlier, Node later) {
        boolean areNested = earlier.op.hasRequestTxn() && later.op.hasRequestTxn();
        return putsInto(later, earlier) || (!areNested && putsInto(earlier, later));
    }

    private static boolean putsInto(Node one, Node other) {
        return one.writes.stream().filter(Write::isPut).anyMatch(put -> other.writes.stream()
                .anyMatch(write -> write.span.contains(put.span.first())));
    }
}
