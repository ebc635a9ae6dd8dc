// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.retention;

import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.chain.Lineage;
import io.jangada.backup.chain.Lineage.Link;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides which files the writer of one chain may delete (docs/spec/Chains.tla). For one thread.
 *
 * <ul>
 * <li>The writer applies its period to its own history: its chain, and the chains that a shared run links to it.
 * <li>Any other chain may be production's, and the writer a clone's. That chain expires only by the periods that are stored with it and with
 * the chains that follow it. It keeps its last state, unless it {@linkplain ChainFacts#isReplacedBy was replaced}.
 * <li>A moment is old only if both clocks say so: the wall clock, and the time for which the backup has recorded since.
 * <li>Files go only if an intact snapshot takes their place.
 * </ul>
 */
public final class Expiry {
    /** As a cut: the whole chain has expired. */
    public static final long ALL = Long.MAX_VALUE;

    private final Inventory inventory;
    private final ChainFacts own;
    private final long keepMillis;
    private final long nowMillis;
    private final Lineage lineage;
    private final Map<Long, Link> links;

    /** Tells whether a snapshot is intact. Each call may cost a download. */
    public interface SnapshotCheck {
        boolean isIntact(BackupHeader snapshot) throws IOException;
    }

    /** {@code keepMillis} is the writer's period, or 0 if it must delete nothing. */
    public Expiry(Inventory inventory, ChainFacts own, long keepMillis, long nowMillis) {
        this.inventory = inventory;
        this.own = own;
        this.keepMillis = keepMillis;
        this.nowMillis = nowMillis;
        lineage = inventory.lineage();
        links = lineage.before(own.end());
    }

    /** For each chain with expired files: the number before which all files may go, or {@link #ALL}. */
    public Map<Long, Long> cuts(SnapshotCheck check) throws IOException {
        Map<Long, Long> cuts = new TreeMap<>();
        for (ChainFacts chain : inventory.chains()) {
            long periodMillis = periodMillis(chain);
            // Only the record of a later chain can show that a whole chain has expired, and is not lost.
            if (chain.number() < own.number() && isOld(chain.end(), periodMillis)
                    && newestIntact(replacements(chain), check).isPresent()) {
                cuts.put(chain.number(), ALL);
            } else {
                // The oldest kept moment needs the last snapshot before it. The last segment stays, because it has the record.
                newestIntact(chain.snapshots().stream()
                        .filter(one -> one.getNumber() > chain.firstNumber()
                                && isOld(one, periodMillis))
                        .toList(), check)
                        .ifPresent(base -> cuts.put(chain.number(),
                                Math.min(base.getNumber(), chain.end().getNumber())));
            }
        }
        return cuts;
    }

    /* The snapshots that can take the place of the chain's last state, the oldest first. */
    private List<BackupHeader> replacements(ChainFacts chain) {
        return inventory.chains().stream()
                .filter(later -> chain.isReplacedBy(later.number() == own.number()
                        ? links.getOrDefault(chain.number(), Link.NONE)
                        : lineage.link(chain.number(), later.end())))
                .flatMap(later -> later.snapshots().stream())
                .filter(snapshot -> snapshot.getRevision() >= chain.end().getRevision()).toList();
    }

    /** The period that the writer applies to {@code chain} now; 0 if it must leave that chain alone. */
    public long periodMillis(ChainFacts chain) {
        if (keepMillis == 0 || chain.number() == own.number()
                || links.get(chain.number()) == Link.RUN) {
            return keepMillis;
        }
        // An unreadable chain may follow this one, and have a longer period.
        if (chain.mayHaveWriter(nowMillis) || inventory.unreadable().keySet().stream()
                .anyMatch(number -> number > chain.number())) {
            return 0;
        }
        long followersMillis = inventory.chains().stream()
                .filter(later -> lineage.link(chain.number(), later.end()) != Link.NONE)
                .mapToLong(
                        later -> later.number() == own.number() ? keepMillis : later.keepMillis())
                .max().orElse(0);
        return chain.hasPeriod() || followersMillis > 0
                ? Math.max(chain.keepMillis(), followersMillis)
                : 0;
    }

    /* Each new chain continues the highest recorded time in DEST, so the times of different chains are comparable. */
    private boolean isOld(BackupHeader moment, long periodMillis) {
        return periodMillis > 0
                && own.end().getRecordedMillis() - moment.getRecordedMillis() > periodMillis
                && nowMillis - moment.getTimeMillis() > periodMillis;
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
