// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import io.grpc.Deadline;
import io.jangada.api.etcd.ResponseHeader;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.api.etcd.WatchResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the events on one connection belong to one history. A proxy can keep the connection while the cluster behind it is restored,
 * and then resumes the watch at the next revision, without a word (etcd: watchGrpcStream.run).
 *
 * <p>Such a cluster first shows a lower revision, term or index. If it has caught up before anybody asks, the watch has still paused, or
 * now comes from another member or term. So this class also compares the last events before the longest pauses, and after
 * each election.
 *
 * <p>etcd's grpc-proxy can hide a restore behind an election. So another term or member is a sign of a rollback if the earlier events are
 * compacted. After any sign of a rollback, a backup drops the revisions of its last round. After a sign from an election, it also buffers
 * nothing until DEST is available, and a move starts over.
 *
 * <p>The checks miss these rollbacks:
 * <ul>
 * <li>Clients write the compared events again, at the same revisions, but earlier events differ.
 * <li>The users change as often as before, but differently, and the index is not lower. A backup stores the present users at their next
 * change.
 * <li>Behind a proxy, the cluster passes its old revision between two polls, and the second poll fails.
 * <li>Behind a proxy, the cluster passes and compacts its old revision between two polls, and no key of the {@link Tail} differs. This is
 * still noticed if the term differs, and grpc-proxy lists itself as the member, which is its default.
 * <li>Behind a proxy, the cluster returns to exactly its old revision between two polls, and has its old term or has compacted a last
 * deletion. The next change or snapshot can reveal this.
 * </ul>
 *
 * <p>Thread-safe: one lock, which no call to the cluster holds. gRPC's threads add the events, and any thread may confirm them.
 */
public final class Continuity {
    /** A proxy takes longer to reach a restored member. gRPC alone waits about a second after a failed attempt. */
    static final long PAUSE_MILLIS_MIN = 500;
    /** Each costs a short comparison. */
    static final int PAUSES_MAX = 4;

    private record Pause(Tail before, long millis, boolean hasNewSender) {}

    private final List<Pause> unconfirmed = new ArrayList<>();
    /** By member ID. A proxy may ask another member each time, and one that lags is no rollback. */
    private final Map<Long, StatusResponse> statuses = new HashMap<>();
    private Tail tail;
    private ResponseHeader lastHeader = ResponseHeader.getDefaultInstance();
    private long lastMillis;
    /** The last Raft term in which the source is known to have had the tail; 0 before the first event or poll. */
    private long tailTerm;
    /** The Raft term at the latest {@link #confirm}; 0 before it. */
    private long confirmedTerm;
    private @Nullable String rollback;
    private boolean hasEnded;

    /** For the events after {@code start}. */
    public Continuity(Tail start) {
        tail = start;
    }

    /** The last events that have arrived. */
    public synchronized Tail tail() {
        return tail;
    }

    /** If no event is known or on its way, asks {@code source} for its last ones. The caller has proved that it has this history. */
    public void maybeReadTail(Side source, Path tempDir) {
        Tail known = tail();
        if (known.events().isEmpty() && source.revision() == known.revision()) {
            Tail read = Tail.read(source, known.revision(), tempDir);
            synchronized (this) {
                tail = tail.equals(known) ? read : tail;
            }
        }
    }

    /** Takes the next whole revisions. */
    synchronized void arrived(WatchResponse response, long millis) {
        ResponseHeader header = response.getHeader();
        boolean isSameSender = header.getMemberId() == lastHeader.getMemberId()
                && header.getRaftTerm() == lastHeader.getRaftTerm();
        long pauseMillis = isSameSender ? Math.abs(millis - lastMillis) : Long.MAX_VALUE;
        if (pauseMillis >= PAUSE_MILLIS_MIN) {
            boolean hasNewSender = (tailTerm != 0 && header.getRaftTerm() != tailTerm)
                    || (lastHeader.getMemberId() != 0
                            && header.getMemberId() != lastHeader.getMemberId());
            unconfirmed.add(new Pause(tail, pauseMillis, hasNewSender));
        }
        if (unconfirmed.size() > PAUSES_MAX) {
            unconfirmed
                    .remove(Collections.min(unconfirmed, Comparator.comparingLong(Pause::millis)));
        }
        tail = tail.plus(response.getEventsList());
        tailTerm = header.getRaftTerm();
        lastHeader = header;
        lastMillis = millis;
        notifyAll();
    }

    /** Throws if {@code source} shows a sign of a rollback, now or at an earlier call. Call this once a round. */
    public void confirm(Side source) {
        long received = tail().revision();
        Map<Long, StatusResponse> before = statuses();
        long revision = source.revision();
        StatusResponse status = source.freshStatus();
        StatusResponse last = before.getOrDefault(status.getHeader().getMemberId(), status);
        requireNoFall("revision", received, revision);
        requireNoFall("Raft term", last.getRaftTerm(), status.getRaftTerm());
        requireNoFall("Raft index", last.getRaftIndex(), status.getRaftIndex());
        Tail newest = tail();
        // After an election, a restored cluster may have reached the old revision, and stay idle there.
        boolean hasTail = isElection(status) && compare(source, newest) == Tail.Match.EQUAL;
        record(status, hasTail ? newest : null);
        confirmPauses(source);
    }

    private synchronized boolean isElection(StatusResponse status) {
        return confirmedTerm != 0 && status.getRaftTerm() != confirmedTerm;
    }

    private synchronized void record(StatusResponse status, @Nullable Tail proved) {
        statuses.put(status.getHeader().getMemberId(), status);
        confirmedTerm = status.getRaftTerm();
        if (tailTerm == 0 || tail.equals(proved)) {
            tailTerm = confirmedTerm;
        }
    }

    private synchronized Map<Long, StatusResponse> statuses() {
        return Map.copyOf(statuses);
    }

    private void requireNoFall(String what, long before, long now) {
        if (now < before) {
            noteRollback("its " + what + " has fallen from " + before + " to " + now);
        }
    }

    /** The part of {@link #confirm} that concerns the events that have arrived. It makes no call unless the watch has paused. */
    public void confirmPauses(Side source) {
        List<Pause> pauses = unconfirmed();
        for (Pause pause : pauses) {
            Tail before = pause.before();
            if (compare(source, before) != Tail.Match.UNKNOWN || before.events().isEmpty()) {
                continue;
            }
            // The newest tail may still have events from before the pause, and reads their keys at a revision that is not compacted.
            var _ = compare(source, tail());
            // Without a proxy, the open watch shows that the member has kept running, so another term is only an election.
            if (pause.hasNewSender() && MemberList.of(source).isOfProxy()) {
                noteRollback("its events come from another member or term after revision "
                        + before.revision() + ", which it has compacted");
            }
        }
        synchronized (this) {
            unconfirmed.removeAll(pauses);
            if (rollback != null) {
                throw Calls.notYet(
                        "the " + source.name() + " may have been rolled back: " + rollback);
            }
        }
    }

    private synchronized List<Pause> unconfirmed() {
        return List.copyOf(unconfirmed);
    }

    /** Like {@link #confirm}, and also compares the last events. */
    public void confirmTail(Side source) {
        var _ = compare(source, tail());
        confirm(source);
    }

    /* Notes a difference as a rollback. */
    private Tail.Match compare(Side source, Tail received) {
        Tail.Match match = received.compareWith(source);
        if (match == Tail.Match.DIFFERENT) {
            noteRollback("it no longer has the events up to revision " + received.revision());
        }
        return match;
    }

    private synchronized void noteRollback(String sign) {
        rollback = rollback == null ? sign : rollback;
    }

    /** Whether the events since the last successful {@link #confirm} may belong to another history. */
    public synchronized boolean isBroken() {
        return rollback != null;
    }

    /** Returns whether {@code revision} has arrived by {@code end}, and before {@link #end}. */
    public synchronized boolean awaitRevision(long revision, Deadline end) {
        try {
            while (tail.revision() < revision && !hasEnded && !end.isExpired()) {
                TimeUnit.NANOSECONDS.timedWait(this, end.timeRemaining(TimeUnit.NANOSECONDS));
            }
        } catch (InterruptedException _) {
            throw Calls.interrupted();
        }
        return tail.revision() >= revision;
    }

    /** No more events will arrive. */
    public synchronized void end() {
        hasEnded = true;
        notifyAll();
    }
}
