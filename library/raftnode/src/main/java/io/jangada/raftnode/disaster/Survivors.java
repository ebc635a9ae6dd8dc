// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.disaster;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.HistoryId;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The logs of the members that a recovery in place can choose from. Immutable.
 *
 * <p>These signs of a second history prevent a plan:
 * <ul>
 * <li>Two survivors have different history IDs, or the log that looks most up to date lacks the ID that another has committed.
 * <li>One survivor has committed entries beyond the end of the log that looks most up to date.
 * <li>The most up-to-date log exists only on members that suspect data loss, while another survivor has entries and suspects no loss. This
 *     can be a false alarm: a member on an older copy of its directory may still have more data than the others.
 * <li>A survivor with entries seems to run on the wrong directory, so the planning host rejects it.
 * </ul>
 */
final class Survivors {
    /**
     * @param commit the highest index that the member knows to be committed
     * @param history empty if the member runs release 0.7.0
     * @param unusedEnd see {@link OwnSurvivor#unusedEnd}
     */
    record Log(EntryId end, long commit, boolean hasLoss, Optional<HistoryId> history,
            EntryId unusedEnd) {
        @Override
        public String toString() {
            return "ends at " + end + ", with commit index " + commit
                    + history.filter(HistoryId::isCommitted).map(id -> " in history " + id)
                            .orElse("")
                    + (hasLoss ? " (this member reports the problem lost-data)" : "");
        }
    }

    private final Map<Long, Log> logs;

    Survivors(Map<Long, Log> peers, long member, Log own) {
        logs = new TreeMap<>(peers);
        logs.put(member, own);
    }

    /** Among equal logs the lowest ID wins. So survivors that reach each other get one plan, even if the operator asks them all. */
    Map.Entry<Long, Log> best() {
        return Collections.max(logs.entrySet(),
                Map.Entry.<Long, Log>comparingByValue(Comparator.comparing(Log::end))
                        .thenComparing(Map.Entry.comparingByKey(Comparator.reverseOrder())));
    }

    /** The logs of the members without a loss. */
    Map<Long, Log> intact() {
        Map<Long, Log> intact = new TreeMap<>(logs);
        intact.values().removeIf(Log::hasLoss);
        return intact;
    }

    /**
     * Whether the order of the logs may mean nothing, because wrong directories have written some of them. That is certain if the best log
     * lacks a committed entry. It is possible if only members with a loss have that log.
     */
    boolean mayHaveTwoHistories() {
        EntryId best = best().getValue().end();
        List<EntryId> intact = intact().values().stream().map(Log::end)
                .filter(Generations::isPastStart).toList();
        return (!intact.isEmpty() && !intact.contains(best)) || haveTwoIds()
                || logs.values().stream().anyMatch(log -> log.commit() > best.index());
    }

    /* Each generation has its own ID. The best log has all committed entries, although its member may not know that they are committed. */
    private boolean haveTwoIds() {
        Log best = best().getValue();
        return logs.values().stream()
                .filter(log -> Generations.range(log.end().term()) == Generations
                        .range(best.end().term()))
                .flatMap(log -> log.history().filter(id -> id.isCommitted() || log.equals(best))
                        .stream())
                .mapToLong(HistoryId::number).distinct().count() > 1;
    }

    @Override
    public String toString() {
        return logs.entrySet().stream().map(
                log -> "the log of member " + Long.toHexString(log.getKey()) + " " + log.getValue())
                .collect(Collectors.joining("; "));
    }
}
