// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.migrate;

import com.google.common.collect.Sets;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.remote.internal.output.GoText;
import io.jangada.remote.internal.reader.Changes.Revision;
import io.jangada.remote.internal.reader.LeaseReader;
import io.jangada.remote.internal.reader.Side;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Keeps the leases of the target equal to the source's. No watch shows them, so this compares their lists. */
final class Leases {
    /** The TTL of a lease that has ended before the target got its keys. The replay deletes them. */
    private static final long ENDED_TTL_SECONDS = 3_600;

    /** etcd raises a TTL to one and a half election timeouts, each of at most 50 s (etcd: NewServer, maxElectionMs). */
    private static final long RAISED_TTL_SECONDS_MAX = 75;

    private final Move move;
    private final Target target;
    /* The TTLs in seconds, by ID. Each is read once. */
    private final Map<Long, Long> atSource = new HashMap<>();
    private final Map<Long, Long> atTarget = new HashMap<>();

    Leases(Move move, Target target) {
        this.move = move;
        this.target = target;
        read();
    }

    /** Reads both lists. The target's comes first: then a lease that only the target has is one that has ended. */
    void read() {
        read(move.target(), atTarget);
        read(move.source(), atSource);
    }

    private static void read(Side side, Map<Long, Long> known) {
        Set<Long> ids = LeaseReader.ids(side);
        known.keySet().retainAll(ids);
        readTtls(side, ids, known);
    }

    private static void readTtls(Side side, Set<Long> ids, Map<Long, Long> known) {
        known.putAll(LeaseReader.ttls(side, Sets.difference(ids, known.keySet())));
    }

    /** Grants the leases that the keys of {@code revisions} need. */
    void grantFor(List<Revision> revisions) {
        Set<Long> missing = revisions.stream().flatMap(revision -> revision.events().stream())
                .map(event -> event.getKv().getLease())
                .filter(id -> id != 0 && !atTarget.containsKey(id)).collect(Collectors.toSet());
        readTtls(move.source(), missing, atSource);
        Map<Long, Long> granted = missing.stream().collect(
                Collectors.toMap(id -> id, id -> atSource.getOrDefault(id, ENDED_TTL_SECONDS)));
        target.changeLeases(granted, Set.of());
        atTarget.putAll(granted);
    }

    /** A replay has revoked a lease at the target. */
    void revoked(long id) {
        atTarget.remove(id);
    }

    /** Grants and revokes what differs. Returns one of the differences, in words; empty if there was none. */
    Optional<String> copy() {
        read();
        Map<Long, Long> granted = new HashMap<>(atSource);
        granted.keySet().removeIf(this::isCopied);
        Set<Long> ended = atTarget.keySet().stream().filter(id -> !isCopied(id))
                .collect(Collectors.toSet());
        Optional<String> difference = Sets.union(granted.keySet(), ended).stream().findFirst().map(
                id -> "lease " + GoText.lease(id) + " " + describe(atSource.get(id))
                        + " at the source, and " + describe(atTarget.get(id)) + " at the target");
        target.changeLeases(granted, ended);
        atTarget.keySet().removeAll(ended);
        return difference;
    }

    private boolean isCopied(long id) {
        Long wanted = atSource.get(id);
        Long present = atTarget.get(id);
        return wanted != null && present != null
                && (wanted.equals(present) || (!move.target().isJangada() && wanted < present
                        && present <= RAISED_TTL_SECONDS_MAX));
    }

    private static String describe(@Nullable Long ttlSeconds) {
        return ttlSeconds == null ? "is missing" : "has a TTL of " + ttlSeconds + " s";
    }

    /** Empty if the source has no leases. */
    Optional<Long> shortestTtlSeconds() {
        return atSource.values().stream().min(Long::compare);
    }

    static List<LeaseGrantRequest> grants(Map<Long, Long> ttls) {
        return ttls.entrySet().stream().map(one -> LeaseGrantRequest.newBuilder()
                .setID(one.getKey()).setTTL(one.getValue()).build()).toList();
    }
}
