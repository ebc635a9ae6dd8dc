// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import com.google.common.collect.Comparators;
import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.ChainFiles;
import io.jangada.backup.chain.Lineage;
import io.jangada.backup.chain.ReadableEnds;
import io.jangada.backup.chain.Segment;
import io.jangada.backup.identity.Identities;
import io.jangada.backup.retention.Inventory;
import io.jangada.backup.run.Recorder.State;
import io.jangada.server.internal.text.FileErrors;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.NeedsSnapshot;
import io.jangada.toolclient.reader.Retries;
import io.jangada.toolclient.reader.Side;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps a continuous backup of one cluster. After each failure of the source, it proves again that the source continues its chain. */
public final class Backup {
    /** After a stop, a command that stands by gives the writer this long for the last changes. */
    private static final Duration LAST_PAUSE_MAX = Duration.ofSeconds(1);

    private final Job job;
    private final Side source;
    private final Retries retries;
    private final CountDownLatch stop = new CountDownLatch(1);
    /** Null until the command has found its chain, and after it has left that chain. */
    private @Nullable Recorder recorder;
    /** Why no watch can continue the recorder's revisions. */
    private @Nullable NeedsSnapshot gap;
    /** Where this command has left a chain as its writer. */
    private @Nullable ChainEnd known;
    /** The last segment of the last chain that this command has written, or stood by for. */
    private BackupHeader left = BackupHeader.getDefaultInstance();
    private Deadline nextRound = Calls.deadline(Duration.ZERO);
    private boolean hasListed;
    private boolean hasLastRound;

    /** Prepares the backup, without a call to the cluster or the destination. The caller closes both. */
    public Backup(EtcdClient client, ChainFiles files, BackupSettings settings) {
        this(client, new Job(files, settings, new BackupStatus()));
    }

    Backup(EtcdClient client, Job job) {
        this.job = job;
        source = new Side("source", client, System::nanoTime);
        retries = new Retries(job::say);
    }

    public BackupStatus status() {
        return job.status();
    }

    /** Lets {@link #run} store one more round, and return. For any thread. */
    public void stop() {
        stop.countDown();
    }

    /** After {@link #run}, on its thread: whether DEST has all changes up to the stop. */
    public boolean hasLastRound() {
        return hasLastRound;
    }

    /**
     * Blocks until {@link #stop}.
     *
     * @throws CommandFailure if the operator must act, or the thread is interrupted
     */
    public void run() {
        try (Upkeep upkeep = new Upkeep(job)) {
            retries.run(Retries.FOR_EVER, () -> {
                try {
                    recordUntilStop(upkeep);
                } catch (StatusRuntimeException failed) {
                    hasLastRound = false;
                    job.status().failed();
                    throw failed;
                } catch (IOException failed) {
                    hasLastRound = false;
                    job.status().failed();
                    String reason = "cannot read " + job.files().destination() + ": "
                            + FileErrors.message(failed);
                    throw hasListed ? Calls.notYet(reason) : CommandFailure.error(reason);
                }
            });
        } catch (StatusRuntimeException refused) {
            throw CommandFailure.error(Calls.text(refused)
                    + (refused.getStatus().getCode() == Status.Code.PERMISSION_DENIED
                            ? "; the user needs the root role"
                            : ""));
        } finally {
            if (recorder != null) {
                recorder.close();
            }
        }
    }

    private void recordUntilStop(Upkeep upkeep) throws IOException {
        if (recorder != null && nextRound.isExpired()) {
            storeWithoutSource(recorder);
        }
        while (!isStopped()) {
            source.connect();
            source.userNames(); // Without the role root, no snapshot would ever succeed.
            source.requireOneProcessPerMember();
            if (source.hasSeveralLeaders()) {
                source.stayWith(knownRuns());
            }
            if (recorder == null) {
                recorder = open(upkeep);
                record(recorder);
            } else if (gap == null && recorder.tryResume()) {
                job.say("continuing chain " + recorder.last().header().getChain() + " at revision "
                        + recorder.last().header().getRevision());
                record(recorder);
            } else {
                storeRestAndLeave(recorder);
            }
        }
        if (recorder != null) {
            recorder.markStopWithoutSource();
            storeRestAndLeave(recorder);
        }
    }

    /* The runs of this command's chain. At its start, those of each chain in DEST, the newest first. */
    private List<List<Long>> knownRuns() throws IOException {
        BackupHeader own = recorder == null ? left : recorder.tip();
        return own.getChain() != 0
                ? List.of(own.getRunsList())
                : ReadableEnds.of(job.files().chains()).reversed().stream()
                        .map(BackupHeader::getRunsList).toList();
    }

    private Recorder open(Upkeep upkeep) throws IOException {
        Segment.Link last = lastSegment();
        BackupHeader header = last.header();
        boolean isNew = header.getNumber() == 0;
        job.say((isNew ? "beginning" : "continuing") + " chain " + header.getChain()
                + " at revision " + header.getRevision()
                + (isNew ? ": " + header.getReason() : ""));
        Recorder opened = new Recorder(job, source, upkeep, last);
        if (!isNew && (known == null || !known.last().equals(last))) {
            opened.yieldToLiveWriter();
        }
        return opened;
    }

    /* The segment to append to. A new chain has none, and gets a header with the number 0. */
    private Segment.Link lastSegment() throws IOException {
        List<Chain> chains = job.files().chains();
        boolean isNewcomer = !hasListed;
        hasListed = true;
        ChainEnd end = ChainEnd.find(job.files().withoutForgotten(chains), source, job, left);
        if (isNewcomer && mayWriterCloseGap(end)) {
            job.history().stoodByAtStart(end.last().header());
            job.say("waiting: another \"backup run\" process is writing backup chain "
                    + end.last().header().getChain()
                    + ". The cluster has compacted the next revisions, so this process cannot read them. The other"
                    + " process may still add them to the backup");
            awaitStop(Calls.deadline(
                    new Takeover(end.last().header(), job.nowMillis(), job.settings()).patience()));
            return lastSegment();
        }
        if (end.state() == ChainState.CURRENT && known != null && known.last().equals(end.last())) {
            end = known; // Only the watch shows some gaps.
        }
        if (end.state() == ChainState.CURRENT) {
            return end.last();
        }
        if (end.state() != ChainState.NONE) {
            job.status().leftGap();
        }
        return begin(end, chains);
    }

    private Segment.Link begin(ChainEnd end, List<Chain> chains) throws IOException {
        List<BackupHeader> ends = ReadableEnds.of(chains);
        long highest = Stream
                .concat(chains.stream().map(Chain::number), job.files().forgotten().stream())
                .reduce(0L, Math::max);
        BackupHeader.Builder first = BackupHeader.newBuilder().setCluster(source.clusterId())
                .setChain(job.chainAfter().applyAsLong(highest))
                .setUsersStamp(Observer.userReader(job, source).stamp()).addAllRuns(source.runs())
                .setRecordedMillis(
                        ends.stream().mapToLong(BackupHeader::getRecordedMillis).max().orElse(0))
                .setSource(Identities.read(source)).setTimeMillis(job.nowMillis())
                .setRevision(source.revision());
        end.describe(first, Lineage.of(chains, ends));
        job.history().inherit(first, chains, Inventory.ofEnds(ends));
        return new Segment.Link(first.build(), ByteString.EMPTY);
    }

    /* A new chain would take the backup away from a live writer. */
    private boolean mayWriterCloseGap(ChainEnd end) {
        BackupHeader last = end.last().header();
        return end.link() == Lineage.Link.RUN
                && !new Takeover(last, job.nowMillis(), job.settings()).isDue()
                && source.compactRevision() > last.getRevision();
    }

    /* Returns after a stop, or if the chain is lost. */
    private void record(Recorder current) {
        try (Observer observer = new Observer(job, source, current.tip())) {
            current.follow();
            while (!isStopped()) {
                nextRound = Calls.deadline(job.settings().round());
                current.observe(observer::observe);
                if (store(current) == State.LOST) {
                    return;
                }
                retries.progressed();
                current.keepUp();
                awaitStop(nextRound);
            }
            boolean hasObserved = current.observe(observer::observe);
            current.markStop();
            hasLastRound = storeRestAndLeave(current) && hasObserved;
            job.say("stopped at revision " + current.last().header().getRevision());
        } catch (StatusRuntimeException failed) {
            gap = failed instanceof NeedsSnapshot found ? found : null;
            current.unfollow();
            storeWithoutSource(current);
            throw failed;
        }
    }

    /* The source may never return, so its last revisions do not wait for a connection. */
    private void storeWithoutSource(Recorder current) {
        if (current.hasBacklog()) {
            nextRound = Calls.deadline(job.settings().round());
            store(current);
        }
    }

    /* This may be the last copy of these revisions, so it waits for DEST until the stop. Returns whether DEST has them. */
    private boolean storeRestAndLeave(Recorder current) {
        while (current.hasBacklog()) {
            State state = store(current);
            if (state == State.LOST) {
                return !current.hasBacklog();
            } else if (state == State.WAITING) {
                if (awaitStop(Calls.deadline(job.settings().round()))) {
                    pause(Comparators.min(job.settings().round(), LAST_PAUSE_MAX));
                    current.stopWaiting();
                }
            } else if (state == State.FAILED) {
                if (awaitStop(Calls.deadline(job.settings().round()))) {
                    break;
                }
                current.keepUp(); // Pruning may free the space for these revisions.
            }
        }
        leave(current);
        return !current.hasBacklog();
    }

    /* Leaves the chain if it is lost. */
    private State store(Recorder current) {
        State state;
        try {
            state = current.store();
        } catch (NeedsSnapshot tooLarge) {
            job.status().failed();
            gap = tooLarge;
            state = State.LOST;
        }
        if (state == State.LOST) {
            leave(current);
        }
        return state;
    }

    private void leave(Recorder current) {
        known = current.isWriter()
                ? new ChainEnd(gap == null ? ChainState.CURRENT : ChainState.GAP, current.last(),
                        gap == null ? "" : Calls.text(gap), Lineage.Link.RUN)
                : null;
        left = current.last().header().getNumber() == 0 ? left : current.last().header();
        current.close();
        recorder = null;
        gap = null;
    }

    private boolean isStopped() {
        return stop.getCount() == 0;
    }

    private boolean awaitStop(Deadline end) {
        try {
            return stop.await(end.timeRemaining(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            throw Calls.interrupted();
        }
    }

    /* No event tells when the writer has stored a change. */
    private static void pause(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException _) {
            throw Calls.interrupted();
        }
    }
}
