// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.migrate;

import io.grpc.Status;
import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.AlarmRequest.AlarmAction;
import io.jangada.api.internal.StandbyChange;
import io.jangada.api.internal.StandbyRecord;
import io.jangada.cli.client.EtcdClient;
import io.jangada.cli.print.CommandFailure;
import io.jangada.cli.print.GoText;
import io.jangada.server.apply.internal.Fences;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;

/**
 * The two clusters, and how far the move between them has come.
 *
 * <p>One entry in the log of a Jangada cluster, the arbiter, decides a switch. If the target is Jangada, that entry opens it. Otherwise
 * it makes the source a standby. The entry counts only if it names the arbiter's latest attempt. Each attempt has its own fence at the
 * source. So after a {@linkplain #claim claim}, no earlier attempt can succeed any more, and its fence may go.
 */
record Move(Side source, Side target, UserReader sourceUsers, UserReader targetUsers, Path tempDir,
        Progress progress) {

    static final String UNGUARDED = "an etcd without users cannot refuse other writers: make sure that no client uses the target,"
            + " and follow with --dest-unguarded";

    static Move of(EtcdClient from, EtcdClient to, Path tempDir, Progress progress) {
        Side source = new Side("source", from, System::nanoTime);
        Side target = new Side("target", to, System::nanoTime);
        return new Move(source, target,
                new UserReader(source, () -> Download.of(source, tempDir, progress)),
                new UserReader(target, () -> Download.of(target, tempDir, progress)), tempDir,
                progress);
    }

    /** Refuses two connected clusters that cannot make a move. */
    void checkPrograms() {
        for (Side side : List.of(source, target)) {
            if (!side.status().getVersion().matches("3\\.(4\\.([89]|\\d\\d)|[567]\\.).*")) {
                throw CommandFailure.error("the " + side.name() + " has version "
                        + side.status().getVersion() + ", not 3.4.8 to 3.7");
            }
        }
        if (source.clusterId() == target.clusterId()) {
            throw CommandFailure.error("source and target have the same cluster ID "
                    + GoText.id(source.clusterId())
                    + ": check the endpoints, or give the target another --initial-cluster-token");
        }
        if (!target.isJangada() && target.metrics().orElse("").contains("\njangada_")) {
            throw CommandFailure
                    .error("a member of the target runs an earlier release of Jangada: upgrade it");
        }
        if (!arbiter().isJangada()) {
            throw CommandFailure
                    .error("neither the source nor the target runs this release of Jangada");
        }
    }

    /** Refuses a source that is a copy itself, and a target that cannot have a beginning of its history. */
    void checkHistories(Target writer) {
        if (source.followed() != 0) {
            throw CommandFailure
                    .error("the source is a standby of cluster " + GoText.id(source.followed()));
        }
        long revision = target.revision();
        if (revision > source.revision()) {
            throw diverged("it is at revision " + revision + ", and the source only at "
                    + source.revision());
        }
        writer.check();
    }

    /** Whether any client could write to the target while it follows. */
    boolean isUnguarded() {
        return !target.isJangada() && !sourceUsers.stamp().getEnabled();
    }

    /** Connects to both clusters. */
    void connect() {
        source.connect();
        target.connect();
        checkPrograms();
    }

    Target newTarget() {
        return target.isJangada() ? new JangadaTarget(this) : new EtcdTarget(this);
    }

    /** Compacts the target like the source, once its {@code revision} allows that. */
    void copyCompaction(Target writer, long revision) {
        long compacted = source.compactRevision();
        if (compacted <= revision && compacted > target.compactRevision()) {
            writer.compact(compacted);
        }
    }

    private Side arbiter() {
        return target.isJangada() ? target : source;
    }

    /** Whether a switch from the source to the target has been decided. */
    boolean isSwitched() {
        if (!target.isJangada()) {
            return source.followed() == target.clusterId();
        }
        StandbyRecord record = target.standby().getRecord();
        // The source of a switch loses its fence only after it has become a standby. A new target has had no attempt.
        return record.getSource() == 0 && record.getAttempt() > 0
                && (!source.fencesTo(target).isEmpty() || source.followed() == target.clusterId());
    }

    /** Begins an attempt to switch, and ends all earlier ones. Returns its number; empty if one of them has succeeded. */
    OptionalLong claim() {
        if (isSwitched()) {
            return OptionalLong.empty();
        }
        if (target.isJangada() && target.followed() != source.clusterId()) {
            throw CommandFailure.error(
                    "the target is no standby of this source: run jangada migrate follow first");
        }
        StandbyRecord record = arbiter().change(StandbyChange.newBuilder().setClaim(true))
                .getRecord();
        if (record.getSource() != (target.isJangada() ? source.clusterId() : 0)) {
            throw Calls.failure(Status.ABORTED,
                    "the " + arbiter().name() + " takes part in another switch");
        }
        source.fencesTo(target).stream()
                .filter(fence -> Fences.attempt(fence) < record.getAttempt())
                .forEach(fence -> source.alarm(AlarmAction.DEACTIVATE, fence));
        return OptionalLong.of(record.getAttempt());
    }

    /** Decides the switch. If this fails, only a {@linkplain #claim claim} tells the outcome. */
    void decide(long attempt) {
        arbiter().change(target.isJangada()
                ? StandbyChange.newBuilder().setSource(source.clusterId()).setOpen(attempt)
                : StandbyChange.newBuilder().setSource(target.clusterId()).setClose(attempt));
    }

    /** After the decision: makes a Jangada source a standby of the target, which needs no fence. etcd keeps its fence. */
    void retireSource(List<AlarmMember> fences) {
        if (source.isJangada()) {
            StandbyRecord record = source.standby().getRecord();
            if (record.getSource() == 0) {
                source.change(StandbyChange.newBuilder().setSource(target.clusterId())
                        .setClose(record.getAttempt()));
            }
            fences.forEach(fence -> source.alarm(AlarmAction.DEACTIVATE, fence));
        }
    }

    /** The error for a target that does not have the source's history. */
    CommandFailure diverged(String evidence) {
        return CommandFailure
                .error("the target differs from the source: " + evidence + ". Begin again with "
                        + (target.isJangada()
                                ? "an empty target"
                                : "a target that is restored from a snapshot of the source"));
    }
}
