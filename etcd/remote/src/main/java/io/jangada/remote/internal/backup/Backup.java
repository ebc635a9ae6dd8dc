// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.backup;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.internal.BackupHeader;
import io.jangada.remote.internal.backup.Appender.Outcome;
import io.jangada.remote.internal.chain.Chain;
import io.jangada.remote.internal.chain.ChainFiles;
import io.jangada.remote.internal.chain.Segment;
import io.jangada.remote.internal.client.EtcdClient;
import io.jangada.remote.internal.output.CommandFailure;
import io.jangada.remote.internal.reader.Calls;
import io.jangada.remote.internal.reader.NeedsSnapshot;
import io.jangada.remote.internal.reader.Retries;
import io.jangada.remote.internal.reader.Side;
import io.jangada.server.internal.shared.text.FileErrors;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Keeps a continuous backup of one cluster. After each failure of the source, it proves again that the source continues its chain. */
public final class Backup {
    private final Job job;
    private final Side source;
    private final Retries retries;
    private final CountDownLatch stop = new CountDownLatch(1);
    /** Where this command has stopped appending. It spares a listing, which can take longer than the lag. */
    private @Nullable ChainEnd known;
    private boolean hasListed;
    private boolean hasLastRound;

    /** Prepares the backup, without a call to the cluster or the destination. The caller closes both. */
    public Backup(EtcdClient client, ChainFiles files, BackupSettings settings) {
        job = new Job(files, settings, new BackupStatus());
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

    /** After {@link #run}, on its thread: whether it has stored a round that began after the stop, or left the chain to another command. */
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
                    while (stop.getCount() > 0) {
                        source.connect();
                        record(lastSegment(), upkeep);
                    }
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
                            ? "; the user needs the role root"
                            : ""));
        }
    }

    /* The segment to append to. A new chain has none, and gets a header with the number 0. */
    private Segment.Link lastSegment() throws IOException {
        source.userNames(); // Without the role root, no snapshot would ever succeed.
        InstantSource clock = job.settings().clock();
        if (known != null && known.state() == ChainState.CURRENT
                && ChainEnd.at(known.last(), source, clock).state() == ChainState.CURRENT) {
            return known.last();
        }
        List<Chain> chains = job.files().chains();
        hasListed = true;
        ChainEnd end = ChainEnd.find(chains, source, job);
        if (end.state() == ChainState.CURRENT && known != null && known.last().equals(end.last())) {
            end = known; // Only the watch shows some gaps.
        }
        if (end.state() == ChainState.CURRENT) {
            return end.last();
        }
        if (end.state() != ChainState.NONE) {
            job.status().leftGap();
        }
        BackupHeader.Builder first = BackupHeader.newBuilder().setCluster(source.clusterId())
                .setChain(chains.isEmpty() ? 1 : chains.getLast().number() + 1)
                .setReason(end.reason())
                .setUsersStamp(Observer.userReader(job, source).stamp()).addAllRuns(source.runs())
                .setRecordedMillis(end.last().header().getRecordedMillis())
                .setTimeMillis(clock.millis()).setRevision(source.revision());
        job.history().inherit(first, chains);
        return new Segment.Link(first.build(), ByteString.EMPTY);
    }

    private void record(Segment.Link last, Upkeep upkeep) throws IOException {
        BackupHeader header = last.header();
        job.say((header.getNumber() == 0 ? "beginning" : "continuing") + " chain "
                + header.getChain() + " at revision " + header.getRevision()
                + (header.getNumber() == 0 ? ": " + header.getReason() : ""));
        Upkeep.Connection connection = new Upkeep.Connection(source);
        Segment.Link end;
        try (Observer observer = new Observer(job, source, header);
                Appender appender = new Appender(job, source, last, connection::runs)) {
            appender.requireWholeStart(source);
            try {
                appendRounds(observer, appender, upkeep, connection);
            } catch (StatusRuntimeException failed) {
                storeRest(observer, appender, failed);
                throw failed;
            }
            end = appender.last();
        }
        known = null;
        awaitOtherCommand(end, upkeep, connection);
    }

    /* Returns after a stop, or if another command appends. */
    private void appendRounds(Observer observer, Appender appender, Upkeep upkeep,
            Upkeep.Connection connection) {
        boolean hasFailed = false;
        while (true) {
            boolean isLast = stop.getCount() == 0;
            boolean skipsRound = appender.isFull();
            Deadline next = Calls.deadline(job.settings().round());
            if (!skipsRound) {
                appender.add(observer.observe(appender.last().header()));
            }
            Outcome outcome = appender.flush();
            hasLastRound = !skipsRound && outcome != Outcome.FAILED;
            if (outcome == Outcome.TAKEN) {
                return;
            }
            if (isLast || (hasFailed && outcome == Outcome.STORED)) {
                job.say((isLast ? "stopped" : "writing again") + " at revision "
                        + appender.last().header().getRevision());
            }
            if (isLast || (outcome == Outcome.STORED && connection.isOvertaken())) {
                return;
            }
            hasFailed = outcome == Outcome.FAILED;
            if (hasFailed) {
                upkeep.writeFailed();
            }
            retries.progressed();
            upkeep.maybeRun(appender.last(), appender::leases, connection);
            isStoppedBy(next);
        }
    }

    /* This may be the last copy of these revisions, so it waits for the destination. */
    private void storeRest(Observer observer, Appender appender, StatusRuntimeException failure) {
        try {
            appender.finish(observer);
            while (appender.flush() == Outcome.FAILED) {
                if (isStoppedBy(Calls.deadline(job.settings().round()))) {
                    return;
                }
            }
        } finally {
            known = new ChainEnd(
                    failure instanceof NeedsSnapshot ? ChainState.GAP : ChainState.CURRENT,
                    appender.last(), Calls.text(failure));
        }
    }

    /* Returns once the chain has stopped growing. Another cluster may have taken the number of a new chain. */
    private void awaitOtherCommand(Segment.Link own, Upkeep upkeep, Upkeep.Connection connection)
            throws IOException {
        BackupHeader seen = own.header();
        while (!isStoppedBy(Calls.deadline(job.settings().lagMax()))) {
            Optional<Segment.Link> newer = job.files().chain(seen.getChain(), seen.getNumber() + 1)
                    .last();
            if (newer.isEmpty() || (seen.getNumber() == 0
                    && !source.hasRunSince(newer.get().header().getRunsList()))) {
                return;
            }
            if (seen.equals(own.header())) {
                job.history().stoodBy();
                job.say("another command appends to chain " + seen.getChain()
                        + "; this one takes over when that one stops");
            }
            seen = newer.get().header();
            job.status().stored(seen);
            upkeep.maybeRun(newer.get(), Optional::empty, connection);
        }
    }

    private boolean isStoppedBy(Deadline end) {
        try {
            return stop.await(end.timeRemaining(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS);
        } catch (InterruptedException ignored) {
            throw Calls.interrupted();
        }
    }
}
