// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.identity;

import com.google.common.hash.Hashing;
import io.jangada.api.etcd.Member;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupSource;
import io.jangada.api.internal.StandbyState;
import io.jangada.toolclient.reader.MemberList;
import io.jangada.toolclient.reader.Side;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Reads the identity of a running cluster. No call reads values or adds a log entry, so each round can afford them. Stateless. */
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
        side.client().endpoints().forEach(endpoint -> source.addEndpoints(hash(endpoint)));
        if (side.isJangada()) {
            Optional.of(side.standby()).filter(StandbyState::hasOrigin).map(StandbyState::getOrigin)
                    .ifPresent(source::setOrigin);
        }
        return source.build();
    }

    /** The identity of {@code side} now, as a header to compare with those of a chain. */
    public static BackupHeader present(Side side) {
        BackupSource source = read(side);
        // A proxy shows the run of any one member. So another run proves no election, and the content must decide.
        Set<Long> runs = MemberList.of(side).isOfProxy() ? Set.of() : side.runs();
        return BackupHeader.newBuilder().setCluster(side.clusterId())
                .setRevision(source.getRevision()).addAllRuns(runs).setSource(source).build();
    }

    /** Why {@code side} may not be the source of {@code header}. An empty result does not prove equal content. */
    public static Optional<Doubt> doubt(BackupHeader header, Side side) {
        return doubt(header, side, List.of());
    }

    /** Like {@link #doubt(BackupHeader, Side)}, for a command that may reach the cluster at other endpoints than the backup does. */
    public static Optional<Doubt> doubtAtAnyEndpoint(BackupHeader header, Side side) {
        return doubt(header, side, header.getSource().getEndpointsList());
    }

    private static Optional<Doubt> doubt(BackupHeader header, Side side, List<Long> moreEndpoints) {
        if (side.clusterId() != header.getCluster()) {
            return Optional.of(Doubt.OTHER_CLUSTER);
        }
        if (side.revision() < header.getRevision()) {
            return Optional.of(Doubt.BEHIND); // Even during a run: a VM can return to a snapshot of its memory.
        }
        if (side.hasRunSince(header.getRunsList())) {
            return Optional.empty();
        }
        BackupHeader.Builder present = present(side).toBuilder();
        present.getSourceBuilder().addAllEndpoints(moreEndpoints);
        return IdentityRule.doubt(header, present.build());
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
