// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupObservation;
import io.jangada.api.internal.BackupRevision;
import io.jangada.api.internal.BackupSegment;
import io.jangada.api.internal.BackupWriter;
import io.jangada.backup.chain.Packing;
import io.jangada.backup.chain.Segment;
import io.jangada.backup.destination.DestinationFullException;
import io.jangada.server.internal.text.FileErrors;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.reader.Changes;
import io.jangada.toolclient.reader.Changes.Revision;
import io.jangada.toolclient.reader.Continuity;
import io.jangada.toolclient.reader.NeedsSnapshot;
import io.jangada.toolclient.reader.Side;
import io.jangada.toolclient.reader.Tail;
import io.jangada.toolclient.reader.UserReader;
import io.jangada.toolclient.reader.Watches;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Turns rounds and their revisions into the next segments of a chain. While the destination fails, they wait. */
final class Appender implements AutoCloseable {
    /** A larger revision stays whole. */
    static final int SEGMENT_BYTES = 4 << 20;
    /** A revision that arrives this much later than the next round was due has no known time. */
    private static final long LATE_MILLIS = 5_000;

    private final Job job;
    private final Watches watches;
    private final Backlog backlog;
    private Supplier<Set<Long>> runs = Set::of;
    /** The time without a connection to the source does not count. */
    private Duration recorded;
    private long recordedAtNanos;
    private boolean isStopping;
    private boolean mayHideDeletions;
    /** For a source that may hide deletions: the revisions up to this one arrived before any compaction at them. */
    private long wholeRevision;
    private Segment.Link last;
    /** A retry must write the same bytes, because the failed try may have succeeded. */
    private @Nullable Segment unconfirmed;

    /** The outcome of {@link #flush}. */
    enum Outcome {
        /** DEST has all rounds. */
        STORED,
        /** DEST has no free space. */
        FULL,
        /** DEST has failed in another way. */
        FAILED,
        /** Another command has written the next segment. */
        TAKEN,
        /** The remaining rounds belong to a newer chain. */
        REPLACED
    }

    Appender(Job job, Segment.Link last) {
        this.job = job;
        this.last = last;
        recorded = Duration.ofMillis(last.header().getRecordedMillis());
        backlog = new Backlog(last.header());
        watches = new Watches(Tail.of(last.header()), job.settings().tempDir(),
                job.settings().clock());
    }

    /** Watches the revisions after the {@link #tip}, which {@code source} must continue. */
    void follow(Side source, Supplier<Set<Long>> sourceRuns, Continuity continuity) {
        runs = sourceRuns;
        recordedAtNanos = System.nanoTime();
        continuity.maybeReadTail(source, job.settings().tempDir());
        mayHideDeletions = Changes.mayHideDeletions(source);
        watches.follow(source, continuity);
    }

    Segment.Link last() {
        return last;
    }

    /** Where the chain will end once the buffered revisions are stored. */
    BackupHeader tip() {
        Tail tail = watches.tail();
        return last.header().toBuilder().setRevision(tail.revision()).clearLastEvents()
                .addAllLastEvents(tail.events())
                .setTimeMillis(Math.max(last.header().getTimeMillis(), backlog.seenMillis()))
                .setSource(backlog.identity()).clearRuns().addAllRuns(runs.get()).build();
    }

    /** The leases as of the {@link #last} segment; empty unless this command has stored it. */
    Optional<Map<Long, Long>> leases() {
        return backlog.storedLeases();
    }

    int waitingCount() {
        return backlog.count();
    }

    /** Whether the waiting rounds leave no memory for another. */
    boolean isFull() {
        return backlog.isFull();
    }

    boolean canFollowAgain() {
        return !watches.continuity().isBroken() && !watches.isFull();
    }

    /** Waits for the revisions of {@code round}, and queues it if it has found a change. Throws after a rollback. */
    void add(Round round, Side source) {
        awaitRevision(round.revision(), source);
        watches.continuity().confirm(source);
        if (mayHideDeletions) {
            requireWholeRevisions(source);
        }
        backlog.add(round);
        long nowNanos = System.nanoTime();
        recorded = recorded.plusNanos(nowNanos - recordedAtNanos);
        recordedAtNanos = nowNanos;
    }

    /* Nothing shows whether a revision of this round arrived before or after its compaction. So that compaction counts as a gap. */
    private void requireWholeRevisions(Side source) {
        long received = watches.received();
        long compacted = source.compactRevision();
        if (compacted > Math.max(wholeRevision, last.header().getRevision())) {
            throw new NeedsSnapshot("the source has compacted revision " + compacted + ", and "
                    + source.product() + " may have hidden its deletions");
        }
        wholeRevision = received;
    }

    /** Throws if the watch has failed. */
    void awaitRevision(long revision, Side source) {
        watches.awaitRevision(source, revision);
    }

    /** Whether an idle round needs a segment. */
    boolean isHeartbeatDue() {
        return backlog.idleMillis() >= job.heartbeat().toMillis()
                || (backlog.count() == 0 && (job.history().hasNews(last.header())
                        || !runs.get().equals(Set.copyOf(last.header().getRunsList()))));
    }

    /** Queues the newest round even if it is idle. */
    void addHeartbeat() {
        backlog.queueNewest();
    }

    /** No more rounds will come. The last segment says so, and the next command need not stand by. */
    void markStop() {
        isStopping = true;
    }

    /** Queues a segment that only carries the stop mark. */
    void addEmptyRound() {
        backlog.addEmpty(last.header());
    }

    /** The source has failed, perhaps for good. Queues all revisions that have arrived, unless two histories may meet in them. */
    void unfollow() {
        watches.cancel();
        watches.continuity().end();
        long whole = mayHideDeletions ? wholeRevision : watches.received();
        if (!watches.continuity().isBroken() && whole > last.header().getRevision()) {
            backlog.addUnobserved(whole);
        }
    }

    /** Whether another command's {@code segment} follows the last one, and has the same events as far as they are buffered. */
    boolean matches(Segment segment) {
        return segment.header().getPrevious().equals(last.sha256())
                && segment.content().getRevisionsList().stream()
                        .takeWhile(stored -> stored.getNumber() <= watches.received())
                        .allMatch(stored -> stored.getEventsList()
                                .equals(watches.read(stored.getNumber()).events()));
    }

    /** Continues after another command's segment, and drops the rounds that it covers. The caller has proved that it has this history. */
    void skipTo(Segment.Link other) {
        last = other;
        unconfirmed = null;
        recorded = Duration.ofMillis(other.header().getRecordedMillis());
        backlog.skipTo(other.header());
        watches.dropTo(other.header().getRevision());
    }

    /** Stores the waiting rounds, unless the destination fails, or another command has taken the next segment's name. */
    Outcome flush() {
        try {
            while (backlog.count() > 0) {
                Segment next = unconfirmed == null
                        ? Segment.of(segment(backlog.first()))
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
            return failed instanceof DestinationFullException ? Outcome.FULL : Outcome.FAILED;
        }
    }

    private void stored(Segment segment) {
        unconfirmed = null;
        last = segment.link();
        watches.dropTo(last.header().getRevision());
        if (last.header().getRevision() >= backlog.first().revision()) {
            backlog.removeStored();
        }
        if (segment.content().hasObservation()) {
            job.status().stored(last.header());
        }
    }

    private BackupSegment segment(Round round) {
        BackupHeader.Builder header = last.header().toBuilder().setNumber(last.next().number())
                .setPrevious(last.sha256())
                .setRecordedMillis(recorded.toMillis()).setSource(round.identity())
                .clearRuns().addAllRuns(runs.get());
        BackupWriter.Builder writer = BackupWriter.newBuilder().setNumber(header.getNumber())
                .setLagMillis(job.settings().lagMax().toMillis())
                .setHeartbeatMillis(job.heartbeat().toMillis());
        Optional<BackupObservation> seen = backlog.observationAfter(last.header());
        BackupSegment.Builder segment = BackupSegment.newBuilder();
        Map<Long, Long> granted = seen.map(BackupObservation::getGrantedLeasesMap)
                .orElse(Map.of());
        Tail tail = Tail.of(last.header());
        for (Revision revision : revisionsUpTo(round.revision())) {
            tail = tail.plus(revision.events());
            header.setRevision(revision.number())
                    .setTimeMillis(Math.max(header.getTimeMillis(), revision.arrivalMillis()));
            boolean isLate = watches.isUnwatched(revision)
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
        // A chain without events gets those that the source has named. The watch may have passed this segment by now.
        header.clearLastEvents().addAllLastEvents(
                tail.events().isEmpty()
                        ? watches.continuity().tail().upTo(tail.revision()).events()
                        : tail.events());
        if (header.getRevision() == round.revision()) {
            header.setTimeMillis(Math.max(header.getTimeMillis(), round.timeMillis()));
            seen.ifPresent(segment::setObservation);
            writer.setObservedHash(round.observedHash())
                    .setHasStopped(isStopping && backlog.count() == 1);
        }
        if (segment.getObservation().hasUsers()) {
            header.setUsersStamp(UserReader.stampOf(segment.getObservation().getUsers()));
        }
        job.history().stamp(header.setWriter(writer));
        return segment.setHeader(header).build();
    }

    /* The revisions for one segment. */
    private List<Revision> revisionsUpTo(long end) {
        List<Revision> taken = new ArrayList<>();
        long bytes = 0;
        for (long at = last.header().getRevision(); at < end && bytes < SEGMENT_BYTES; at++) {
            Revision next = watches.read(at + 1);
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

    @Override
    public void close() {
        long stored = last.header().getRevision();
        boolean isCleanStop = isStopping && backlog.count() == 0;
        if (watches.received() > stored && !isCleanStop) {
            job.say("warning: discarding the buffered revisions " + (stored + 1) + " to "
                    + watches.received()
                    + ", which this command could not add to backup chain "
                    + last.header().getChain()
                    + "; \"jangada backup list\" shows what you can restore");
        }
        watches.continuity().end();
        watches.close();
    }
}
