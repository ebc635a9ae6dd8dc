// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.ReadableEnds;
import io.jangada.backup.chain.Segment;
import io.jangada.backup.history.HistoryProof;
import io.jangada.backup.identity.Doubt;
import io.jangada.backup.identity.Identities;
import io.jangada.backup.identity.Kinship;
import io.jangada.toolclient.reader.Side;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The chains that a source may continue. That is usually the newest one. But clusters with the same flags have the same ID, so DEST may
 * also hold a drill's chains.
 *
 * @param chains the oldest first
 */
record Candidates(List<Chain> chains, Side source) {

    /**
     * The newest chain that the source has written, or from which a rollback may have led to it. Without one, the newest of its cluster ID.
     * Empty if none of those has an intact segment.
     */
    Optional<Chain> first() throws IOException {
        Optional<Chain> newest = Optional.empty();
        for (Chain chain : chains.reversed()) {
            if (isOpen(chain)) {
                if (hasRun(chain) || (!isOfADrill(chain) && mayBePast(chain))) {
                    return Optional.of(chain);
                }
                newest = newest.or(() -> Optional.of(chain));
            }
        }
        return newest;
    }

    /**
     * The newest other chain whose content the source has, although there is a {@code doubt} about the {@code first} one. An older chain
     * needs a common run too. A copy of old disks has the same content, and its writer would prune production's past by its own period.
     */
    Optional<Chain> fallback(Chain first, Doubt doubt, HistoryProof proof) throws IOException {
        for (Chain chain : chains.reversed()) {
            // A source that has diverged from its run's chain was rolled back. So a newer chain that looks like a drill's can be its own.
            boolean mayBeOwn = chain.number() < first.number()
                    ? isOpen(chain) && hasRun(chain)
                    : chain.number() > first.number() && doubt.isDivergence() && isOpen(chain)
                            && mayBePast(chain);
            if (mayBeOwn && chain.hasIntactEnd() && mayReturnTo(chain, doubt)
                    && proof.doubtToAppend(chain).isEmpty()) {
                return Optional.of(chain);
            }
        }
        return Optional.empty();
    }

    private boolean mayBePast(Chain chain) throws IOException {
        return Kinship.mayBeRollback(end(chain), Identities.present(source));
    }

    /* An idle drill's chain is a true past of production. But production has kept running beside it, and must keep its own chain. */
    private boolean isOfADrill(Chain chain) throws IOException {
        BackupHeader end = end(chain);
        List<Chain> diverged = chains.stream()
                .filter(earlier -> earlier.number() <= end.getDivergedChain()).toList();
        return ReadableEnds.of(diverged).stream()
                .anyMatch(earlier -> source.hasRunSince(earlier.getRunsList())
                        && source.revision() >= earlier.getRevision() && isBehind(end, earlier));
    }

    /* Production's own later chains inherit the mark of a drill's divergence. So only the revision and the log count here. */
    private static boolean isBehind(BackupHeader later, BackupHeader earlier) {
        return later.getRevision() <= earlier.getRevision()
                || Kinship.of(earlier,
                        later.toBuilder().clearDivergedChain().build()) == Kinship.SAME_ADDRESS;
    }

    private boolean hasRun(Chain chain) throws IOException {
        return chain.last().filter(end -> source.hasRunSince(end.header().getRunsList()))
                .isPresent();
    }

    /* A compacted end proves no content, and its gap would hide a rollback. Only a divergence shows that a successor is a clone's. */
    private boolean mayReturnTo(Chain chain, Doubt doubt) throws IOException {
        return source.compactRevision() <= end(chain).getRevision()
                && (doubt.isDivergence() || !hasSuccessor(chain, Kinship::isSameSource));
    }

    /* A common run proves the successor, so retention would treat both chains as one. */
    private boolean isOpen(Chain chain) throws IOException {
        return chain.last().filter(end -> end.header().getCluster() == source.clusterId())
                .isPresent() && !hasSuccessor(chain, Kinship.SAME_RUN::equals);
    }

    private boolean hasSuccessor(Chain chain, Predicate<Kinship> counts) throws IOException {
        for (Chain later : chains.subList(chains.indexOf(chain) + 1, chains.size())) {
            if (counts.test(Kinship.of(chain, later))) {
                return true;
            }
        }
        return false;
    }

    private static BackupHeader end(Chain chain) throws IOException {
        return chain.last().map(Segment.Link::header).orElseThrow();
    }
}
