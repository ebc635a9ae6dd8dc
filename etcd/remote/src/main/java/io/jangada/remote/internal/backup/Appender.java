// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.backup;

import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupObservation;
import io.jangada.api.internal.BackupRevision;
import io.jangada.api.internal.BackupSegment;
import io.jangada.remote.internal.chain.Packing;
import io.jangada.remote.internal.chain.Segment;
import io.jangada.remote.internal.output.CommandFailure;
import io.jangada.remote.internal.output.GoText;
import io.jangada.remote.internal.reader.Calls;
import io.jangada.remote.internal.reader.Changes;
import io.jangada.remote.internal.reader.Changes.Revision;
import io.jangada.remote.internal.reader.NeedsSnapshot;
import io.jangada.remote.internal.reader.Side;
import io.jangada.remote.internal.reader.UserReader;
import io.jangada.server.internal.shared.text.FileErrors;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Turns rounds and their revisions into the next segments of a chain. While the destination fails, they wait. */
final class Appender implements AutoCloseable {
    /** A larger revision stays whole. */
    static final int SEGMENT_BYTES = 4 << 20;
    /** Rounds wait in memory, and their revisions in a temporary file. */
    static final long WAITING_BYTES_MAX = 16 << 20;
    /** A revision that arrives this much later than the next round was due has no known time. */
    private static final long LATE_MILLIS = 5_000;
    private static final int ROUND_BYTES = 256;
    private static final Duration STALL_MAX = Duration.ofSeconds(30);

    private final Job job;
    private final Changes changes;
    private final Supplier<Set<Long>> runs;
    /** The source had made the revisions up to this one before the watch began. */
    private final long unwatchedRevision;
    private final long recordedMillisAtStart;
    private final long startNanos = System.nanoTime();
    private final Deque<Round> rounds = new ArrayDeque<>();
    /** As of the last segment. */
    private final Map<Long, Long> leases = new HashMap<>();
    private boolean hasStoredRound;
    private Segment.Link last;
    /** A retry must write the same bytes, because the failed try may have succeeded. */
    private @Nullable Segment unconfirmed;

    /** The outcome of {@link #flush}. */
    enum Outcome {
        STORED, FAILED, TAKEN
    }

    /** Watches the revisions after {@code last}. */
    Appender(Job job, Side source, Segment.Link last, Supplier<Set<Long>> runs) {
        this.job = job;
        this.last = last;
        this.runs = runs;
        recordedMillisAtStart = last.header().getRecordedMillis();
        unwatchedRevision = source.revision();
        changes = Changes.watch(source, last.header().getRevision(), job.settings().tempDir(),
                job.settings().clock());
    }

    /** Call this first. If an older etcd compacts at the first revision before it has sent it, that revision lacks its deletions. */
    void requireWholeStart(Side source) {
        long start = last.header().getRevision();
        if (source.isJangada() || source.revision() == start) {
            return;
        }
        try {
            awaitRevisionAfter(start);
        } catch (NeedsSnapshot ignored) {
            return; // The first flush meets the same gap, and the caller records it then.
        }
        Changes.requireReachable(source, start, "backup");
    }

    Segment.Link last() {
        return last;
    }

    /** The leases as of the {@link #last} segment; empty until this object has stored a round. */
    Optional<Map<Long, Long>> leases() {
        return hasStoredRound ? Optional.of(Map.copyOf(leases)) : Optional.empty();
    }

    boolean isFull() {
        return rounds.stream()
                .mapToLong(round -> ROUND_BYTES
                        + 4L * round.seen().map(BackupObservation::getSerializedSize).orElse(0))
                .sum() >= WAITING_BYTES_MAX;
    }

    void add(Round round) {
        rounds.add(round);
    }

    /** The source has failed, perhaps for good. The next {@link #flush} stores all revisions that have arrived, and waits for no more. */
    void finish(Observer observer) {
        long received = changes.received();
        Round rest = rounds.stream().filter(round -> round.revision() > received).findFirst()
                .map(cut -> new Round(received, 0, cut.sinceMillis(), Optional.empty()))
                .orElse(observer.unobserved(received));
        rounds.removeIf(round -> round.revision() > received);
        if (received > (rounds.isEmpty()
                ? last.header().getRevision()
                : rounds.getLast().revision())) {
            rounds.add(rest);
        }
    }

    /** Stores the waiting rounds, unless the destination fails, or another command has taken the next segment's name. */
    Outcome flush() {
        try {
            while (!rounds.isEmpty()) {
                Segment next = unconfirmed == null
                        ? Segment.of(segment(rounds.getFirst()))
                        : unconfirmed;
                unconfirmed = next;
                if (!job.files().append(next)) {
                    return Outcome.TAKEN;
                }
                stored(next);
            }
            return Outcome.STORED;
        } catch (IOException failed) {
            if (failed instanceof AccessDeniedException
                    && job.status().restorable().getChain() == 0) {
                throw CommandFailure.error("cannot write to " + job.files().destination() + ": "
                        + FileErrors.message(failed));
            }
            job.failed("write to " + job.files().destination(), failed);
            return Outcome.FAILED;
        }
    }

    private void stored(Segment segment) {
        unconfirmed = null;
        last = segment.link();
        if (last.header().getRevision() >= rounds.getFirst().revision()) {
            rounds.remove().seen().ifPresent(seen -> {
                seen.getEndedLeasesList().forEach(leases::remove);
                leases.putAll(seen.getGrantedLeasesMap());
                hasStoredRound = true;
                job.status().stored(last.header());
            });
        }
    }

    private BackupSegment segment(Round round) {
        BackupHeader.Builder header = last.header().toBuilder().setNumber(last.next().number())
                .setPrevious(last.sha256())
                .setRecordedMillis(recordedMillisAtStart
                        + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos))
                .clearRuns().addAllRuns(runs.get());
        BackupSegment.Builder segment = BackupSegment.newBuilder();
        Map<Long, Long> granted = round.seen().map(BackupObservation::getGrantedLeasesMap)
                .orElse(Map.of());
        for (Revision revision : revisionsUpTo(round.revision())) {
            header.setRevision(revision.number())
                    .setTimeMillis(Math.max(header.getTimeMillis(), revision.arrivalMillis()));
            boolean isLate = revision.number() <= unwatchedRevision
                    || header.getTimeMillis()
                            - round.sinceMillis() > job.settings().round().toMillis() + LATE_MILLIS;
            segment.addRevisions(BackupRevision.newBuilder().setNumber(revision.number())
                    .addAllEvents(revision.events())
                    .setTimeMillis(header.getTimeMillis())
                    .setEarliestMillis(isLate ? round.sinceMillis() : 0));
            revision.events().stream().map(event -> event.getKv().getLease())
                    .forEach(id -> Optional.ofNullable(granted.get(id))
                            .ifPresent(ttl -> segment.putKeyTtls(id, ttl)));
        }
        if (header.getRevision() == round.revision()) {
            header.setTimeMillis(Math.max(header.getTimeMillis(), round.timeMillis()));
            round.seen().ifPresent(segment::setObservation);
        }
        if (segment.getObservation().hasUsers()) {
            header.setUsersStamp(UserReader.stampOf(segment.getObservation().getUsers()));
        }
        job.history().stamp(header);
        return segment.setHeader(header).build();
    }

    /* The revisions for one segment. Only the first can fail or wait, because the watch drops those that this has taken. */
    private List<Revision> revisionsUpTo(long end) {
        List<Revision> taken = new ArrayList<>();
        long bytes = 0;
        for (long at = last.header().getRevision(); at < end && bytes < SEGMENT_BYTES
                && (taken.isEmpty() || at < changes.received()); at++) {
            Revision next = awaitRevisionAfter(at);
            if (next.bytes() > Packing.FILE_BYTES_MAX / 2) {
                if (taken.isEmpty()) {
                    throw new NeedsSnapshot("revision " + (at + 1) + " exceeds "
                            + GoText.size(Packing.FILE_BYTES_MAX / 2));
                }
                break;
            }
            taken.add(next);
            bytes += next.bytes();
        }
        return taken;
    }

    private Revision awaitRevisionAfter(long revision) {
        return changes.after(revision, 1, Calls.deadline(STALL_MAX)).stream().findFirst()
                .orElseThrow(() -> Calls
                        .notYet("the watch of the source has stalled at revision " + revision));
    }

    @Override
    public void close() {
        changes.close();
    }
}
