// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.backup;

import io.jangada.api.internal.BackupHeader;
import io.jangada.remote.internal.chain.Chain;
import io.jangada.remote.internal.chain.Segment;
import io.jangada.remote.internal.identity.Identities;
import io.jangada.remote.internal.identity.Kinship;
import io.jangada.remote.internal.reader.Side;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The chains that a source may continue, by their headers alone. Clusters with the same flags have the same ID, so DEST may also hold a
 * drill's chains. The source continues the first candidate whose content it has. Otherwise a new chain follows the {@link #first} one.
 *
 * @param chains the oldest first
 */
record Candidates(List<Chain> chains, Side source) {

    /**
     * The last chain of a member's present run. Without one, the newest chain to which the source belongs if it was rolled back. Empty if no
     * chain of its cluster ID has an intact segment.
     */
    Optional<Chain> first() throws IOException {
        List<Chain> ofCluster = new ArrayList<>();
        for (Chain chain : chains.reversed()) {
            if (isOfCluster(chain)) {
                if (hasRun(chain)) {
                    return Optional.of(lastOfRun(chain));
                }
                ofCluster.add(chain);
            }
        }
        BackupHeader present = Identities.present(source);
        for (Chain chain : ofCluster) {
            if (Kinship.mayBeRollback(end(chain), present)) {
                return Optional.of(chain);
            }
        }
        return ofCluster.stream().findFirst();
    }

    /** The intact chains before {@code first} that no chain has succeeded, the newest first. Production may return to one after a drill. */
    List<Chain> others(Chain first) throws IOException {
        if (hasRun(first)) {
            return List.of();
        }
        List<Chain> open = new ArrayList<>();
        for (Chain chain : chains.subList(0, chains.indexOf(first)).reversed()) {
            if (isOfCluster(chain) && chain.hasIntactEnd() && !hasSuccessor(chain)) {
                open.add(chain);
            }
        }
        return List.copyOf(open);
    }

    /** The {@link #first} candidate, and the {@link #others}. */
    List<Chain> all() throws IOException {
        Optional<Chain> first = first();
        return first.isEmpty()
                ? List.of()
                : Stream.concat(first.stream(), others(first.get()).stream()).toList();
    }

    /* A VM can return to a run that the next chain has left behind. */
    private Chain lastOfRun(Chain chain) throws IOException {
        Chain last = chain;
        for (Chain later : laterThan(chain)) {
            last = Kinship.of(last, later) == Kinship.SAME_RUN ? later : last;
        }
        return last;
    }

    private boolean hasSuccessor(Chain chain) throws IOException {
        for (Chain later : laterThan(chain)) {
            if (Kinship.of(chain, later).isSameSource()) {
                return true;
            }
        }
        return false;
    }

    private List<Chain> laterThan(Chain chain) {
        return chains.subList(chains.indexOf(chain) + 1, chains.size());
    }

    private boolean isOfCluster(Chain chain) throws IOException {
        return chain.last().filter(end -> end.header().getCluster() == source.clusterId())
                .isPresent();
    }

    /* The connection's own run does not count, so the candidates are the same after a reconnection. */
    private boolean hasRun(Chain chain) throws IOException {
        return source.hasRunSince(end(chain).getRunsList().stream()
                .filter(run -> !source.isConnectedSince(List.of(run))).toList());
    }

    private static BackupHeader end(Chain chain) throws IOException {
        return chain.last().map(Segment.Link::header).orElseThrow();
    }
}
