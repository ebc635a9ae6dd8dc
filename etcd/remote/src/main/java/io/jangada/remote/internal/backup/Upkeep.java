// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.backup;

import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupManifest;
import io.jangada.remote.internal.chain.Chain;
import io.jangada.remote.internal.chain.FileName;
import io.jangada.remote.internal.chain.Segment;
import io.jangada.remote.internal.chain.Span;
import io.jangada.remote.internal.output.CommandFailure;
import io.jangada.remote.internal.output.GoText;
import io.jangada.remote.internal.reader.Calls;
import io.jangada.remote.internal.reader.Download;
import io.jangada.remote.internal.reader.Side;
import io.jangada.remote.internal.reader.SnapshotSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The slow work of a backup: it checks that the newest files are still there, takes the snapshots, and applies the retention. It does one
 * job at a time on its own thread, so the segments never wait, and snapshots never pile up.
 */
final class Upkeep implements AutoCloseable {
    private static final int ROUNDS_PER_CHECK = 2;
    /** A snapshot that fails still loads the source. So the pause doubles, up to this many rounds. */
    private static final int RETRY_ROUNDS_MAX = 64;

    private final Job job;
    private final ExecutorService thread = Executors
            .newSingleThreadExecutor(Thread.ofPlatform().daemon().name("backup-upkeep").factory());
    /* For the command's thread. */
    private Future<?> running = CompletableFuture.completedFuture(true);
    private int idleRounds = ROUNDS_PER_CHECK;
    /* For the own thread. */
    private BackupHeader newest = BackupHeader.getDefaultInstance();
    private Deadline nextTry = Calls.deadline(Duration.ZERO);
    private int retryRounds = 1;
    private boolean isRetentionDue = true;

    /** The source on the connections for which the chain is proved. */
    static final class Connection {
        private final Side side;
        /** Written by the upkeep's thread; read by the command's. */
        private volatile Set<Long> runs;
        /** Written by the upkeep's thread; read by the command's. */
        private volatile boolean isOvertaken;
        /** For the upkeep's thread: the newer chains up to this one belong to other sources. */
        private long checkedChain;

        Connection(Side source) {
            runs = source.runs();
            side = source.fork();
        }

        Set<Long> runs() {
            return runs;
        }

        /** Whether another command has continued the backup at a place that the next segment will not collide with. */
        boolean isOvertaken() {
            return isOvertaken;
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    Upkeep(Job job) {
        this.job = job;
    }

    /**
     * Call this once a round.
     *
     * @param leases as of {@code last}; empty unless this command has appended it. Only that command takes snapshots
     */
    void maybeRun(Segment.Link last, Supplier<Optional<Map<Long, Long>>> leases,
            Connection source) {
        if (running.isDone()
                && (++idleRounds >= ROUNDS_PER_CHECK || last.header().getNumber() == 1)) {
            Calls.await(running);
            idleRounds = 0;
            Optional<Map<Long, Long>> ttls = leases.get();
            running = thread.submit(() -> {
                ttls.ifPresent(ignored -> attempt("reach all members", () -> {
                    source.side.findRestartedMembers();
                    source.runs = source.side.runs();
                }));
                attempt("check " + job.files().destination(), () -> {
                    boolean isDue = needsSnapshot(last.header());
                    if (ttls.isPresent() && isOvertaken(last.header(), source)) {
                        source.isOvertaken = true;
                    } else if (ttls.isPresent() && isDue && nextTry.isExpired()) {
                        trySnapshot(last, ttls.get(), source.side);
                    }
                });
                isRetentionDue = isRetentionDue && !attempt("delete old files",
                        () -> new Retention(job, last.header().getCluster()).run());
            });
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

    private boolean needsSnapshot(BackupHeader last) throws IOException {
        boolean isKnown = newest.getChain() == last.getChain()
                && newest.getNumber() <= last.getNumber();
        Chain chain = job.files().chain(last.getChain(), isKnown ? newest.getNumber() : 0);
        List<Span> spans = chain.spans();
        if (spans.isEmpty() || spans.getLast().end().getNumber() < last.getNumber()) {
            if (isKnown) {
                job.say("chain " + last.getChain() + " has lost files, and needs a new snapshot. "
                        + String.join("; ", chain.problems()));
                newest = BackupHeader.getDefaultInstance();
            }
            job.status().lacksSnapshot(last.getChain());
            return true;
        }
        newest = spans.getLast().start();
        job.status().hasSnapshot(newest);
        // A wrong clock may have dated the snapshot in the future.
        long ageMillis = Math.max(last.getTimeMillis() - newest.getTimeMillis(),
                last.getRecordedMillis() - newest.getRecordedMillis());
        return ageMillis >= job.settings().snapshotInterval().toMillis();
    }

    /* A second command begins a chain if it starts just after a compaction. Its retention can also free the names of the next segments. */
    private boolean isOvertaken(BackupHeader last, Connection source) throws IOException {
        List<Chain> chains = job.files()
                .chainsAfter(Math.max(last.getChain(), source.checkedChain));
        if (!chains.isEmpty() && chains.getLast().last().isEmpty()) {
            return true; // No intact segment shows its owner, and a restore would take it for the latest.
        }
        for (Chain newer : chains) {
            if (newer.last().filter(end -> end.header().getCluster() == last.getCluster()
                    && source.side.hasRunSince(end.header().getRunsList())).isPresent()) {
                return true;
            }
            source.checkedChain = newer.number();
        }
        return newest.getChain() == last.getChain() && newest.getNumber() > last.getNumber();
    }

    private void trySnapshot(Segment.Link last, Map<Long, Long> leases, Side source) {
        isRetentionDue = true;
        if (attempt("take a snapshot", () -> takeSnapshot(last, leases, source))) {
            retryRounds = 1;
        } else {
            nextTry = Calls.deadline(job.settings().round().multipliedBy(retryRounds));
            retryRounds = Math.min(RETRY_ROUNDS_MAX, 2 * retryRounds);
        }
    }

    private void takeSnapshot(Segment.Link last, Map<Long, Long> leases, Side source)
            throws IOException {
        long startNanos = System.nanoTime();
        BackupHeader before = last.header();
        job.files().destination().deleteUnfinished(FileName.folder(before.getChain()));
        try (Download download = Download.of(SnapshotSource.preferringFollower(source),
                job.settings().tempDir(),
                job.files().progress())) {
            long tookMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
            BackupManifest.Builder manifest = BackupManifest.newBuilder().putAllLeases(leases)
                    .setHeader(before.toBuilder().setPrevious(last.sha256())
                            .setTimeMillis(
                                    Math.max(before.getTimeMillis() + tookMillis, job.nowMillis()))
                            .setRecordedMillis(before.getRecordedMillis() + tookMillis)
                            .setRevision(download.content().revision()))
                    .setCompactRevision(download.content().compactRevision());
            if (manifest.getHeader().getRevision() < before.getRevision()) {
                throw Calls.notYet("it has revision " + manifest.getHeader().getRevision()
                        + ", but the chain is at " + before.getRevision());
            }
            BackupManifest stored = job.files().addSnapshot(download.bytes(), manifest);
            newest = stored.getHeader();
            job.status().hasSnapshot(newest);
            job.say("saved a snapshot at revision " + newest.getRevision() + ": "
                    + FileName.of(newest, FileName.Kind.SNAPSHOT) + ", "
                    + GoText.size(stored.getPackedBytes()));
        }
    }

    /** Ends the running job, and waits until it has removed its unfinished file. */
    @Override
    public void close() {
        thread.shutdownNow();
        thread.close();
    }
}
