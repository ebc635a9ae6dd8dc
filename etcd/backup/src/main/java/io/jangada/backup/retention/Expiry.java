// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.retention;

import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupRetention;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides which files the writer of one chain may delete. For one thread.
 *
 * <ul>
 * <li>The writer prunes its own chain, and the chains that it succeeds by the {@link Lineage}.
 * <li>A restored source may be a drill's copy. So without proof of the same source, an earlier chain keeps at least its own period.
 * <li>The writer itself may back up a copy. So an earlier chain with {@linkplain Lineage#rivals rivals} keeps their periods too.
 * <li>A chain keeps at least the period of each other live writer, unless that writer's chain is older.
 * <li>A moment is old only if both clocks say so: the wall clock, and the time for which the backup has recorded since.
 * <li>Files go only if an intact snapshot takes their place.
 * </ul>
 */
public final class Expiry {
    /** As a cut: the whole chain has expired. */
    public static final long ALL = Long.MAX_VALUE;
    /** A chain that has been silent for less than this time, and less than its period, may still have a writer. */
    private static final long SILENCE_MILLIS_MIN = Duration.ofHours(1).toMillis();

    private final Inventory inventory;
    private final ChainFacts own;
    private final long nowMillis;
    private final Lineage lineage;

    /** Tells whether a snapshot is intact. Each call may cost a download. */
    public interface SnapshotCheck {
        boolean isIntact(BackupHeader snapshot) throws IOException;
    }

    public Expiry(Inventory inventory, ChainFacts own, long nowMillis) {
        this.inventory = inventory;
        this.own = own;
        this.nowMillis = nowMillis;
        lineage = new Lineage(inventory, own.end().getCluster());
    }

    /** For each chain with expired files: the number before which all files may go, or {@link #ALL}. */
    public Map<Long, Long> cuts(long keepMillis, SnapshotCheck check) throws IOException {
        Map<Long, Long> cuts = new TreeMap<>();
        for (Map.Entry<Long, Long> period : periodsMillis(keepMillis).entrySet()) {
            ChainFacts chain = inventory.chain(period.getKey()).orElseThrow();
            if (isOld(chain.end(), period.getValue()) && !hasKeptPredecessor(chain, cuts)
                    && newestIntact(own.snapshots(), check).isPresent()) {
                cuts.put(chain.number(), ALL);
            } else {
                // The oldest kept moment needs the last snapshot before it. The last segment stays, because it has the record.
                newestIntact(chain.snapshots().stream().filter(one -> isOld(one, period.getValue()))
                        .toList(), check)
                        .ifPresent(base -> cuts.put(chain.number(),
                                Math.min(base.getNumber(), chain.end().getNumber())));
            }
        }
        return cuts;
    }

    /* Without its successor, that chain could pass to a drill's copy. */
    private boolean hasKeptPredecessor(ChainFacts chain, Map<Long, Long> cuts) {
        return inventory.ofCluster(own.end().getCluster()).stream().map(ChainFacts::number)
                .filter(number -> number < chain.number() && cuts.getOrDefault(number, 0L) != ALL)
                .flatMap(number -> lineage.successor(number).stream())
                .anyMatch(next -> next.number() == chain.number());
    }

    /** The retention period of each chain that the writer may prune now. */
    public Map<Long, Long> periodsMillis(long keepMillis) {
        Map<Long, Long> periods = new TreeMap<>(
                Map.of(own.number(), Math.max(keepMillis, livePeriodMillis(own))));
        for (ChainFacts chain : inventory.ofCluster(own.end().getCluster()).reversed()) {
            lineage.successor(chain.number()).ifPresent(next -> {
                Long nextMillis = periods.get(next.number());
                if (nextMillis == null) {
                    return;
                }
                long leastMillis = Math.max(nextMillis, livePeriodMillis(chain));
                List<ChainFacts> rivals = lineage.rivals(chain);
                if (rivals.isEmpty() && Lineage.hasSameSource(chain, next)) {
                    periods.put(chain.number(), leastMillis);
                } else if (hasEnded(chain)) {
                    periods.put(chain.number(), rivals.stream().mapToLong(ChainFacts::keepMillis)
                            .reduce(Math.max(leastMillis, chain.keepMillis()), Math::max));
                }
            });
        }
        return periods;
    }

    /* The longest period of the other live writers of this chain or a later one. A clone can continue production's chain, or succeed it. */
    private long livePeriodMillis(ChainFacts chain) {
        return inventory.ofCluster(own.end().getCluster()).stream()
                .filter(other -> other.number() >= chain.number() && other.number() != own.number()
                        && other.mayHaveWriter(nowMillis) && !lineage.isReplaced(other))
                .mapToLong(ChainFacts::keepMillis).max().orElse(0);
    }

    /* An unreadable chain may be the true successor. An unknown period may be longer than the default. */
    private boolean hasEnded(ChainFacts chain) {
        return inventory.unreadable().keySet().stream().noneMatch(number -> number > chain.number())
                && isOld(chain.end(),
                        chain.hasPeriod()
                                ? Math.min(chain.keepMillis(), SILENCE_MILLIS_MIN)
                                : chain.keepMillis());
    }

    private boolean isOld(BackupHeader moment, long periodMillis) {
        return recordedMillisSince(moment) > periodMillis
                && nowMillis - moment.getTimeMillis() > periodMillis;
    }

    /* Chains that ran side by side have different counts, so this adds up the time within each successor. */
    private long recordedMillisSince(BackupHeader moment) {
        ChainFacts chain = inventory.chain(moment.getChain()).orElseThrow();
        long millis = chain.end().getRecordedMillis() - moment.getRecordedMillis();
        while (chain.number() < own.number()) {
            ChainFacts next = lineage.successor(chain.number()).orElseThrow();
            BackupRetention record = next.end().getRetention();
            millis += next.end().getRecordedMillis() - (record.hasAncestry()
                    ? record.getAncestry().getRecordedMillis()
                    : chain.end().getRecordedMillis());
            chain = next;
        }
        return millis;
    }

    private static Optional<BackupHeader> newestIntact(List<BackupHeader> snapshots,
            SnapshotCheck check) throws IOException {
        for (BackupHeader snapshot : snapshots.reversed()) {
            if (check.isIntact(snapshot)) {
                return Optional.of(snapshot);
            }
        }
        return Optional.empty();
    }
}
