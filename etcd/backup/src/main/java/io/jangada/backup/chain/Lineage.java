// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.chain;

import com.google.common.collect.Comparators;
import io.jangada.api.internal.BackupAncestry;
import io.jangada.api.internal.BackupHeader;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Decides which chains lead to a later one. Immutable.
 *
 * <p>A copy of a disk has every fact of the original, except for the run of a member process. So only a shared run proves that two chains
 * are one history. Without one, the writer of the later chain may have recorded that it follows a restart. That link ends if the older chain
 * grows again, because the "restarted" cluster was then a copy.
 *
 * @param lastNumbers the highest file number of each listed chain
 * @param ends the last intact segment of each chain that has one
 */
public record Lineage(Map<Long, Long> lastNumbers, Map<Long, BackupHeader> ends) {
    /** How a chain leads to a later one, the weakest first. */
    public enum Link {
        NONE,
        /** A restart after which the source had the older chain's last events, or its last state. */
        RESTART,
        /** A member has kept running. */
        RUN
    }

    public Lineage {
        lastNumbers = Map.copyOf(lastNumbers);
        ends = Map.copyOf(ends);
    }

    /** The lineage of the {@code listed} chains, of which those with {@code ends} are readable. */
    public static Lineage of(List<Chain> listed, List<BackupHeader> ends) {
        return new Lineage(
                listed.stream().collect(Collectors.toMap(Chain::number, Chain::lastNumber)),
                ends.stream().collect(Collectors.toMap(BackupHeader::getChain, end -> end)));
    }

    /** Whether one member process ran at the times of both headers. */
    public static boolean shareRun(BackupHeader one, BackupHeader other) {
        return !Collections.disjoint(one.getRunsList(), other.getRunsList());
    }

    /** The link from chain {@code older} that the header {@code later} shows by itself. */
    public Link link(long older, BackupHeader later) {
        BackupAncestry ancestry = later.getRetention().getAncestry();
        // A VM that returns to a snapshot of its memory keeps its run, but its chain has recorded the divergence.
        if (ancestry.getSameRunList().contains(older) || (later.getDivergedChain() < older
                && older < later.getChain() && ends.containsKey(older)
                && shareRun(ends.get(older), later))) {
            return Link.RUN;
        }
        boolean hasGrown = lastNumbers.getOrDefault(older, 0L) > ancestry
                .getLastSegmentsOrDefault(older, 0);
        return ancestry.getProvenRestartList().contains(older) && !hasGrown
                ? Link.RESTART
                : Link.NONE;
    }

    /** The chains that lead to {@code last}, also by way of other chains. A path is as strong as its weakest link. */
    public Map<Long, Link> before(BackupHeader last) {
        Map<Long, Link> found = new TreeMap<>();
        for (long older : new TreeSet<>(lastNumbers.keySet()).headSet(last.getChain(), false)
                .descendingSet()) {
            Link best = link(older, last);
            for (Map.Entry<Long, Link> via : found.entrySet()) {
                if (best.compareTo(via.getValue()) < 0 && ends.containsKey(via.getKey())) {
                    best = Comparators.max(best,
                            Comparators.min(via.getValue(), link(older, ends.get(via.getKey()))));
                }
            }
            if (best != Link.NONE) {
                found.put(older, best);
            }
        }
        return found;
    }

    /** The ancestry of {@code last} with a direct link from each chain {@link #before} it, so that the chains in between may expire. */
    public BackupAncestry completed(BackupHeader last) {
        BackupAncestry.Builder ancestry = last.getRetention().getAncestry().toBuilder();
        before(last).forEach((older, link) -> add(ancestry, older, link));
        return ancestry.build();
    }

    /** Records in {@code ancestry} the {@code link} from chain {@code older}, as it ends now. */
    public void add(BackupAncestry.Builder ancestry, long older, Link link) {
        if (link != Link.NONE && !ancestry.getSameSourceList().contains(older)) {
            ancestry.addSameSource(older);
        }
        if (link == Link.RUN && !ancestry.getSameRunList().contains(older)) {
            ancestry.addSameRun(older);
        }
        if (link == Link.RESTART && !ancestry.getProvenRestartList().contains(older)) {
            ancestry.addProvenRestart(older);
        }
        if (link != Link.NONE) {
            ancestry.putLastSegments(older, lastNumbers.getOrDefault(older, 0L));
        }
    }
}
