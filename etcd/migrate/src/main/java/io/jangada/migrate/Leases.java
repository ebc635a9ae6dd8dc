// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.reader.Changes.Revision;
import io.jangada.toolclient.reader.LeaseReader;
import io.jangada.toolclient.reader.Side;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps the leases of the target equal to the source's. No watch shows them, so this compares their lists. */
final class Leases {
    /** The TTL of a lease that has ended before the target got its keys. The replay deletes them. */
    private static final long ENDED_TTL_SECONDS = 3_600;

    /** etcd raises a TTL to one and a half election timeouts, each of at most 50 s (etcd: NewServer, maxElectionMs). */
    private static final long RAISED_TTL_SECONDS_MAX = 75;
    private static final int REREAD_LEASES_MAX = 32;

    private final Move move;
    private final Target target;
    private final Consumer<Set<Long>> onGrant;
    /* The TTLs in seconds, by ID. A client can grant an ID again with another TTL, and the list of IDs does not show that. */
    private final Map<Long, Long> atSource = new LinkedHashMap<>();
    private final Map<Long, Long> atTarget = new HashMap<>();

    Leases(Move move, Target target) {
        this(move, target, _ -> {});
    }

    /** @param onGrant gets the IDs that the target may have granted just now */
    Leases(Move move, Target target, Consumer<Set<Long>> onGrant) {
        this.onGrant = onGrant;
        this.move = move;
        this.target = target;
        read();
    }

    /** Reads both lists. The target's comes first: then a lease that only the target has is one that has ended. */
    void read() {
        read(move.target(), atTarget);
        atSource.keySet().removeIf(id -> !isCopied(id)); // Never copy an outdated TTL.
        read(move.source(), atSource);
    }

    /** Makes the next {@link #read} ask again for the TTLs that it read longest ago. */
    void forgetOldestTtls() {
        atSource.keySet().stream().limit(REREAD_LEASES_MAX).toList().forEach(atSource::remove);
    }

    private static void read(Side side, Map<Long, Long> known) {
        Set<Long> ids = LeaseReader.ids(side);
        known.keySet().retainAll(ids);
        readTtls(side, ids, known);
    }

    private static void readTtls(Side side, Set<Long> ids, Map<Long, Long> known) {
        known.putAll(LeaseReader.ttls(side, Sets.difference(ids, known.keySet())));
    }

    /**
    * Grants the leases that the keys of {@code revisions} need. Returns how many of the revisions the target may now apply; at least one.
    *
    * <p>etcd can replace a lease only while it has no keys. For an ID that was granted again, the last such moment is just before the
    * first put with the new lease. A standby can change a TTL at any time.
    */
    int grantFor(List<Revision> revisions) {
        Set<Long> asked = revisions.stream().flatMap(Leases::usedBy)
                .filter(id -> !move.target().isJangada() || !atTarget.containsKey(id))
                .collect(Collectors.toSet());
        atSource.keySet().removeAll(asked);
        readTtls(move.source(), asked, atSource);
        if (!move.target().isJangada()) { // etcd ignores the grant of a lease that it has.
            readTtls(move.target(), asked, atTarget);
        }
        Map<Long, Long> missing = Maps.toMap(Sets.difference(asked, atTarget.keySet()),
                this::wantedTtl);
        change(missing, Set.of());
        atTarget.putAll(missing);

        Set<Long> outdated = usedBy(revisions.getFirst()).filter(this::hasOtherTtl)
                .collect(Collectors.toSet());
        if (!outdated.isEmpty()) {
            change(Maps.toMap(outdated, this::wantedTtl), outdated);
            readTtls(move.target(), outdated, atTarget);
        }
        return 1 + (int) revisions.stream().skip(1)
                .takeWhile(one -> usedBy(one).noneMatch(this::hasOtherTtl)).count();
    }

    private static Stream<Long> usedBy(Revision revision) {
        return revision.events().stream().map(event -> event.getKv().getLease())
                .filter(id -> id != 0);
    }

    private long wantedTtl(long id) {
        return atSource.getOrDefault(id, ENDED_TTL_SECONDS);
    }

    private boolean hasOtherTtl(long id) {
        return atSource.containsKey(id) && !isCopied(id);
    }

    private void change(Map<Long, Long> granted, Set<Long> ended) {
        try {
            target.changeLeases(granted, ended);
            atTarget.keySet().removeAll(ended);
        } finally {
            onGrant.accept(granted.keySet());
        }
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
        change(granted, ended);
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
