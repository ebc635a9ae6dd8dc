// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.restore;

import com.google.protobuf.ByteString;
import io.jangada.api.internal.BackupManifest;
import io.jangada.api.internal.BackupObservation;
import io.jangada.api.internal.BackupRevision;
import io.jangada.api.internal.Users;
import io.jangada.backup.chain.DamagedFileException;
import io.jangada.backup.chain.Segment;
import io.jangada.backup.chain.Span;
import io.jangada.server.internal.etcdfiles.SnapshotContent;
import io.jangada.toolclient.output.CommandFailure;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;

/** Follows the segments after a snapshot up to a moment. It finds the revision, and the compaction, leases and users that belong to it. */
final class Replay {
    /** For a lease that was granted and ended between two observations. */
    static final long UNKNOWN_TTL_SECONDS = 60;

    private final BackupManifest manifest;
    private final Span span;
    private final Moment moment;
    private final Moments moments;
    private final Map<Long, Long> leases;
    /** The leases that keys may have, although the last observation lacks them. */
    private final Map<Long, Long> unlisted = new HashMap<>();
    private Users users = Users.getDefaultInstance();
    private long revision;
    private long timeMillis;
    private long compactRevision;
    private boolean hasObservedAfterSnapshot;
    private boolean isDone;
    private ByteString previous;

    Replay(BackupManifest manifest, Span span, Moment moment, Moments moments) {
        this.manifest = manifest;
        this.span = span;
        this.moment = moment;
        this.moments = moments;
        leases = new HashMap<>(manifest.getLeasesMap());
        compactRevision = manifest.getCompactRevision();
        previous = span.start().getPrevious();
        revision = span.start().getRevision();
        timeMillis = span.start().getTimeMillis();
        if (moment instanceof Moment.AtRevision(long wanted) && wanted < revision) {
            revision = wanted;
            timeMillis = 0;
            isDone = true;
        }
    }

    BackupManifest manifest() {
        return manifest;
    }

    /** The segments to {@link #add}, until the replay {@link #isDone}. */
    List<Long> segmentNumbers() {
        return LongStream.rangeClosed(span.start().getNumber() + 1, span.end().getNumber()).boxed()
                .toList();
    }

    /** Whether all further segments lie after the moment. */
    boolean isDone() {
        return isDone;
    }

    void add(Segment segment) throws DamagedFileException {
        segment.requireAfter(previous);
        previous = segment.sha256();
        unlisted.putAll(segment.content().getKeyTtlsMap());
        for (BackupRevision next : segment.content().getRevisionsList()) {
            if (next.getNumber() > revision && !advanceTo(next.getNumber(), next.getTimeMillis())) {
                requireKnownTime(next);
                return;
            }
        }
        if (advanceTo(segment.header().getRevision(), segment.header().getTimeMillis())
                && segment.content().hasObservation()) {
            observe(segment.content().getObservation());
            hasObservedAfterSnapshot = segment.header().getRevision() > span.start().getRevision()
                    || segment.header().getTimeMillis() >= span.start().getTimeMillis();
        }
    }

    /* Returns false, and ends the replay, if that would pass the moment. */
    private boolean advanceTo(long nextRevision, long nextMillis) {
        isDone = switch (moment) {
            case Moment.AtRevision(long wanted) -> nextRevision > wanted;
            case Moment.AtTime time -> nextMillis > time.millis() && nextRevision >= revision;
            case Moment.Latest _ -> false;
        };
        if (!isDone && nextRevision >= revision) {
            revision = nextRevision;
            timeMillis = nextMillis;
        }
        return !isDone;
    }

    private void requireKnownTime(BackupRevision next) {
        if (moment instanceof Moment.AtTime time && next.getEarliestMillis() != 0
                && time.millis() > Math.max(next.getEarliestMillis(),
                        span.start().getTimeMillis())) {
            throw CommandFailure.error(moments.text(moment)
                    + " is ambiguous: the backup process was not receiving changes from "
                    + moments.text(next.getEarliestMillis()) + " to "
                    + moments.text(next.getTimeMillis())
                    + ". The revisions in that interval have no exact times. Choose a different time or a revision"
                    + " number. For example, --at "
                    + revision
                    + " selects the last revision known to be older than the requested time");
        }
    }

    private void observe(BackupObservation seen) {
        unlisted.clear();
        for (long id : seen.getHasAllLeases()
                ? List.copyOf(leases.keySet())
                : seen.getEndedLeasesList()) {
            Optional.ofNullable(leases.remove(id)).ifPresent(ttl -> unlisted.put(id, ttl));
        }
        leases.putAll(seen.getGrantedLeasesMap());
        compactRevision = Math.max(compactRevision, seen.getCompactRevision());
        users = seen.hasUsers() ? seen.getUsers() : users;
    }

    long revision() {
        return revision;
    }

    long timeMillis() {
        return timeMillis;
    }

    long compactRevision() {
        return compactRevision;
    }

    /** The leases that were last seen, and those that the keys need. */
    Map<Long, Long> leases(SnapshotContent snapshot, Set<Long> ofKeys) {
        Map<Long, Long> all = new HashMap<>(hasObservedAfterSnapshot ? leases : snapshot.leases());
        Map<Long, Long> known = snapshot.leases();
        known.putAll(unlisted);
        known.putAll(leases);
        ofKeys.forEach(id -> all.putIfAbsent(id, known.getOrDefault(id, UNKNOWN_TTL_SECONDS)));
        return all;
    }

    /** The newer users. Of all changes, only "auth enable" keeps their revision (etcd: authStore.AuthEnable). */
    Users users(SnapshotContent snapshot) {
        return Collections.max(List.of(snapshot.users(), users),
                Comparator.comparingLong(Users::getRevision).thenComparing(Users::getEnabled));
    }
}
