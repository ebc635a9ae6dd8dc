// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupObservation;
import io.jangada.api.internal.BackupSource;
import io.jangada.api.internal.Users;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The rounds that wait for a segment, and the leases and users to which their changes apply. For the command's thread. */
final class Backlog {
    /** Rounds wait in memory, and their revisions in temporary files. */
    static final long BYTES_MAX = 16 << 20;
    private static final int ROUND_BYTES = 512;

    private final Deque<Round> rounds = new ArrayDeque<>();
    /** As of the last round that has left the queue. */
    private final Map<Long, Long> leases = new HashMap<>();
    /** Of the rounds that were skipped since the last stored one. */
    private @Nullable Users skippedUsers;
    /** Whether the chain's last observation is from this queue. */
    private boolean isBaseStored;
    private Round newest;
    /** Whether the newest round was left out of the queue. */
    private boolean isIdle;
    private long queuedMillis;

    Backlog(BackupHeader last) {
        newest = Round.unobserved(last.getRevision(), last.getTimeMillis(), last.getSource());
    }

    /** Queues {@code round} if it has found a change. */
    void add(Round round) {
        boolean hasChange = !round.isIdleAfter(newest);
        newest = round;
        isIdle = true;
        if (hasChange) {
            queueNewest();
        }
    }

    /** Queues the newest round even if it has found no change. */
    void queueNewest() {
        if (isIdle) {
            rounds.add(newest);
            queuedMillis = seenMillis();
            isIdle = false;
        }
    }

    /** Queues the revisions that have arrived after the newest round. */
    void addUnobserved(long revision) {
        if (revision > newest.revision()) {
            add(Round.unobserved(revision, seenMillis(), identity()));
        }
    }

    /** Queues a round that says nothing new about the source. */
    void addEmpty(BackupHeader last) {
        rounds.add(Round.unobserved(last.getRevision(), seenMillis(), last.getSource()));
    }

    /** The time of the source's last answer. */
    long seenMillis() {
        return Math.max(newest.timeMillis(), newest.sinceMillis());
    }

    BackupSource identity() {
        return newest.identity();
    }

    long idleMillis() {
        return seenMillis() - queuedMillis;
    }

    int count() {
        return rounds.size();
    }

    boolean isFull() {
        return rounds.stream().mapToLong(round -> ROUND_BYTES
                + 4L * round.seen().map(BackupObservation::getSerializedSize).orElse(0))
                .sum() >= BYTES_MAX;
    }

    Round first() {
        return rounds.getFirst();
    }

    /** The first round's observation, to follow {@code last}. Another command may have seen other leases, so then this lists all. */
    Optional<BackupObservation> observationAfter(BackupHeader last) {
        return first().seen()
                .map(seen -> isBaseStored ? seen : completed(seen, last.getUsersStamp()));
    }

    private BackupObservation completed(BackupObservation seen, Users storedStamp) {
        Map<Long, Long> all = new HashMap<>(leases);
        apply(seen, all);
        BackupObservation.Builder whole = seen.toBuilder().setHasAllLeases(true).clearEndedLeases()
                .putAllGrantedLeases(all);
        if (!seen.hasUsers() && skippedUsers != null
                && skippedUsers.getRevision() >= storedStamp.getRevision()) {
            whole.setUsers(skippedUsers);
        }
        return whole.build();
    }

    void removeStored() {
        rounds.remove().seen().ifPresent(seen -> {
            apply(seen, leases);
            skippedUsers = null;
            isBaseStored = true;
        });
    }

    /** Drops the rounds up to the last one that another command's {@code segment} covers. */
    void skipTo(BackupHeader segment) {
        isBaseStored = false;
        isIdle &= newest.revision() >= segment.getRevision()
                && newest.timeMillis() > segment.getTimeMillis();
        long keptCount = rounds.reversed().stream().takeWhile(round -> !round.isCoveredBy(segment))
                .count();
        while (rounds.size() > keptCount) {
            rounds.remove().seen().ifPresent(seen -> {
                apply(seen, leases);
                skippedUsers = seen.hasUsers() ? seen.getUsers() : skippedUsers;
            });
        }
    }

    /** The leases as of the chain's last segment; empty unless this command has stored them. */
    Optional<Map<Long, Long>> storedLeases() {
        return isBaseStored ? Optional.of(Map.copyOf(leases)) : Optional.empty();
    }

    private static void apply(BackupObservation seen, Map<Long, Long> leases) {
        if (seen.getHasAllLeases()) {
            leases.clear();
        }
        seen.getEndedLeasesList().forEach(leases::remove);
        leases.putAll(seen.getGrantedLeasesMap());
    }
}
