// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.retention;

import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupStart;
import io.jangada.backup.chain.Lineage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Chains in memory, whose writers follow the retention's decisions. Time counts in steps of an hour. */
final class ModelDestination {
    static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();

    final List<ModelChain> chains = new ArrayList<>();
    /** The snapshots that a writer has downloaded. */
    final Set<BackupHeader> checked = new HashSet<>();
    final Set<Long> forgotten = new HashSet<>();
    final Set<BackupHeader> damaged = new HashSet<>();
    long nowMillis = 1_000 * HOUR_MILLIS;
    private long lastNumber;

    /** How the source of a new chain relates to the source of an earlier one. */
    enum Source {
        /** A member has kept running. */
        RUNNING,
        /** All members have restarted while one process wrote both chains. */
        RESTARTED,
        /** The earlier writer has stopped. The source has restarted, or is a clone. */
        STOPPED,
        /** Nothing links the chains. */
        RESTORED
    }

    final class ModelChain {
        final BackupHeader.Builder end;
        final List<BackupHeader> snapshots = new ArrayList<>();
        boolean isUnreadable;
        /** For how long its writer may be silent. */
        long heartbeatHours;

        private ModelChain(BackupHeader.Builder end) {
            this.end = end;
        }

        long number() {
            return end.getChain();
        }

        long keepMillis() {
            return end.getRetention().getKeepMillis();
        }

        void keep(long hours) {
            end.getRetentionBuilder().setKeepMillis(hours * HOUR_MILLIS);
        }

        /** Records one more hour. */
        void write() {
            end.setNumber(end.getNumber() + 1).setTimeMillis(nowMillis)
                    .setRecordedMillis(end.getRecordedMillis() + HOUR_MILLIS);
            end.getRetentionBuilder().setSegment(end.getNumber());
            end.getWriterBuilder().setNumber(end.getNumber())
                    .setHasStopped(false).setHeartbeatMillis(heartbeatHours * HOUR_MILLIS);
        }

        void snapshot() {
            snapshots.add(end.build());
        }

        /** Writes, takes a snapshot and prunes in each hour. */
        void run(int hours) throws IOException {
            for (int hour = 0; hour < hours; hour++) {
                nowMillis += HOUR_MILLIS;
                write();
                snapshot();
                plan(nowMillis).forEach(ModelDestination.this::delete);
            }
        }

        /** Records the new starts, and returns the cuts. */
        Map<Long, Long> plan(long clockMillis) throws IOException {
            Map<Long, Long> cuts = new Expiry(inventory(), facts(), keepMillis(), clockMillis)
                    .cuts(one -> {
                        checked.add(one);
                        return !damaged.contains(one);
                    });
            promise(cuts, 0);
            return cuts;
        }

        void promise(Map<Long, Long> cuts, long acceptedMillis) {
            List<BackupStart> starts = promises().next(facts(), cuts, _ -> acceptedMillis);
            end.getRetentionBuilder().clearStarts().addAllStarts(starts);
        }

        private ChainFacts facts() {
            return new ChainFacts(end.build(),
                    snapshots.isEmpty() ? 1 : snapshots.getFirst().getNumber(), snapshots,
                    snapshots.stream().map(BackupHeader::getNumber).collect(Collectors.toSet()));
        }
    }

    ModelChain begin(long keepHours) {
        chains.add(new ModelChain(BackupHeader.newBuilder().setChain(++lastNumber)));
        chains.getLast().keep(keepHours);
        return chains.getLast();
    }

    /** Begins a chain with the period of {@code earlier}. */
    ModelChain beginAfter(ModelChain earlier, Source source) {
        if (source == Source.STOPPED) {
            earlier.end.getWriterBuilder().setHasStopped(true);
        }
        BackupHeader.Builder first = BackupHeader.newBuilder().setChain(++lastNumber)
                .setDivergedChain(earlier.end.getDivergedChain())
                .setRecordedMillis(
                        chains.stream().mapToLong(chain -> chain.end.getRecordedMillis()).max()
                                .orElseThrow());
        Lineage lineage = inventory().lineage();
        lineage.add(first.getRetentionBuilder().getAncestryBuilder(), earlier.number(),
                switch (source) {
                    case RUNNING -> Lineage.Link.RUN;
                    case RESTARTED, STOPPED -> Lineage.Link.RESTART;
                    case RESTORED -> Lineage.Link.NONE;
                });
        first.getRetentionBuilder().setAncestry(lineage.completed(first.build()))
                .setKeepMillis(earlier.keepMillis()).addAllStarts(promises().inherited());
        chains.add(new ModelChain(first));
        return chains.getLast();
    }

    void delete(long number, long cut) {
        chains.stream().filter(chain -> chain.number() == number)
                .forEach(chain -> chain.snapshots.removeIf(one -> one.getNumber() < cut));
        chains.removeIf(chain -> chain.number() == number && cut == Expiry.ALL);
    }

    List<Loss> losses() {
        return promises().losses(promises().starts());
    }

    Promises promises() {
        return new Promises(inventory(), forgotten);
    }

    @Override
    public String toString() {
        return chains.stream()
                .map(chain -> chain.number() + " to " + chain.end.getNumber()
                        + ": "
                        + chain.end.getRetention().toString().replaceAll("\\s+", " "))
                .collect(Collectors.joining("\n"));
    }

    Inventory inventory() {
        return new Inventory(
                chains.stream().filter(chain -> !chain.isUnreadable).map(ModelChain::facts)
                        .toList(),
                chains.stream().filter(chain -> chain.isUnreadable)
                        .collect(Collectors.toMap(ModelChain::number, _ -> "archived")));
    }
}
