// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.retention;

import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupStart;
import io.jangada.api.internal.BackupWriter;
import io.jangada.backup.chain.Lineage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The facts about one chain that retention needs. Immutable.
 *
 * @param end the last intact segment; it has the number 0 if the chain is about to begin
 * @param firstNumber the lowest number of any listed file
 * @param snapshots those with a readable manifest, the oldest first
 * @param complete the numbers of the snapshots that are listed with a manifest and all later segments, even if they are unreadable
 */
public record ChainFacts(BackupHeader end, long firstNumber, List<BackupHeader> snapshots,
        Set<Long> complete) {

    /** The retention period if neither a flag nor the destination gives one. */
    public static final long DEFAULT_KEEP_MILLIS = Duration.ofDays(7).toMillis();
    /** Release 0.5.0 does not record its {@code --max-lag}. This is its default. */
    private static final long UNKNOWN_LAG_MILLIS = 10_000;

    public ChainFacts {
        snapshots = List.copyOf(snapshots);
        complete = Set.copyOf(complete);
    }

    /** The facts of a chain without snapshots. */
    public static ChainFacts of(BackupHeader end) {
        return new ChainFacts(end, end.getNumber(), List.of(), Set.of());
    }

    public long number() {
        return end.getChain();
    }

    long endMillis() {
        return end.getTimeMillis();
    }

    /** The promises of the command that has written the last segment. Release 0.5.0 writes in each round, and needs no heartbeat. */
    public BackupWriter writer() {
        return end.getWriter().getNumber() == end.getNumber()
                ? end.getWriter()
                : BackupWriter.newBuilder().setLagMillis(UNKNOWN_LAG_MILLIS).build();
    }

    /** Whether that command has neither stopped nor missed its heartbeat. */
    public boolean mayHaveWriter(long nowMillis) {
        return !writer().getHasStopped() && nowMillis
                - endMillis() < writer().getHeartbeatMillis() + writer().getLagMillis();
    }

    /**
     * Whether this chain needs no last state beside a later chain with this {@code link}. A restart links only a chain whose writer has
     * stopped, or has begun the next chain itself. Only in the first case can the later chain be from a clone of the machine.
     */
    public boolean isReplacedBy(Lineage.Link link) {
        return link == Lineage.Link.RUN
                || (link == Lineage.Link.RESTART && !writer().getHasStopped());
    }

    /** Whether the chain's last writer has recorded its retention period. */
    public boolean hasPeriod() {
        return hasCurrentRecord() && end.getRetention().getKeepMillis() > 0;
    }

    /** The recorded period. Without one, this is the default or an outdated record, whichever is longer. */
    public long keepMillis() {
        return Math.max(end.getRetention().getKeepMillis(), hasPeriod() ? 0 : DEFAULT_KEEP_MILLIS);
    }

    /** Where the history should begin; empty if release 0.5.0 wrote last, because it deletes without a record. */
    public List<BackupStart> starts() {
        return hasCurrentRecord() ? end.getRetention().getStartsList() : List.of();
    }

    private boolean hasCurrentRecord() {
        return end.getRetention().getSegment() == end.getNumber();
    }

    /** The oldest readable snapshot from which no segment is missing. */
    Optional<BackupHeader> firstComplete() {
        return snapshots.stream().filter(one -> complete.contains(one.getNumber())).findFirst();
    }
}
