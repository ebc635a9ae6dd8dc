// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.retention;

import io.jangada.api.internal.BackupAncestry;
import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupRetention;
import io.jangada.api.internal.BackupStart;
import io.jangada.backup.identity.Kinship;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Decides which chain succeeds which, among the chains of one cluster ID. For one thread.
 *
 * <p>A chain's successor began after its last segment, or shared a run of a member with it. The first such chain of the same source wins,
 * or else the first of all. Segment numbers show the order, so clocks do not matter.
 *
 * <p>A drill's copy has production's cluster ID. At other addresses, it never succeeds production's chains. At the same addresses, it
 * looks like a real restore, but only until production writes another segment.
 */
public final class Lineage {
    private final Inventory inventory;
    private final List<ChainFacts> chains;
    private final Map<Long, Optional<ChainFacts>> successors = new HashMap<>();

    public Lineage(Inventory inventory, long cluster) {
        this.inventory = inventory;
        chains = inventory.ofCluster(cluster);
    }

    /** The record with which the chain of {@code first} begins. The inventory must not have that chain yet. */
    public BackupRetention inheritedBy(BackupHeader first) {
        BackupAncestry.Builder ancestry = BackupAncestry.newBuilder()
                .setRecordedMillis(first.getRecordedMillis());
        Map<Long, BackupStart> starts = new TreeMap<>();
        List<ChainFacts> related = chains.stream()
                .filter(chain -> Kinship.of(chain.end(), first) != Kinship.OTHER).toList();
        for (ChainFacts chain : related) {
            ancestry.putLastSegments(chain.number(), chain.end().getNumber());
            if (Kinship.of(chain.end(), first).isSameSource()) {
                ancestry.addSameSource(chain.number());
            }
            if (Kinship.of(chain.end(), first) == Kinship.SAME_RUN) {
                ancestry.addSameRun(chain.number());
            }
            for (BackupStart start : bindingStarts(chain)) {
                starts.put(start.getChain(),
                        start.getChain() == chain.number()
                                ? Promises.withEnd(start, chain)
                                : start);
                if (inventory.chain(start.getChain()).isEmpty()) {
                    ancestry.putLastSegments(start.getChain(), start.getEndSegment());
                }
            }
        }
        return BackupRetention.newBuilder().setAncestry(ancestry).addAllStarts(starts.values())
                .setKeepMillis(inheritedKeepMillis(ancestry.getSameRunList())).build();
    }

    /**
     * The period that applies without {@code --keep}; 0 if no chain has recorded one. Any chain may have the period that the operator chose
     * last, so the longest applies. Only a common run proves that the source has left a period behind.
     *
     * @param sameRun the chains with which the source shares a run
     */
    public long inheritedKeepMillis(List<Long> sameRun) {
        Optional<ChainFacts> own = sameRun.stream().max(Long::compare).flatMap(inventory::chain);
        long sinceMillis = own.map(ChainFacts::endMillis).orElse(0L);
        // A restore can change the cluster ID, and a later one can bring it back.
        long newestMillis = chains.stream().mapToLong(ChainFacts::endMillis).max().orElse(0);
        Stream<ChainFacts> others = inventory.chains().stream()
                .filter(chain -> chains.contains(chain)
                        ? chain.endMillis() >= sinceMillis && !isReplaced(chain)
                        : chain.endMillis() >= newestMillis);
        List<ChainFacts> candidates = Stream.concat(own.stream(), others).toList();
        return candidates.stream()
                .allMatch(chain -> chain.end().getRetention().getKeepMillis() == 0)
                        ? 0
                        : candidates.stream().mapToLong(ChainFacts::keepMillis).max().orElseThrow();
    }

    /** Whether a member has kept running from {@code chain} into its successor. */
    boolean isReplaced(ChainFacts chain) {
        return successor(chain.number())
                .filter(next -> ancestry(next).getSameRunList().contains(chain.number()))
                .isPresent();
    }

    /** The starts in the record of {@code chain} that no other chain has taken over. */
    List<BackupStart> bindingStarts(ChainFacts chain) {
        return successor(chain.number()).isPresent()
                ? List.of()
                : chain.starts().stream().filter(start -> isBinding(start, chain)).toList();
    }

    /** Whether only the writer of {@code own} may delete the files from {@code start} on. */
    boolean isBinding(BackupStart start, ChainFacts own) {
        long at = start.getChain();
        while (at < own.number()) {
            Optional<ChainFacts> next = successor(at);
            if (next.isEmpty()) {
                return false;
            }
            at = next.get().number();
        }
        return at == own.number();
    }

    /** The records of later chains can also name the successor of a chain that no longer exists. */
    Optional<ChainFacts> successor(long number) {
        return successors.computeIfAbsent(number, this::findSuccessor);
    }

    private Optional<ChainFacts> findSuccessor(long number) {
        List<ChainFacts> later = chains.stream().filter(chain -> chain.number() > number).toList();
        long lastSegment = Math.max(
                inventory.chain(number).map(chain -> chain.end().getNumber()).orElse(1L),
                later.stream().mapToLong(next -> ancestry(next).getLastSegmentsOrDefault(number, 0))
                        .max().orElse(0));
        List<ChainFacts> candidates = later.stream()
                .filter(next -> next.end().getRetention().hasAncestry()
                        ? ancestry(next).getSameRunList().contains(number)
                                || ancestry(next).getLastSegmentsOrDefault(number, 0) == lastSegment
                        : followsInTime(number, next))
                .toList();
        return candidates.stream()
                .filter(next -> ancestry(next).getSameSourceList().contains(number)).findFirst()
                .or(() -> candidates.stream().findFirst());
    }

    /* Release 0.5.0 has recorded no ancestry. */
    private boolean followsInTime(long number, ChainFacts next) {
        long startMillis = next.snapshots().stream().findFirst().orElse(next.end()).getTimeMillis();
        return inventory.chain(number).map(chain -> chain.endMillis() <= startMillis)
                .orElse(true);
    }

    /**
     * The later chains that are neither the successor of {@code chain}, nor the successor of that one, and so on. Either they or the
     * successors may be production's, and the others a copy's. A common run with its successor leaves the chain no rivals.
     */
    List<ChainFacts> rivals(ChainFacts chain) {
        List<ChainFacts> rivals = new ArrayList<>();
        if (!isReplaced(chain)) {
            chains.stream().filter(other -> other.number() > chain.number()).forEach(rivals::add);
            Optional<ChainFacts> next = successor(chain.number());
            for (; next.isPresent(); next = successor(next.get().number())) {
                rivals.remove(next.get());
            }
        }
        return rivals;
    }

    /** Whether {@code next} may take the place of {@code chain}, and replace its period. Release 0.5.0 had one period for all its chains. */
    static boolean hasSameSource(ChainFacts chain, ChainFacts next) {
        return next.end().getRetention().hasAncestry()
                ? ancestry(next).getSameSourceList().contains(chain.number())
                : chain.number() < next.number() && !chain.end().hasRetention();
    }

    private static BackupAncestry ancestry(ChainFacts chain) {
        return chain.end().getRetention().getAncestry();
    }
}
