// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.backup;

import io.jangada.api.internal.BackupHeader;
import io.jangada.remote.internal.chain.Chain;
import io.jangada.remote.internal.chain.Segment;
import io.jangada.remote.internal.identity.Identities;
import io.jangada.remote.internal.identity.Kinship;
import io.jangada.remote.internal.reader.Side;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses the one chain that a source may continue, from the headers alone. Stateless.
 *
 * <p>Clusters with the same flags have the same ID, so DEST may also hold a drill's chains. The source therefore takes its closest
 * {@linkplain Kinship kin}. If the same source has begun a later chain, that one counts instead: only a rollback can lead back to the older.
 */
final class OwnChain {
    private OwnChain() {}

    /** Empty if no chain of the source's cluster ID has an intact segment. The chains come oldest first. */
    static Optional<Chain> among(List<Chain> chains, Side source) throws IOException {
        Optional<Chain> closest = closest(chains, source);
        if (closest.isEmpty()) {
            return closest;
        }
        Chain own = closest.get();
        for (Chain later : chains.subList(chains.indexOf(own) + 1, chains.size())) {
            if (Kinship.of(own, later).isSameSource()) {
                own = later;
            }
        }
        return Optional.of(own);
    }

    private static Optional<Chain> closest(List<Chain> chains, Side source) throws IOException {
        BackupHeader present = Identities.present(source);
        Map<Kinship, Chain> newest = new EnumMap<>(Kinship.class);
        for (Chain chain : chains.reversed()) {
            Optional<BackupHeader> end = chain.last().map(Segment.Link::header)
                    .filter(header -> header.getCluster() == source.clusterId());
            if (end.isEmpty()) {
                continue;
            }
            if (source.hasRunSince(end.get().getRunsList())) {
                return Optional.of(chain);
            }
            newest.putIfAbsent(Kinship.of(end.get(), present), chain);
        }
        return newest.values().stream().findFirst();
    }
}
