// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.api.etcd.LeaseRevokeResponse;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.ResponseHeader;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.api.mvcc.Event;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Changes;
import io.jangada.toolclient.reader.NeedsSnapshot;
import io.jangada.toolclient.reader.Side;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Writes revisions to an etcd. If etcd refuses a request for its limits, this tries a narrower one, and then a smaller one. */
record EtcdWriter(Side side) {
    /** See {@link Target#replay}. */
    int replay(List<Step> steps) {
        Step first = steps.getFirst();
        if (first.writes().getRevokedLease() != 0) {
            requireRevision(first,
                    Calls.await(revoke(first.writes().getRevokedLease())).getHeader());
            return 1;
        }
        return withinLimits(() -> replay(EtcdReplay.of(steps), steps))
                .or(() -> withinLimits(() -> replay(EtcdReplay.narrow(first), steps)))
                .orElseGet(() -> replayInFewestBytes(first.revision()));
    }

    private int replay(EtcdReplay replay, List<Step> steps) {
        for (TxnResponse answer : send(replay)) {
            int index = EtcdReplay.applied(answer).orElseThrow(() -> Calls.failure(Status.ABORTED,
                    "cannot replay the source's changes from revision "
                            + steps.getFirst().revision().number()
                            + ", because the keys on the target are not what this command expected. Check whether"
                            + " a different client writes to the target"));
            requireRevision(steps.get(index), answer.getHeader());
        }
        return replay.count();
    }

    /* The client's request may have had no room left for a comparison. */
    private int replayInFewestBytes(Changes.Revision revision) {
        Step step = Step.ofLarge(revision, side);
        if (step.writes().getRevokedLease() != 0) {
            return replay(List.of(step));
        }
        Set<ByteString> kept = revision.events().stream().map(Event::getKv)
                .filter(one -> one.getVersion() > 1).map(KeyValue::getKey)
                .collect(Collectors.toSet());
        List<RequestOp> ops = EtcdOps.of(step.writes().getOpsList().stream()
                .map(op -> kept.contains(op.getRequestPut().getKey())
                        ? withoutUnchangedParts(op)
                        : op)
                .toList());
        for (int width : List.of(Integer.MAX_VALUE, EtcdOps.WIDE, EtcdOps.NARROW)) {
            Optional<ResponseHeader> answer = withinLimits(() -> write(EtcdOps.nested(ops, width)));
            if (answer.isPresent()) {
                requireRevision(step, answer.get());
                return 1;
            }
        }
        throw new NeedsSnapshot("etcd refuses revision " + revision.number() + ", which needs "
                + ops.size() + " operations and "
                + EtcdOps.txn(ops).getSerializedSize()
                + " bytes: raise etcd's --max-txn-ops, or raise --max-request-bytes for both etcd and this"
                + " command. Then run \"migrate follow\" again");
    }

    private RequestOp withoutUnchangedParts(RequestOp op) {
        PutRequest.Builder put = op.getRequestPut().toBuilder();
        for (KeyValue old : side.range(RangeRequest.newBuilder().setKey(put.getKey()))
                .getKvsList()) {
            if (!old.getValue().isEmpty() && old.getValue().equals(put.getValue())) {
                put.clearValue().setIgnoreValue(true);
            }
            if (old.getLease() != 0 && old.getLease() == put.getLease()) {
                put.clearLease().setIgnoreLease(true);
            }
        }
        return RequestOp.newBuilder().setRequestPut(put).build();
    }

    private ResponseHeader write(List<RequestOp> ops) {
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(side.channel());
        return ops.size() == 1 && ops.getFirst().hasRequestPut()
                ? kv.put(ops.getFirst().getRequestPut()).getHeader()
                : kv.txn(EtcdOps.txn(ops)).getHeader();
    }

    /* Empty if etcd refuses the request before its log. It does not tell its limits. */
    private static <A> Optional<A> withinLimits(Supplier<A> call) {
        try {
            return Optional.of(call.get());
        } catch (StatusRuntimeException refused) {
            if (!Calls.isTooLarge(refused) && !String.valueOf(refused.getStatus().getDescription())
                    .endsWith("in txn request")) {
                throw refused;
            }
            return Optional.empty();
        }
    }

    List<TxnResponse> send(EtcdReplay replay) {
        List<TxnResponse> answers = new ArrayList<>();
        Calls.forEach(Collections.nCopies(replay.count(), replay.txn()),
                KVGrpc.newFutureStub(side.channel())::txn,
                answer -> answers.add(Calls.await(answer)));
        return answers;
    }

    private void requireRevision(Step step, ResponseHeader answer) {
        if (answer.getRevision() != step.revision().number()) {
            throw new Diverged(
                    "the source's revision " + step.revision().number()
                            + " became the target's revision "
                            + answer.getRevision()
                            + ", so a client has written to the target, or a lease has expired there");
        }
    }

    Future<LeaseRevokeResponse> revoke(long id) {
        return LeaseGrpc.newFutureStub(side.channel())
                .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
    }
}
