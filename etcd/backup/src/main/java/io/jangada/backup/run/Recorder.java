// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import com.google.protobuf.ByteString;
import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.DamagedFileException;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.chain.Lineage;
import io.jangada.backup.chain.ReadableEnds;
import io.jangada.backup.chain.Segment;
import io.jangada.backup.chain.SegmentReader;
import io.jangada.backup.identity.Identities;
import io.jangada.server.internal.text.FileErrors;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.reader.Side;
import io.jangada.toolclient.reader.Tail;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * This command's part in one chain: it writes, or it stands by. In both roles it follows the source and buffers all that DEST lacks. So a
 * takeover keeps the revisions and their times, and the buffer outlasts a connection. For the command's thread.
 */
final class Recorder implements AutoCloseable {
    private final Job job;
    private final Side source;
    private final Upkeep upkeep;
    private final Appender appender;
    /** The last one that was followed. */
    private @Nullable Connection connection;
    private boolean isFollowing;
    /** Null while this command is the writer. */
    private @Nullable Takeover takeover;
    /** Whether the last segment has come from another command while this one stood by. */
    private boolean hasSeenWriter;
    private boolean hasStoppedWaiting;
    private boolean hasFailed;
    private long snapshotMillis;

    /** The outcome of {@link #store}. */
    enum State {
        /** DEST has all changes. */
        STORED,
        /** Another command still has time to store the changes. */
        WAITING,
        /** DEST has failed. */
        FAILED,
        /** This recorder cannot continue, and the command must find the source's chain again. */
        LOST
    }

    /** Begins as the writer after {@code last}. */
    Recorder(Job job, Side source, Upkeep upkeep, Segment.Link last) {
        this.job = job;
        this.source = source;
        this.upkeep = upkeep;
        appender = new Appender(job, last);
    }

    /** Stands by, unless the writer of the last segment has stopped or is overdue. */
    void yieldToLiveWriter() {
        Takeover rule = new Takeover(last().header(), job.nowMillis(), job.settings());
        if (!rule.isDue()) {
            takeover = rule;
            job.history().stoodByAtStart(last().header());
            job.status().stored(last().header());
            job.say("standing by: another \"backup run\" process may still be writing backup chain "
                    + last().header().getChain()
                    + ". This process takes over if the other one stops writing");
        }
    }

    Segment.Link last() {
        return appender.last();
    }

    /** Where the chain will end once the buffered revisions are stored. */
    BackupHeader tip() {
        return appender.tip();
    }

    boolean isWriter() {
        return takeover == null;
    }

    /** Returns whether this recorder may follow the source on its new connection. This needs no answer from DEST. */
    boolean tryResume() {
        BackupHeader tip = tip();
        return appender.canFollowAgain() && source.hasRunSince(tip.getRunsList())
                && Identities.doubt(tip, source).isEmpty()
                && ChainEnd.proved(new Segment.Link(tip, ByteString.EMPTY), source,
                        job.settings().clock()).state() == ChainState.CURRENT
                && job.proof(source).compareTail(tip) == Tail.Match.EQUAL;
    }

    /** Follows the source on its present connection, until {@link #unfollow}. */
    void follow() {
        Connection next = new Connection(job, source, Tail.of(tip()));
        if (connection != null) {
            connection.end(next);
        }
        connection = next;
        isFollowing = true;
        appender.follow(source, connection::runs, connection.continuity());
    }

    /** The writer also stores its last idle round, so that the chain covers the time up to the source's failure. */
    void unfollow() {
        isFollowing = false;
        if (takeover == null) {
            appender.addHeartbeat();
        } else {
            takeover.sawFailure();
        }
        appender.unfollow();
    }

    /** Checks all endpoints, and then {@linkplain #addRound adds a round}. */
    boolean observe(Function<BackupHeader, Round> observer) {
        Objects.requireNonNull(connection).checkEndpoints();
        return addRound(observer);
    }

    /** Adds the round that {@code observer} makes after the given segment; false if there is no memory for it. */
    boolean addRound(Function<BackupHeader, Round> observer) {
        if (appender.isFull()) {
            appender.awaitRevision(source.revision(), source);
            return false;
        }
        // The other command's clock may be ahead, which is no step of this command's clock.
        appender.add(
                observer.apply(isWriter() ? last().header() : BackupHeader.getDefaultInstance()),
                source);
        long newestMillis = job.status().snapshotMillis();
        if (isWriter() && (appender.isHeartbeatDue() || newestMillis != snapshotMillis)) {
            appender.addHeartbeat();
        }
        snapshotMillis = newestMillis;
        return true;
    }

    /** The newest round was the last. */
    void markStop() {
        appender.markStop();
        if (isWriter()) {
            appender.addHeartbeat();
        }
    }

    /** Like {@link #markStop}, after {@link #unfollow}. */
    void markStopWithoutSource() {
        markStop();
        try {
            // A chain that grows after a newer one began would look like a second live cluster.
            if (isWriter() && !hasBacklog() && last().header().getNumber() > 0 && isNewestChain()) {
                appender.addEmptyRound();
            }
        } catch (IOException failed) {
            job.say("warning: cannot record the clean shutdown in DEST, so the next \"backup run\" may wait before"
                    + " it writes: " + FileErrors.message(failed));
        }
    }

    /** From now on, {@link #store} takes the chain over if DEST lacks a change. */
    void stopWaiting() {
        hasStoppedWaiting = true;
    }

    boolean hasBacklog() {
        return appender.waitingCount() > 0;
    }

    /** Stores the changes, or checks that the writer does. Call this at most once a round. */
    State store() {
        return takeover == null ? write() : standBy(takeover);
    }

    /** Starts the snapshots and checks that are due. */
    void keepUp() {
        upkeep.maybeRun(last(), isWriter() && isFollowing ? appender::leases : Optional::empty,
                Objects.requireNonNull(connection));
    }

    private State write() {
        boolean isLateHeartbeat = !isFollowing
                && tip().getRevision() == last().header().getRevision();
        Appender.Outcome outcome = hasBacklog()
                ? new StaleWriter(job, last().header()).obstacle(isLateHeartbeat)
                        .orElseGet(appender::flush)
                : Appender.Outcome.STORED;
        if (hasFailed && outcome == Appender.Outcome.STORED) {
            job.say("writing again at revision " + last().header().getRevision());
        }
        hasFailed = outcome == Appender.Outcome.FAILED || outcome == Appender.Outcome.FULL;
        // A command that has never stored a segment may only be misconfigured, and must not prune for that.
        if (outcome == Appender.Outcome.FULL || (hasFailed && appender.leases().isPresent())) {
            upkeep.writeFailed();
        }
        return switch (outcome) {
            case STORED ->
                connection != null && connection.isOvertaken() ? State.LOST : State.STORED;
            case FAILED, FULL -> State.FAILED;
            case REPLACED -> State.LOST;
            case TAKEN -> {
                takeover = new Takeover(last().header(), job.nowMillis(), job.settings());
                // Another cluster may have taken the number of a new chain.
                yield last().header().getNumber() == 0 ? State.LOST : State.WAITING;
            }
        };
    }

    private State standBy(Takeover rule) {
        try {
            if ((hasBacklog() || rule.isDue())
                    && !skipStoredRounds(rule)) {
                return State.LOST;
            }
            if (rule.isDue() || (hasStoppedWaiting && hasBacklog())) {
                return continuesChain() ? takeOver() : State.LOST;
            }
            rule.tick(appender.waitingCount());
            return hasBacklog() ? State.WAITING : State.STORED;
        } catch (IOException failed) {
            rule.sawFailure();
            job.failed("read " + job.files().destination(), failed);
            return State.FAILED;
        }
    }

    /* Returns false if the chain's end is damaged, or belongs to another source. */
    private boolean skipStoredRounds(Takeover rule) throws IOException {
        Chain newer = job.files().chain(last().next().chain(), last().next().number());
        if (newer.files().isEmpty()) {
            appender.skipTo(last());
            return true;
        }
        Optional<Segment.Link> end = newer.last()
                .filter(link -> link.header().getNumber() == newer.lastNumber())
                .filter(link -> Lineage.shareRun(link.header(), tip()))
                .filter(link -> !isFollowing || Identities.doubt(link.header(), source).isEmpty());
        if (end.isEmpty()) {
            return false;
        }
        requireExclusiveCreate(FileName.of(end.get().header(), FileName.Kind.SEGMENT));
        if (end.get().header().getRevision() == last().header().getRevision()) { // No event needs a comparison.
            skipTo(end.get(), rule);
            return true;
        }
        if (isFollowing) {
            appender.awaitRevision(end.get().header().getRevision(), source);
        }
        return skipEqualSegments(newer, rule);
    }

    /* Two commands coordinate only by creating files. On a store that replaces files, they would lose each other's revisions. */
    private void requireExclusiveCreate(FileName others) throws IOException {
        if (!hasSeenWriter && !job.files().destination().refusesToReplace(others.toString())) {
            throw CommandFailure.error("another \"backup run\" process is writing to "
                    + job.files().destination()
                    + ", and this store has no conditional writes (If-None-Match)."
                    + " Run only one process on it");
        }
    }

    /* A reverted VM has the source's run. So only the events show whose segments these are. */
    private boolean skipEqualSegments(Chain newer, Takeover rule) throws IOException {
        long received = tip().getRevision();
        try (SegmentReader segments = newer.read(newer.numbers(FileName.Kind.SEGMENT))) {
            while (segments.hasNext() && last().header().getRevision() <= received) {
                Segment next = segments.next();
                if (!appender.matches(next)) {
                    job.say("warning: the backup file " + last().next()
                            + " was written by a different process, and does not match this cluster's history."
                            + " This command now checks whether it can continue the existing chain of backup"
                            + " files, or must start a new one");
                    return false;
                }
                skipTo(next.link(), rule);
            }
            return last().header().getRevision() <= received;
        } catch (DamagedFileException damaged) {
            job.say("warning: " + damaged.getMessage());
            return false;
        }
    }

    private void skipTo(Segment.Link link, Takeover rule) {
        if (!hasSeenWriter) {
            job.say("another command appends to chain " + link.header().getChain()
                    + "; this one takes over when that one stops");
        }
        hasSeenWriter = true;
        job.history().stoodBy();
        appender.skipTo(link);
        rule.sawSegment(link.header());
        job.status().stored(link.header());
    }

    /* The writer may have moved to a newer chain. A gap does not matter, because this command has buffered the revisions. */
    private boolean continuesChain() throws IOException {
        return !isFollowing || ReadableEnds.of(job.files().chainsAfter(last().header().getChain()))
                .stream().noneMatch(end -> Lineage.shareRun(end, tip()));
    }

    private boolean isNewestChain() throws IOException {
        return job.files().chainsAfter(last().header().getChain()).isEmpty();
    }

    private State takeOver() {
        job.say("taking over chain " + last().header().getChain() + " at revision "
                + last().header().getRevision() + ": this process now writes the backup");
        takeover = null;
        hasSeenWriter = false;
        appender.addHeartbeat();
        return write();
    }

    @Override
    public void close() {
        if (connection != null) {
            connection.end(null);
        }
        appender.close();
    }
}
