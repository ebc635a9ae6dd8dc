// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.jangada.api.etcd.AlarmRequest.AlarmAction;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseTimeToLiveRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.internal.Users;
import io.jangada.api.mvcc.Event;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.server.internal.apply.Fences;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Changes;
import io.jangada.toolclient.reader.Download;
import io.jangada.toolclient.reader.NeedsSnapshot;
import io.jangada.toolclient.reader.Side;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * An unchanged etcd as the target. It must have a beginning of the source's history: it was the source before, or was restored from a
 * snapshot. It cannot be a standby, so {@link EtcdGuard} keeps writers out, and {@link Renewals} keeps its leases.
 */
final class EtcdTarget implements Target {

    private final Move move;
    private final Side side;
    private final EtcdWriter writer;
    private long skippedCompaction;

    EtcdTarget(Move move) {
        this.move = move;
        side = move.target();
        writer = new EtcdWriter(side);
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
                throw Calls.notYet(
                        "some leases on the target are past their TTL and cannot be renewed: restart"
                                + " the target's leader, which resets the TTLs");
            }
            requireFollowing();
            Access.unfence(side, standing.fences());
        }
    }

    /* Call this between a look at the target and a write that depends on it: after a switch, what differs is the work of clients. */
    private void requireFollowing() {
        if (!move.isFollowing()) {
            throw Calls.notYet("the target is no longer replicating the source");
        }
    }

    /* The fence keeps clients from writing to old data, and keeps the leases for the next try. */
    @Override
    public void fill(String reason) {
        requireFollowing();
        side.alarm(AlarmAction.ACTIVATE, Fences.of(move.source().clusterId(), 0));
        throw CommandFailure.error(reason + ". " + Look.again(move).told()
                .spelledOut(
                        "Writes on the target stay blocked. To start over, keep the target's data directory, restore a"
                                + " snapshot of the source into a new directory, and run `follow`."));
    }

    @Override
    public int replay(List<Step> steps) {
        return writer.replay(steps);
    }

    /*
     * If a revision deletes a key and puts it again, a compaction at that revision makes etcd drop the put, and stop at the next read of
     * the key (etcd 3.7.1: keyIndex.doCompact).
     */
    @Override
    public boolean canCompact(long revision) {
        if (revision != skippedCompaction && mayPutADeletedKey(revision)) {
            skippedCompaction = revision;
            move.progress().say("skipping the compaction at revision " + revision
                    + " on the target. This avoids an etcd bug, which loses a key that is deleted and recreated at"
                    + " exactly the compacted revision. The target waits for the next compaction instead");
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
        } catch (NeedsSnapshot _) {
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
            throw Calls.notYet(
                    "the clusters have switched, so leases are no longer copied to the target");
        }
        List<Long> empty = new ArrayList<>();
        Calls.forEach(ended,
                id -> leases.leaseTimeToLive(
                        LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build()),
                answer -> Optional.of(Calls.await(answer))
                        .filter(lease -> lease.getKeysCount() == 0)
                        .ifPresent(lease -> empty.add(lease.getID())));
        Calls.forEach(empty, writer::revoke,
                answer -> Calls.unless(Status.Code.NOT_FOUND, () -> Calls.await(answer)));
        Calls.forEach(Leases.grants(granted), leases::leaseGrant,
                answer -> Calls.unless(Status.Code.FAILED_PRECONDITION, () -> Calls.await(answer)));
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
            throw Calls.notYet(
                    "cannot compare the password hashes until all endpoints of the etcd 3.4 target respond");
        }
        return present;
    }

    /* No key is older than revision 0, so these transactions go through the log and write nothing. */
    @Override
    public int trial(int valueBytes) {
        Event put = Event.newBuilder().setKv(KeyValue.newBuilder().setKey(Side.ZERO)
                .setValue(ByteString.copyFrom(new byte[valueBytes]))).build();
        EtcdReplay replay = EtcdReplay.of(Collections.nCopies(EtcdReplay.COUNT_MAX,
                Step.of(new Changes.Revision(0, List.of(put), valueBytes, 0))));
        Calls.unless(Status.Code.DATA_LOSS, () -> writer.send(replay)); // A fence refuses them only after the log.
        return replay.count();
    }
}
