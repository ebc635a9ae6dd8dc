// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import com.google.common.collect.Sets;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.AlarmRequest.AlarmAction;
import io.jangada.api.internal.StandbyChange;
import io.jangada.api.internal.StandbyRecord;
import io.jangada.server.internal.apply.Fences;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.LeaseReader;
import io.jangada.toolclient.reader.Side;
import java.util.List;

/**
 * The steps that open and close the clusters for writes. Each may be repeated, and none deletes a key.
 *
 * <p>One entry in the log of a Jangada cluster, the arbiter, decides a switch. If the target is Jangada, that entry opens it. Otherwise it
 * makes the source a standby. The entry counts only if it names the arbiter's latest attempt. Each attempt has its own fence at the source.
 * So after a {@linkplain #claim claim}, no earlier attempt can succeed any more, and its fence may go.
 *
 * <p>If the response to the deciding entry is lost, another claim shows whether it has counted. After the decision, an etcd target gets
 * its roles back, and its leases are renewed.
 */
record Access(Move move) {
    /** Begins an attempt to switch, ends all earlier ones, and removes their fences. Returns its number. */
    long claim() {
        List<AlarmMember> fences = Standing.of(move.source()).fences().stream()
                .filter(fence -> Fences.leadsTo(move.target().clusterId(), fence)).toList();
        StandbyRecord record = arbiter().change(StandbyChange.newBuilder().setClaim(true))
                .getRecord();
        if (record.getSource() != (move.target().isJangada() ? move.source().clusterId() : 0)) {
            throw Calls.notYet(
                    "another \"migrate switch\" process has just switched the clusters, so this command"
                            + " must check the state of both clusters again");
        }
        unfence(move.source(), fences);
        return record.getAttempt();
    }

    /** Decides the switch. If this fails, the outcome is unknown until a {@linkplain #claim claim}. */
    void decide(long attempt) {
        arbiter().change(move.target().isJangada()
                ? StandbyChange.newBuilder().setSource(move.source().clusterId()).setOpen(attempt)
                : StandbyChange.newBuilder().setSource(move.target().clusterId())
                        .setClose(attempt));
    }

    private Side arbiter() {
        return move.target().isJangada() ? move.target() : move.source();
    }

    /** Gives up a switch that is not decided. */
    void openSource(Look look) {
        if (look.target().follows() || (look.source().isFenced() && !look.target().isJangada())) {
            claim();
        } else if (look.source().isFenced()) { // The target was emptied, so the source may have been closed for long.
            open(move.source(), look.source());
        }
    }

    /** Closes the source, and opens the target. An etcd source keeps its fence. A Jangada source becomes a standby, which needs none. */
    void finish(Look look) {
        requireFilled(look.target());
        Side source = move.source();
        List<AlarmMember> fences = look.source().fences();
        long attempt = look.source().record().getAttempt();
        if (fences.isEmpty()) {
            fences = List.of(Fences.of(look.target().id(), attempt));
            source.alarm(AlarmAction.ACTIVATE, fences.getFirst());
        }
        if (source.isJangada() && !look.source().follows()) {
            source.change(
                    StandbyChange.newBuilder().setSource(look.target().id()).setClose(attempt));
        }
        if (look.state() == State.DECIDED && !look.target().isJangada()
                && !look.target().follows()) {
            EtcdGuard.restoreWrites(move.target(), move.sourceUsers().all());
        }
        open(move.target(), look.target());
        if (look.state() == State.DECIDED && !look.target().isJangada()) {
            reportEndedLeases();
        }
        if (source.isJangada()) {
            unfence(source, fences);
        }
    }

    /* The source keeps the leases that it had at the decision. etcd lets them expire if the command stalls or is killed after that. */
    private void reportEndedLeases() {
        Sets.difference(LeaseReader.ids(move.source()), LeaseReader.ids(move.target())).stream()
                .sorted().forEach(id -> move.progress().say("warning: lease " + GoText.lease(id)
                        + " has ended on the target during the switch, and its keys are deleted. Unless a client has just"
                        + " revoked it, it has expired, and its holder has lost any lock"));
    }

    /** Undoes all that a move has done to {@code side}, without asking the other cluster. Each lease gets its full time. */
    void open(Side side, Standing standing) {
        requireFilled(standing);
        if (!side.isJangada() && standing.isFenced() && !Renewals.revive(side)) {
            move.progress().say("some leases on the " + side.name()
                    + " could not be renewed in time, and will now expire");
        }
        unfence(side, standing.fences());
        if (!side.isJangada()) {
            EtcdGuard.lift(side);
            Renewals.renewAll(side);
        } else if (standing.follows()) {
            side.change(StandbyChange.newBuilder().setSource(standing.record().getSource())
                    .setOpen(standing.record().getAttempt()));
        }
        if (side.isJangada() && EtcdGuard.isMarked(side)) { // Its data came from an etcd that followed.
            EtcdGuard.lift(side);
        }
    }

    /** Fences an etcd that follows and has leases. Without renewals it would revoke them, and so make revisions that the source lacks. */
    void preserveLeases() {
        Side etcd = move.target();
        etcd.connect();
        Standing standing = Standing.of(etcd);
        if (etcd.isJangada() || !standing.follows() || standing.isFenced()
                || LeaseReader.ids(etcd).isEmpty()) {
            return;
        }
        AlarmMember fence = Fences.of(standing.record().getSource(), 0);
        etcd.alarm(AlarmAction.ACTIVATE, fence);
        // A switch reads the fences after its decision. So only one that is decided by now can miss this fence.
        if (!EtcdGuard.isMarked(etcd) || isSourceAStandby()) {
            unfence(etcd, List.of(fence));
        } else {
            move.progress().say(
                    "deliberately raised a CORRUPT alarm on the target to block writes. The alarm ensures that"
                            + " the target's leases do not expire before you run this command again");
        }
    }

    private boolean isSourceAStandby() {
        try {
            move.source().connect();
            return move.source().followed() != 0;
        } catch (StatusRuntimeException _) {
            return false; // A silent source decides no switch.
        }
    }

    private static void requireFilled(Standing standing) {
        if (standing.isFilling()) {
            throw CommandFailure.error(
                    "cannot enable writes on the target, which has received only part of the source's"
                            + " snapshot. If the source is still available, keep using it. If the source is lost,"
                            + " you need a backup");
        }
    }

    static void unfence(Side side, List<AlarmMember> fences) {
        fences.forEach(fence -> side.alarm(AlarmAction.DEACTIVATE, fence));
    }
}
