// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.migrate;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.AlarmRequest.AlarmAction;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.api.etcd.LeaseRevokeResponse;
import io.jangada.api.etcd.LeaseTimeToLiveRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.ResponseHeader;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.api.internal.Users;
import io.jangada.api.mvcc.Event;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.cli.print.CommandFailure;
import io.jangada.server.apply.internal.Fences;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * An unchanged etcd as the target. It must have a beginning of the source's history: it was the source before, or was restored from a
 * snapshot. It cannot be a standby, so {@link EtcdGuard} keeps writers out, and {@link Renewals} keeps its leases.
 */
final class EtcdTarget implements Target {

    private final Move move;
    private final Side side;
    private long skippedCompaction;

    EtcdTarget(Move move) {
        this.move = move;
        side = move.target();
    }

    @Override
    public void begin(Standing standing) {
        if (!standing.follows()) {
            EtcdGuard.mark(side, move.source());
        }
        if (!hasUsers()) {
            copyUsers();
        }
        if (standing.isFenced()) {
            if (!Renewals.revive(side)) {
                throw Calls.notYet("leases of the target have run out: restart its leader");
            }
            requireFollowing();
            Access.unfence(side, standing.fences());
        }
    }

    /* Call this between a look at the target and a write that depends on it: after a switch, what differs is the work of clients. */
    private void requireFollowing() {
        if (!move.isFollowing()) {
            throw Calls.notYet("the target no longer follows");
        }
    }

    /* The fence keeps clients from writing to old data, and keeps the leases for the next try. */
    @Override
    public void fill(String reason) {
        requireFollowing();
        side.alarm(AlarmAction.ACTIVATE, Fences.of(move.source().clusterId(), 0));
        throw CommandFailure.error(reason + ". " + Look.again(move).told()
                .spelledOut("The target stays closed. You can keep its data"
                        + " directory, restore a snapshot of the source into a new one, and run `follow`."));
    }

    @Override
    public int replay(List<Step> steps) {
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
                    "the target's keys do not fit the revisions from "
                            + steps.getFirst().revision().number() + " on"));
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
                + " bytes: raise etcd's --max-txn-ops, or --max-request-bytes of etcd and of this"
                + " command, and follow again");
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

    private List<TxnResponse> send(EtcdReplay replay) {
        List<TxnResponse> answers = new ArrayList<>();
        Calls.forEach(Collections.nCopies(replay.count(), replay.txn()),
                KVGrpc.newFutureStub(side.channel())::txn,
                answer -> answers.add(Calls.await(answer)));
        return answers;
    }

    private void requireRevision(Step step, ResponseHeader answer) {
        if (answer.getRevision() != step.revision().number()) {
            throw new Diverged(
                    "revision " + step.revision().number() + " became the target's revision "
                            + answer.getRevision()
                            + ", so a client has written to it, or it has ended a lease");
        }
    }

    /*
     * If a revision deletes a key and puts it again, a compaction at that revision makes etcd drop the put, and stop at the next read of
     * the key (etcd 3.7.1: keyIndex.doCompact).
     */
    @Override
    public boolean canCompact(long revision) {
        if (revision != skippedCompaction && mayPutADeletedKey(revision)) {
            skippedCompaction = revision;
            move.progress().say("etcd could lose a key by a compaction at revision " + revision
                    + ", so the target waits for the next one");
        }
        return revision != skippedCompaction;
    }

    private boolean mayPutADeletedKey(long revision) {
        try (Changes changes = Changes.watch(move.source(), revision - 1, move.tempDir())) {
            List<Changes.Revision> found = changes.after(revision - 1, 1,
                    Calls.deadline(Duration.ofMillis(side.client().requestTimeoutMillis())));
            return found.isEmpty() || found.getFirst().events().stream().map(Event::getKv)
                    .filter(one -> one.getVersion() == 1)
                    .map(one -> RangeRequest.newBuilder().setKey(one.getKey())
                            .setRevision(revision - 1).setCountOnly(true))
                    // This fails if another command has just compacted the target.
                    .flatMap(before -> Calls
                            .unless(Status.Code.OUT_OF_RANGE, () -> side.range(before)).stream())
                    .anyMatch(before -> before.getCount() > 0);
        } catch (NeedsSnapshot ignored) {
            return true; // The source has compacted again.
        }
    }

    @Override
    public void compact(long revision) {
        Calls.unless(Status.Code.OUT_OF_RANGE,
                () -> KVGrpc.newBlockingStub(side.channel())
                        .compact(CompactionRequest.newBuilder().setRevision(revision).build()));
    }

    @Override
    public void changeLeases(Map<Long, Long> granted, Set<Long> ended) {
        LeaseGrpc.LeaseFutureStub leases = LeaseGrpc.newFutureStub(side.channel());
        if ((!granted.isEmpty() || !ended.isEmpty()) && move.source().followed() != 0) {
            throw Calls.notYet("the clusters have switched");
        }
        List<Long> empty = new ArrayList<>();
        Calls.forEach(ended,
                id -> leases.leaseTimeToLive(
                        LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build()),
                answer -> Optional.of(Calls.await(answer))
                        .filter(lease -> lease.getKeysCount() == 0)
                        .ifPresent(lease -> empty.add(lease.getID())));
        Calls.forEach(empty, this::revoke,
                answer -> Calls.unless(Status.Code.NOT_FOUND, () -> Calls.await(answer)));
        Calls.forEach(Leases.grants(granted), leases::leaseGrant,
                answer -> Calls.unless(Status.Code.FAILED_PRECONDITION, () -> Calls.await(answer)));
    }

    private Future<LeaseRevokeResponse> revoke(long id) {
        return LeaseGrpc.newFutureStub(side.channel())
                .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
    }

    @Override
    public boolean hasUsers() {
        Users all = move.sourceUsers().all();
        return new EtcdUsers(side, presentUsers(),
                EtcdGuard.isMarked(side) ? EtcdGuard.withTwins(all) : EtcdGuard.withoutWrites(all))
                .areEqual();
    }

    @Override
    public void copyUsers() {
        Users present = presentUsers();
        Users wanted = EtcdGuard.withTwins(move.sourceUsers().all());
        requireFollowing();
        new EtcdUsers(side, present, wanted).change();
        move.targetUsers().remember(
                wanted.toBuilder().setRevision(move.targetUsers().stamp().getRevision()).build());
    }

    /* Each member of etcd 3.4 hashes a password with a salt of its own. The source has the hashes of one of them. */
    private Users presentUsers() {
        Users present = move.targetUsers().all();
        Users wanted = move.sourceUsers().all();
        if (!side.isEtcd34() || EtcdUsers.hasPasswords(present, wanted)) {
            return present;
        }
        List<Side> others = side.atOtherMembers();
        for (Side other : others) {
            try (Download snapshot = Download.of(other, move.tempDir(), move.progress())) {
                Users there = snapshot.content().users();
                if (EtcdUsers.hasPasswords(there, wanted)) {
                    move.targetUsers().remember(there);
                    return there;
                }
            }
        }
        if (others.size() + 1 < side.client().endpoints().size()) {
            throw Calls.notYet("all endpoints of etcd 3.4 must answer, to compare its passwords");
        }
        return present;
    }

    /* No key is older than revision 0, so these transactions go through the log and write nothing. */
    @Override
    public int trial(int valueBytes) {
        Event put = Event.newBuilder().setKv(KeyValue.newBuilder().setKey(Side.ZERO)
                .setValue(ByteString.copyFrom(new byte[valueBytes]))).build();
        EtcdReplay replay = EtcdReplay.of(Collections.nCopies(EtcdReplay.COUNT_MAX,
                Step.of(new Changes.Revision(0, List.of(put), valueBytes))));
        Calls.unless(Status.Code.DATA_LOSS, () -> send(replay)); // A fence refuses them only after the log.
        return replay.count();
    }
}
