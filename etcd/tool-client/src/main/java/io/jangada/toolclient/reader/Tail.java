// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.grpc.Status;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.internal.BackupEvent;
import io.jangada.api.internal.BackupHeader;
import io.jangada.api.mvcc.Event;
import io.jangada.api.mvcc.KeyValue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;

/**
 * The last events of a history, for the <em>short comparison</em>. Two histories that have diverged differ in all later revisions, unless
 * their clients happen to write the same. So a few reads tell whether a cluster has this history.
 *
 * @param events the oldest first. The last one has {@code revision}; empty if the events are unknown
 */
public record Tail(long revision, List<BackupEvent> events) {

    static final int EVENTS_MAX = 16;
    /* Both limits yield to the last event. Each segment has the keys, and each reconnection reads the values. */
    static final int KEY_BYTES_MAX = 2 << 10;
    static final int READ_BYTES_MAX = 16 << 10;
    private static final Duration WATCH_TIME_MAX = Duration.ofSeconds(2);

    /** The result of a short comparison. */
    public enum Match {
        /** The cluster has the last event, and contradicts no other. */
        EQUAL,
        /** The cluster has another history. */
        DIFFERENT,
        /** The events are unknown, the cluster has compacted them, or the user may not read them. */
        UNKNOWN
    }

    public Tail {
        events = events.isEmpty() || events.getLast().getRevision() != revision
                ? List.of()
                : List.copyOf(events);
    }

    public static Tail unknownAt(long revision) {
        return new Tail(revision, List.of());
    }

    public static Tail of(BackupHeader header) {
        return new Tail(header.getRevision(), header.getLastEventsList());
    }

    /** Asks {@code side} for its last events. {@code revision} is its current one, because a watch from an older one holds etcd up. */
    public static Tail read(Side side, long revision, Path tempDir) {
        if (revision == 1) {
            return unknownAt(revision);
        }
        // A compaction keeps the puts of its own revision. If it drops a deletion, the watch stays silent.
        Tail tail = unknownAt(Math.max(Math.min(side.compactRevision(), revision - 1),
                revision - EVENTS_MAX));
        Deadline end = Calls.deadline(WATCH_TIME_MAX);
        try (Changes changes = Changes.watch(side, tail.revision, tempDir)) {
            while (tail.revision < revision && !end.isExpired()) {
                for (Changes.Revision next : changes.after(tail.revision, 1, end)) {
                    tail = tail.plus(next.events());
                }
            }
            return new Tail(revision, tail.events);
        } catch (NeedsSnapshot _) {
            return unknownAt(revision);
        }
    }

    /** The tail after the events of the next whole revisions. */
    public Tail plus(List<Event> next) {
        if (next.isEmpty()) {
            return this;
        }
        List<BackupEvent> all = new ArrayList<>(events);
        for (Event event : next.subList(Math.max(0, next.size() - EVENTS_MAX), next.size())) {
            if (isOnlyOneOfItsKey(event.getKv(), next)) {
                all.add(withoutValue(event));
            } else {
                all.clear();
            }
        }
        while (all.size() > EVENTS_MAX || (all.size() > 1 && keyBytes(all) > KEY_BYTES_MAX)) {
            all.removeFirst();
        }
        return new Tail(next.getLast().getKv().getModRevision(), all);
    }

    /** The part of this tail that ends at an {@code earlier} revision. Its events are unknown if this tail has none of that revision. */
    public Tail upTo(long earlier) {
        return new Tail(earlier,
                events.stream().takeWhile(event -> event.getRevision() <= earlier).toList());
    }

    /* One revision can put and delete a key. No read shows both events, so the tail begins after them. */
    private static boolean isOnlyOneOfItsKey(KeyValue changed, List<Event> events) {
        return events.stream().map(Event::getKv)
                .filter(other -> other.getModRevision() == changed.getModRevision()
                        && other.getKey().equals(changed.getKey()))
                .count() == 1;
    }

    private static int keyBytes(List<BackupEvent> events) {
        return events.stream().mapToInt(event -> event.getKey().size()).sum();
    }

    private static BackupEvent withoutValue(Event event) {
        BackupEvent.Builder kept = BackupEvent.newBuilder().setKey(event.getKv().getKey())
                .setRevision(event.getKv().getModRevision());
        return event.getType() == Event.EventType.PUT
                ? kept.setFingerprint(fingerprint(event.getKv()))
                        .setValueBytes(event.getKv().getValue().size()).build()
                : kept.build();
    }

    /* Stored in backups, so it must never change. */
    private static long fingerprint(KeyValue put) {
        return Hashing.murmur3_128().newHasher().putLong(put.getCreateRevision())
                .putLong(put.getVersion()).putLong(put.getLease())
                .putBytes(put.getValue().asReadOnlyByteBuffer()).hash().asLong();
    }

    /** Reads the key of each event from {@code side}, at the event's revision. That usually takes one round trip. */
    public Match compareWith(Side side) {
        if (events.isEmpty()) {
            return revision == 1 ? Match.EQUAL : Match.UNKNOWN; // Each cluster begins at revision 1, without keys.
        }
        Comparison comparison = new Comparison(side, revision);
        List<BackupEvent> compared = newestWithinLimit();
        compared.forEach(comparison::begin);
        List<Match> matches = compared.stream().map(comparison::of).toList();
        return matches.contains(Match.DIFFERENT)
                || (matches.contains(Match.UNKNOWN) && side.revision() < revision)
                        ? Match.DIFFERENT
                        : matches.getFirst();
    }

    private List<BackupEvent> newestWithinLimit() {
        List<BackupEvent> newest = new ArrayList<>();
        long bytes = 0;
        for (BackupEvent event : events.reversed()) {
            if (bytes < READ_BYTES_MAX) {
                newest.add(event);
            }
            bytes += event.getValueBytes();
        }
        return newest;
    }

    /* The reads of one comparison. They are linearizable, because etcd's grpc-proxy answers serializable ones from its cache. */
    private static final class Comparison {
        private final KVGrpc.KVFutureStub keys;
        private final Map<RangeRequest, Future<RangeResponse>> reads = new HashMap<>();
        private final long endRevision;
        private final Set<ByteString> laterKeys = new HashSet<>();

        Comparison(Side side, long endRevision) {
            keys = KVGrpc.newFutureStub(side.channel())
                    .withMaxInboundMessageSize(Changes.MESSAGE_BYTES_MAX);
            this.endRevision = endRevision;
        }

        /* Sends the reads that the event needs unless it is compacted. */
        void begin(BackupEvent event) {
            var _ = send(event, event.getRevision());
            if (!event.hasFingerprint()) {
                var _ = send(event, event.getRevision() - 1);
            }
        }

        /* Call this for the newest event first. The result of a key's last event outlasts a compaction. */
        Match of(BackupEvent event) {
            boolean isLast = laterKeys.add(event.getKey());
            Optional<RangeResponse> after = read(event, event.getRevision())
                    .or(() -> isLast ? read(event, endRevision) : Optional.empty());
            if (after.isEmpty()) {
                return Match.UNKNOWN;
            }
            if (event.hasFingerprint()) {
                return matchIf(after.get().getKvsList().stream()
                        .anyMatch(put -> put.getModRevision() == event.getRevision()
                                && fingerprint(put) == event.getFingerprint()));
            }
            // A key is also absent from a history that never had it.
            return after.get().getCount() == 0
                    ? read(event, event.getRevision() - 1)
                            .map(before -> matchIf(before.getCount() > 0)).orElse(Match.UNKNOWN)
                    : Match.DIFFERENT;
        }

        private static Match matchIf(boolean isEqual) {
            return isEqual ? Match.EQUAL : Match.DIFFERENT;
        }

        private Optional<RangeResponse> read(BackupEvent event, long at) {
            return Calls.unless(Status.Code.PERMISSION_DENIED,
                    () -> Calls.unless(Status.Code.OUT_OF_RANGE,
                            () -> Calls.await(send(event, at))))
                    .flatMap(found -> found);
        }

        private Future<RangeResponse> send(BackupEvent event, long at) {
            return reads.computeIfAbsent(RangeRequest.newBuilder().setKey(event.getKey())
                    .setRevision(at).setCountOnly(!event.hasFingerprint()).build(), keys::range);
        }
    }
}
