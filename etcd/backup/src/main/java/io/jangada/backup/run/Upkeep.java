// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import io.grpc.StatusRuntimeException;
import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupManifest;
import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.chain.Segment;
import io.jangada.backup.chain.Span;
import io.jangada.backup.identity.Doubt;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Download;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The slow work of a backup: it checks that the newest files are still there, takes the snapshots, and applies the retention. It does one
 * job at a time on its own thread, so the segments never wait, and snapshots never pile up.
 */
final class Upkeep implements AutoCloseable {
    /** A check costs four requests, so checks follow the segments and not the clock. */
    private static final int SEGMENTS_PER_CHECK = 15;
    /** An idle cluster has few segments. So one request looks in between whether DEST was emptied. */
    private static final int HEARTBEATS_PER_PROBE = 3;
    /** After this many failed rounds in a row, the destination may be full. */
    private static final int FAILED_ROUNDS_MIN = 4;

    private final Job job;
    private final ExecutorService thread = Executors
            .newSingleThreadExecutor(Thread.ofPlatform().daemon().name("backup-upkeep").factory());
    /* For the command's thread. */
    private Future<?> running = CompletableFuture.completedFuture(true);
    private boolean hasWriteFailed;
    private long failedRounds;
    /* For the own thread. */
    private final Retention retention;
    private final Backoff checkPause = new Backoff();
    private final Backoff snapshotPause = new Backoff();
    private final Backoff prunePause = new Backoff();
    private final Backoff fullPause = new Backoff();
    /** Counts only the rounds in which this thread was free. */
    private long round;
    /** Null unless this command writes. */
    private @Nullable Connection writing;
    private BackupHeader newest = BackupHeader.getDefaultInstance();
    private BackupHeader checked = BackupHeader.getDefaultInstance();
    private long probedMillis;
    private boolean isRetentionDue = true;

    private interface Work {
        void run() throws IOException;
    }

    Upkeep(Job job) {
        this.job = job;
        retention = new Retention(job);
    }

    /** Call this before {@link #maybeRun} if the destination has refused the round's segment. */
    void writeFailed() {
        hasWriteFailed = true;
    }

    /**
     * Call this once a round.
     *
     * @param leases as of {@code last}; empty unless this command has appended it. Only that command takes snapshots and prunes
     */
    void maybeRun(Segment.Link last, Supplier<Optional<Map<Long, Long>>> leases,
            Connection source) {
        failedRounds = hasWriteFailed ? failedRounds + 1 : 0;
        hasWriteFailed = false;
        if (!running.isDone()) {
            return;
        }
        Calls.await(running);
        long failed = failedRounds;
        Optional<Map<Long, Long>> ttls = leases.get();
        running = thread.submit(() -> {
            round++;
            if (failed >= FAILED_ROUNDS_MIN) {
                freeSpace(last.header());
            } else if (failed == 0) {
                fullPause.reset();
                ttls.ifPresentOrElse(known -> runAsWriter(last, known, source),
                        () -> runAsStandby(last.header()));
            }
        });
    }

    private void runAsWriter(Segment.Link last, Map<Long, Long> leases, Connection source) {
        BackupHeader header = last.header();
        if (!source.equals(writing)) {
            writing = source;
            checked = BackupHeader.getDefaultInstance();
            restartRetention();
        }
        maybeDelete(header);
        maybeProbe(header);
        if (isCheckDue(header) || (isSnapshotDue(header) && snapshotPause.isOver(round))) {
            attempt(checkPause, "check " + job.files().destination(), () -> {
                findNewestSnapshot(header);
                if (!source.isOvertaken() && isOvertaken(header, source)) {
                    source.markOvertaken();
                }
                checked = header;
                if (!source.isOvertaken() && isSnapshotDue(header) && snapshotPause.isOver(round)) {
                    isRetentionDue = true; // A snapshot may fail for lack of free space.
                    attempt(snapshotPause, "take a snapshot",
                            () -> takeSnapshot(last, leases, source));
                }
            });
        }
        if (isRetentionDue && !source.isOvertaken() && !isCheckDue(header)) {
            attempt(prunePause, "find the old files", () -> {
                retention.plan(header);
                isRetentionDue = false;
            });
        }
    }

    private void maybeDelete(BackupHeader last) {
        if (retention.mayDeleteAfter(last)) {
            attempt(prunePause, "delete old files", retention::delete);
        }
    }

    private void runAsStandby(BackupHeader last) {
        writing = null;
        job.history().explainTakeover(last);
        retention.dropEvidence();
        if (isCheckDue(last) || (isSnapshotDue(last) && last.getNumber() != checked.getNumber())) {
            attempt(checkPause, "check " + job.files().destination(), () -> {
                BackupHeader before = newest;
                findNewestSnapshot(last);
                if (!newest.equals(before)) {
                    retention.observe(last);
                }
                checked = last;
            });
        }
    }

    private void freeSpace(BackupHeader last) {
        if (fullPause.isOver(round)) {
            fullPause.pauseAfter(round);
            attempt("delete old files", () -> retention.freeSpace(last));
        }
    }

    private void restartRetention() {
        retention.dropPlan();
        prunePause.reset();
        isRetentionDue = true;
    }

    private boolean isCheckDue(BackupHeader last) {
        return last.getChain() != checked.getChain()
                || last.getNumber() >= checked.getNumber() + SEGMENTS_PER_CHECK;
    }

    /* Makes a check due if the segment of the last one is gone. */
    private void maybeProbe(BackupHeader last) {
        long sinceMillis = last.getTimeMillis() - Math.max(probedMillis, checked.getTimeMillis());
        if (isCheckDue(last) || sinceMillis < HEARTBEATS_PER_PROBE * job.heartbeat().toMillis()) {
            return;
        }
        attempt(checkPause, "check " + job.files().destination(), () -> {
            if (!job.files().chain(last.getChain(), checked.getNumber())
                    .numbers(FileName.Kind.SEGMENT).contains(checked.getNumber())) {
                checked = BackupHeader.getDefaultInstance();
            }
            probedMillis = last.getTimeMillis();
        });
    }

    private boolean isSnapshotDue(BackupHeader last) {
        // A wrong clock may have dated the snapshot in the future.
        long ageMillis = Math.max(job.nowMillis() - newest.getTimeMillis(),
                last.getRecordedMillis() - newest.getRecordedMillis());
        return newest.getChain() != last.getChain()
                || (newest.getNumber() < last.getNumber()
                        && ageMillis >= job.settings().snapshotInterval().toMillis());
    }

    /* Does nothing during the pause after a failure. */
    private void attempt(Backoff pause, String activity, Work work) {
        if (!pause.isOver(round)) {
            return;
        }
        if (attempt(activity, work)) {
            pause.reset();
        } else {
            pause.pauseAfter(round);
        }
    }

    private boolean attempt(String activity, Work work) {
        try {
            work.run();
            return true;
        } catch (IOException | UncheckedIOException | StatusRuntimeException
                | CommandFailure failed) {
            if (!thread.isShutdown()) {
                job.failed(activity, failed);
            }
            return false;
        }
    }

    private void findNewestSnapshot(BackupHeader last) throws IOException {
        boolean isKnown = newest.getChain() == last.getChain()
                && newest.getNumber() <= last.getNumber();
        Chain chain = job.files().chain(last.getChain(), isKnown ? newest.getNumber() : 0);
        List<Span> spans = chain.spans();
        if (spans.isEmpty() || spans.getLast().end().getNumber() < last.getNumber()) {
            if (isKnown) {
                job.say("chain " + last.getChain()
                        + " has lost files, and needs a new snapshot. "
                        + String.join("; ", chain.problems()));
            }
            newest = BackupHeader.getDefaultInstance();
            job.status().lacksSnapshot(last.getChain());
        } else {
            newest = spans.getLast().start();
            job.status().hasSnapshot(newest);
        }
    }

    /* A second command begins a chain if it starts just after a compaction. Its retention can also free the names of the next segments. */
    private boolean isOvertaken(BackupHeader last, Connection source) throws IOException {
        if (newest.getChain() != last.getChain()
                && job.files().forgotten().contains(last.getChain())) {
            return true; // "backup forget" has raced with this writer, or has another clock.
        }
        List<Chain> chains = job.files().withoutForgotten(
                job.files().chainsAfter(Math.max(last.getChain(), source.checkedChain)));
        if (!chains.isEmpty() && chains.getLast().isOrphan()) {
            return true; // No intact segment shows its owner, and a restore would take it for the latest.
        }
        return (!chains.isEmpty() && continuesOneOf(chains, source))
                || (newest.getChain() == last.getChain() && newest.getNumber() > last.getNumber());
    }

    /* ChainEnd.find must then leave this chain too. Otherwise the command would leave it and return, for ever. */
    private boolean continuesOneOf(List<Chain> newer, Connection source) throws IOException {
        for (Chain chain : newer.reversed()) {
            if (chain.hasIntactEnd()) {
                Optional<Doubt> doubt = job.proof(source.side()).doubtToAppend(chain);
                if (doubt.isEmpty() || doubt.get() == Doubt.NO_SNAPSHOT) {
                    return doubt.isEmpty(); // A new chain's snapshot may still arrive.
                }
            }
        }
        source.checkedChain = newer.getLast().number();
        return false;
    }

    private void takeSnapshot(Segment.Link last, Map<Long, Long> leases, Connection source)
            throws IOException {
        long startNanos = System.nanoTime();
        BackupHeader before = last.header();
        job.files().destination().deleteUnfinished(FileName.folder(before.getChain()));
        try (Download download = source.download()) {
            long tookMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
            BackupManifest.Builder manifest = BackupManifest.newBuilder().putAllLeases(leases)
                    .setHeader(before.toBuilder().setPrevious(last.sha256())
                            .setTimeMillis(
                                    Math.max(before.getTimeMillis() + tookMillis, job.nowMillis()))
                            .setRecordedMillis(before.getRecordedMillis() + tookMillis)
                            .setRevision(source.provedRevision(download.content()))
                            .clearLastEvents())
                    .setCompactRevision(download.content().compactRevision());
            if (manifest.getHeader().getRevision() < before.getRevision()) {
                throw Calls.notYet("the member sent an outdated snapshot at revision "
                        + manifest.getHeader().getRevision()
                        + ", but the backup is already at revision " + before.getRevision());
            }
            BackupManifest stored = job.files().addSnapshot(download.bytes(), manifest);
            newest = stored.getHeader();
            retention.dropEvidence();
            restartRetention();
            job.status().hasSnapshot(newest);
            job.say("saved a snapshot at revision " + newest.getRevision() + ": "
                    + FileName.of(newest, FileName.Kind.SNAPSHOT) + ", "
                    + GoText.size(stored.getPackedBytes()));
        }
    }

    /** Blocks until the running job ends. It lets a test drive the rounds in virtual time. */
    void awaitJob() {
        Calls.await(running);
    }

    /** Ends the running job, and waits until it has removed its unfinished file. */
    @Override
    public void close() {
        thread.shutdownNow();
        thread.close();
    }
}
