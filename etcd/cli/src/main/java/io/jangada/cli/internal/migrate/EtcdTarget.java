// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.migrate;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.AlarmRequest.AlarmAction;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.api.etcd.LeaseRevokeResponse;
import io.jangada.api.etcd.LeaseTimeToLiveRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.ResponseHeader;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.api.internal.Users;
import io.jangada.api.mvcc.Event;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.cli.print.CommandFailure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;

/**
 * An unchanged etcd as the target. It must have a beginning of the source's history: it was the source before, or was restored from a
 * snapshot. It cannot be a standby, so its roles lose their right to write, and {@link Renewals} keeps its leases.
 */
final class EtcdTarget implements Target {
    private static final int SAMPLE_KEYS = 100;

    private final Move move;
    private final Side side;

    EtcdTarget(Move move) {
        this.move = move;
        side = move.target();
    }

    /* Hashes need equal compactions, but nothing may change a cluster that the operator has named by mistake. */
    @Override
    public void check() {
        long revision = side.revision();
        if (revision < move.source().compactRevision()) {
            fill(Calls.text(Changes.compacted("source", revision)));
        }
        RangeRequest.Builder sample = RangeRequest.newBuilder().setKey(Side.ZERO)
                .setRangeEnd(Side.ZERO).setKeysOnly(true)
                .setLimit(SAMPLE_KEYS).setRevision(revision);
        if (!keys(side.range(sample)).equals(keys(move.source().range(sample)))) {
            throw move.diverged("it has other keys at revision " + revision);
        }
    }

    /* Only some versions name the lease of a key if they leave out its value. */
    private static RangeResponse keys(RangeResponse answer) {
        RangeResponse.Builder keys = answer.toBuilder().clearHeader();
        keys.getKvsBuilderList().forEach(KeyValue.Builder::clearLease);
        return keys.build();
    }

    @Override
    public void begin() {
        List<AlarmMember> fences = side.fencesTo(move.source());
        if (!hasUsers()) {
            copyUsers();
        }
        if (!fences.isEmpty()) {
            Renewals.revive(side);
            requireUndecided();
            fences.forEach(fence -> side.alarm(AlarmAction.DEACTIVATE, fence));
        }
    }

    /* Call this between a look at the target and a write that depends on it: after a switch, what differs is the work of clients. */
    private void requireUndecided() {
        if (move.isSwitched()) {
            throw Calls.notYet("the clusters have switched");
        }
    }

    @Override
    public void fill(String reason) {
        throw CommandFailure.error(reason
                + ": restore the target from a new snapshot of the source, and follow again");
    }

    @Override
    public int replay(List<Step> steps) {
        long lease = steps.getFirst().writes().getRevokedLease();
        if (lease != 0) {
            requireRevision(steps.getFirst(), Calls.await(revoke(lease)).getHeader());
            return 1;
        }
        EtcdReplay replay = EtcdReplay.of(steps);
        for (TxnResponse answer : send(replay)) {
            int index = EtcdReplay.applied(answer).orElseThrow(() -> Calls.failure(Status.ABORTED,
                    "the target's keys do not fit the revisions from "
                            + steps.getFirst().revision().number() + " on"));
            requireRevision(steps.get(index), answer.getHeader());
        }
        return replay.count();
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
            throw move.diverged("revision " + step.revision().number() + " became its revision "
                    + answer.getRevision()
                    + ", so a client has written to it, or it has ended a lease");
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
        if (!granted.isEmpty() || !ended.isEmpty()) {
            requireUndecided();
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
        return new EtcdUsers(side, presentUsers(),
                EtcdUsers.readOnly(move.sourceUsers().all())).areEqual();
    }

    @Override
    public void copyUsers() {
        Users present = presentUsers();
        Users wanted = EtcdUsers.readOnly(move.sourceUsers().all());
        requireUndecided();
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
        if (others.size() + 1 < side.endpointCount()) {
            throw Calls.notYet("all endpoints of etcd 3.4 must answer, to compare its passwords");
        }
        return present;
    }

    @Override
    public void admitWriters() {
        EtcdUsers.grantWrites(side, move.sourceUsers().all());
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
