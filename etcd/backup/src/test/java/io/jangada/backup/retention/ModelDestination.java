// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.retention;

import com.google.protobuf.ByteString;
import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupSource;
import io.jangada.api.internal.BackupStart;
import io.jangada.server.internal.cluster.Origin;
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
    final Set<BackupHeader> damaged = new HashSet<>();
    long nowMillis = 1_000 * HOUR_MILLIS;
    private long lastNumber;

    /** How the source of a new chain relates to the source of an earlier one. */
    enum Source {
        RUNNING, RESTARTED, RESTORED, ELSEWHERE, OTHER_CLUSTER
    }

    final class ModelChain {
        final Source source;
        final BackupHeader.Builder end;
        final List<BackupHeader> snapshots = new ArrayList<>();
        boolean isUnreadable;
        /** For how long its writer may be silent. */
        long heartbeatHours;

        private ModelChain(Source source, BackupHeader.Builder end) {
            this.source = source;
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
                    .setHeartbeatMillis(heartbeatHours * HOUR_MILLIS);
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
            Map<Long, Long> cuts = new Expiry(inventory(), facts(), clockMillis).cuts(keepMillis(),
                    one -> !damaged.contains(one));
            promise(cuts, 0);
            return cuts;
        }

        void promise(Map<Long, Long> cuts, long acceptedMillis) {
            List<BackupStart> starts = new Promises(inventory()).next(facts(), cuts,
                    acceptedMillis);
            end.getRetentionBuilder().clearStarts().addAllStarts(starts);
        }

        private ChainFacts facts() {
            return new ChainFacts(end.build(), snapshots,
                    snapshots.stream().map(BackupHeader::getNumber).collect(Collectors.toSet()));
        }
    }

    ModelChain begin(long keepHours) {
        ModelChain first = add(Source.RESTORED, BackupHeader.newBuilder().addRuns(0)
                .setSource(BackupSource.newBuilder().addMembers(1).addEndpoints(1)
                        .setOrigin(origin())));
        first.keep(keepHours);
        return first;
    }

    ModelChain beginAfter(ModelChain earlier, Source source) {
        BackupHeader.Builder first = earlier.end.clone().setRuns(0, lastNumber);
        return add(source, switch (source) {
            case RUNNING -> earlier.end.clone();
            case RESTARTED -> first;
            case RESTORED -> first.setSource(first.getSource().toBuilder().setOrigin(origin()));
            case ELSEWHERE -> first.setSource(first.getSource().toBuilder().setEndpoints(0, 2));
            case OTHER_CLUSTER -> first.setCluster(2);
        });
    }

    private ByteString origin() {
        return ByteString.copyFrom(Origin.PLAIN.forced(lastNumber + 1).encode().toByteArray());
    }

    private ModelChain add(Source source, BackupHeader.Builder first) {
        first.setChain(++lastNumber).setNumber(0);
        first.setRetention(new Lineage(inventory(), first.getCluster()).inheritedBy(first.build()));
        chains.add(new ModelChain(source, first));
        return chains.getLast();
    }

    void delete(long number, long cut) {
        chains.stream().filter(chain -> chain.number() == number)
                .forEach(chain -> chain.snapshots.removeIf(one -> one.getNumber() < cut));
        chains.removeIf(chain -> chain.number() == number && cut == Expiry.ALL);
    }

    List<Loss> losses() {
        Promises promises = new Promises(inventory());
        return promises.losses(promises.starts());
    }

    @Override
    public String toString() {
        return chains.stream()
                .map(chain -> chain.number() + " " + chain.source + " to " + chain.end.getNumber()
                        + ": "
                        + chain.end.getRetention().toString().replaceAll("\\s+", " "))
                .collect(Collectors.joining("\n"));
    }

    private Inventory inventory() {
        return new Inventory(
                chains.stream().filter(chain -> !chain.isUnreadable).map(ModelChain::facts)
                        .toList(),
                chains.stream().filter(chain -> chain.isUnreadable)
                        .collect(Collectors.toMap(ModelChain::number, _ -> "archived")));
    }
}
