// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.retention;

import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupStart;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;

/**
 * Compares the history that the chains' records promise with the files that exist. Each writer records where all chains begin. Immutable.
 *
 * @param forgotten the chains that the operator has deleted on purpose. One that has files again counts like any other
 */
public record Promises(Inventory inventory, Set<Long> forgotten) {
    public Promises {
        forgotten = forgotten.stream().filter(chain -> inventory.chain(chain).isEmpty())
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Where the history of each chain should begin, as far as that is recorded. Starts only move forward, so the latest one counts. */
    public List<BackupStart> starts() {
        Map<Long, BackupStart> starts = new TreeMap<>();
        inventory.chains().stream().flatMap(chain -> chain.starts().stream())
                .forEach(start -> starts.merge(start.getChain(), start,
                        (old, next) -> old.getSnapshot() > next.getSnapshot() ? old : next));
        starts.keySet().removeAll(forgotten);
        for (ChainFacts later : inventory.chains()) {
            Set<Long> named = later.starts().stream().map(BackupStart::getChain)
                    .collect(Collectors.toSet());
            starts.keySet().removeIf(chain -> !named.contains(chain) && knowsEndOf(later, chain));
        }
        return List.copyOf(starts.values());
    }

    /* If such a record lacks the chain, its writer has expired that chain, or accepted its loss. */
    private boolean knowsEndOf(ChainFacts later, long chain) {
        return later.number() > chain && inventory.chain(chain)
                .filter(older -> older.endMillis() > later.endMillis()).isEmpty();
    }

    /** The promises among {@code starts} that the destination does not keep. */
    public List<Loss> losses(List<BackupStart> starts) {
        return starts.stream().flatMap(start -> loss(start).stream()).toList();
    }

    /** The losses within the longest period. A lifecycle rule may delete an old chain's last state before a writer notices. */
    public List<Loss> unexpiredLosses() {
        long expiredMillis = inventory.chains().stream()
                .mapToLong(ChainFacts::endMillis).max().orElse(0)
                - inventory.chains().stream().mapToLong(ChainFacts::keepMillis).max().orElse(0);
        return losses(starts()).stream().filter(loss -> loss.toMillis() >= expiredMillis).toList();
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
     * @param acceptedMillis by chain: losses that end before this time no longer count
     */
    public List<BackupStart> next(ChainFacts own, Map<Long, Long> cuts,
            LongUnaryOperator acceptedMillis) {
        Map<Long, BackupStart> starts = new TreeMap<>();
        starts().stream()
                .filter(start -> start.getSnapshot() >= cuts.getOrDefault(start.getChain(), 0L))
                .filter(start -> !isLostBefore(start, acceptedMillis))
                .forEach(start -> starts.put(start.getChain(), start));
        for (ChainFacts chain : inventory.chains()) {
            long cut = cuts.getOrDefault(chain.number(), 0L);
            chain.snapshots().stream().filter(one -> one.getNumber() >= cut)
                    .map(Promises::startAt)
                    .filter(start -> !isLostBefore(start, acceptedMillis)).findFirst()
                    .ifPresent(start -> starts.putIfAbsent(chain.number(), start));
        }
        starts.keySet().removeAll(forgotten);
        return starts.values().stream()
                .map(start -> start.getChain() == own.number() ? start : withEnd(start)).toList();
    }

    /** The starts with which a new chain begins. */
    public List<BackupStart> inherited() {
        return starts().stream().map(this::withEnd).toList();
    }

    private boolean isLostBefore(BackupStart start, LongUnaryOperator millis) {
        return loss(start).filter(loss -> loss.toMillis() < millis.applyAsLong(loss.chain()))
                .isPresent();
    }

    /** The time of the oldest readable snapshot from one of these starts on; 0 if there is none. */
    public long oldestMillis(List<BackupStart> starts) {
        return starts.stream().flatMap(start -> inventory.chain(start.getChain()).stream()
                .flatMap(chain -> chain.snapshots().stream())
                .filter(one -> one.getNumber() >= start.getSnapshot()))
                .mapToLong(BackupHeader::getTimeMillis).min().orElse(0);
    }

    private static BackupStart startAt(BackupHeader snapshot) {
        return BackupStart.newBuilder().setChain(snapshot.getChain())
                .setSnapshot(snapshot.getNumber())
                .setTimeMillis(snapshot.getTimeMillis()).build();
    }

    /* A lost end stays in the record. */
    private BackupStart withEnd(BackupStart start) {
        return inventory.chain(start.getChain())
                .filter(chain -> chain.end().getNumber() > start.getEndSegment())
                .map(chain -> start.toBuilder().setEndSegment(chain.end().getNumber())
                        .setEndMillis(chain.endMillis()).build())
                .orElse(start);
    }
}
