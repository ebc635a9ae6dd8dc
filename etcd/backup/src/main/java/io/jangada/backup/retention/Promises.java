// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.retention;

import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupStart;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Compares the history that the chains' records promise with the files that exist. Immutable. */
public record Promises(Inventory inventory) {
    /** Where the history of each chain should begin, as far as that is recorded. */
    public List<BackupStart> starts() {
        return inventory.chains().stream()
                .flatMap(chain -> lineage(chain).bindingStarts(chain).stream()).toList();
    }

    /** The promises among {@code starts} that the destination does not keep. */
    public List<Loss> losses(List<BackupStart> starts) {
        return starts.stream().flatMap(start -> loss(start).stream()).toList();
    }

    private Optional<Loss> loss(BackupStart start) {
        Optional<ChainFacts> withEnd = inventory.chain(start.getChain())
                .filter(chain -> chain.end().getNumber() >= start.getEndSegment());
        if (inventory.unreadable().containsKey(start.getChain())
                || withEnd.filter(chain -> chain.complete().contains(start.getSnapshot()))
                        .isPresent()) {
            return Optional.empty();
        }
        long toMillis = withEnd
                .map(chain -> chain.firstComplete().orElse(chain.end()).getTimeMillis())
                .orElse(start.getEndMillis());
        return Optional.of(new Loss(start.getChain(), start.getTimeMillis(),
                Math.max(start.getTimeMillis(), toMillis)));
    }

    /**
     * The starts that the writer of {@code own} must record before it deletes files.
     *
     * @param cuts from {@link Expiry#cuts}
     * @param acceptedMillis losses that end before this time no longer count
     */
    public List<BackupStart> next(ChainFacts own, Map<Long, Long> cuts, long acceptedMillis) {
        Map<Long, BackupStart> starts = new TreeMap<>();
        own.starts().stream()
                .filter(start -> start.getSnapshot() >= cuts.getOrDefault(start.getChain(), 0L))
                .filter(start -> !isLostBefore(start, acceptedMillis))
                .forEach(start -> starts.put(start.getChain(), start));
        for (ChainFacts chain : inventory.ofCluster(own.end().getCluster())) {
            long cut = cuts.getOrDefault(chain.number(), 0L);
            chain.snapshots().stream().filter(one -> one.getNumber() >= cut)

                    .map(Promises::startAt)
                    .filter(start -> !isLostBefore(start, acceptedMillis)).findFirst()
                    .ifPresent(start -> starts.putIfAbsent(chain.number(),
                            chain.number() == own.number() ? start : withEnd(start, chain)));
        }
        Lineage lineage = lineage(own);
        return starts.values().stream().filter(start -> lineage.isBinding(start, own)).toList();
    }

    private boolean isLostBefore(BackupStart start, long millis) {
        return loss(start).filter(loss -> loss.toMillis() < millis).isPresent();
    }

    /** The time of the oldest readable snapshot from one of these starts on; 0 if there is none. */
    public long oldestMillis(List<BackupStart> starts) {
        return starts.stream().flatMap(start -> inventory.chain(start.getChain()).stream()
                .flatMap(chain -> chain.snapshots().stream())
                .filter(one -> one.getNumber() >= start.getSnapshot()))
                .mapToLong(BackupHeader::getTimeMillis).min().orElse(0);
    }

    private Lineage lineage(ChainFacts chain) {
        return new Lineage(inventory, chain.end().getCluster());
    }

    private static BackupStart startAt(BackupHeader snapshot) {
        return BackupStart.newBuilder().setChain(snapshot.getChain())
                .setSnapshot(snapshot.getNumber())
                .setTimeMillis(snapshot.getTimeMillis()).build();
    }

    static BackupStart withEnd(BackupStart start, ChainFacts chain) {
        return start.toBuilder().setEndSegment(chain.end().getNumber())
                .setEndMillis(chain.end().getTimeMillis()).build();
    }
}
