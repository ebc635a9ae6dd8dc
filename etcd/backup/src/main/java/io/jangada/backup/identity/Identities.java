// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.identity;

import com.google.common.hash.Hashing;
import io.jangada.api.etcd.Member;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupSource;
import io.jangada.api.internal.StandbyState;
import io.jangada.server.internal.cluster.Origin;
import io.jangada.toolclient.reader.MemberList;
import io.jangada.toolclient.reader.Side;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reads the identity of a running cluster, and compares it with a chain's. No call reads values or adds a log entry, so each round can
 * afford them. Stateless.
 *
 * <p>An equal identity proves nothing: a copy of the disks at the same addresses has it too. So does a restored etcd, once its term and its
 * log have caught up. Puts alone cannot make it catch up, but lease grants can.
 */
public final class Identities {
    private static final int STATUS_TRIES_MAX = 10;

    private Identities() {}

    /** The identity of {@code side} now. */
    public static BackupSource read(Side side) {
        // The order of these three calls puts the revision between the two indexes.
        long indexMin = side.freshStatus().getRaftAppliedIndex();
        long revision = side.revision();
        StatusResponse after = statusFrom(revision, side);
        BackupSource.Builder source = BackupSource.newBuilder().setRevision(revision)
                .setIndexMin(indexMin).setIndexMax(after.getRaftIndex())
                .setTerm(after.getRaftTerm());
        MemberList.of(side).members().forEach(member -> source.addMembers(hash(member)));
        // Once all members have answered, a further endpoint is not this cluster's. A copy may start there.
        (side.answeringEndpoints().size() < source.getMembersCount()
                ? side.client().endpoints()
                : side.answeringEndpoints())
                .forEach(endpoint -> source.addEndpoints(hash(endpoint)));
        if (side.isJangada()) {
            Optional.of(side.standby()).filter(StandbyState::hasOrigin).map(StandbyState::getOrigin)
                    .ifPresent(source::setOrigin);
        }
        return source.build();
    }

    /** Why {@code side} is not the source of {@code header}, even after a restart. An empty result does not prove equal content. */
    public static Optional<Doubt> doubt(BackupHeader header, Side side) {
        if (side.clusterId() != header.getCluster()) {
            return Optional.of(Doubt.OTHER_CLUSTER);
        }
        if (side.revision() < header.getRevision()) {
            return Optional.of(Doubt.BEHIND); // Even during a run: a VM can return to a snapshot of its memory.
        }
        if (side.hasRunSince(header.getRunsList())) {
            return Optional.empty();
        }
        return header.hasSource()
                ? doubt(header.getSource(), read(side))
                : Optional.of(Doubt.NO_IDENTITY);
    }

    /* The endpoints come last, because a command other than "backup run" may use other ones. */
    static Optional<Doubt> doubt(BackupSource then, BackupSource now) {
        if (!Set.copyOf(then.getMembersList()).equals(Set.copyOf(now.getMembersList()))) {
            return Optional.of(Doubt.OTHER_MEMBERS);
        }
        // Release 0.5.0 has an origin, but does not tell it. The log then decides, as it does for etcd.
        boolean hasOrigins = then.hasOrigin() && now.hasOrigin();
        if (hasOrigins && !Origin.agree(then.getOrigin(), now.getOrigin())) {
            return Optional.of(Doubt.OTHER_ORIGIN);
        }
        // etcd needs a log entry for each revision, so writes never make up for the entries that a restore has dropped.
        long entriesMin = hasOrigins ? 0 : Math.max(0, now.getRevision() - then.getRevision());
        if (now.getTerm() < then.getTerm() || now.getIndexMax() < then.getIndexMin() + entriesMin) {
            return Optional.of(Doubt.OTHER_LOG);
        }
        return Collections.disjoint(then.getEndpointsList(), now.getEndpointsList())
                ? Optional.of(Doubt.OTHER_ENDPOINTS)
                : Optional.empty();
    }

    /** Whether the term or the index of {@code side} is below that in {@code header}. Behind a proxy, the member may only lag. */
    public static boolean hasFallenSince(BackupHeader header, Side side) {
        StatusResponse now = statusFrom(side.revision(), side);
        return now.getRaftTerm() < header.getSource().getTerm()
                || now.getRaftIndex() < header.getSource().getIndexMin();
    }

    /* A proxy may ask a member that lags, and another one the next time. */
    private static StatusResponse statusFrom(long revision, Side side) {
        StatusResponse status = side.freshStatus();
        for (int tries = 1; tries < STATUS_TRIES_MAX
                && status.getHeader().getRevision() < revision; tries++) {
            status = side.freshStatus();
        }
        return status;
    }

    private static long hash(Member member) {
        return hash(member.getID() + " " + new TreeSet<>(member.getPeerURLsList()) + " "
                + new TreeSet<>(member.getClientURLsList()));
    }

    private static long hash(String text) {
        return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).asLong();
    }
}
