// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import io.grpc.StatusRuntimeException;
import io.jangada.server.internal.etcdfiles.SnapshotContent;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Continuity;
import io.jangada.toolclient.reader.Download;
import io.jangada.toolclient.reader.Side;
import io.jangada.toolclient.reader.SnapshotSource;
import io.jangada.toolclient.reader.Tail;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The source on the connections for which the chain is proved. For the upkeep's thread, unless a method says otherwise. */
final class Connection {
    private static final Duration WAIT_MAX = Duration.ofSeconds(30);

    private final Job job;
    private final Side side;
    private final Continuity continuity;
    /** The next connection, once it is proved to continue this one; empty if none will be. */
    private final CompletableFuture<Optional<Connection>> successor = new CompletableFuture<>();
    /** Written by the upkeep's thread; read by the command's. */
    private volatile Set<Long> runs;
    /** Written by the upkeep's thread; read by the command's. */
    private volatile boolean isOvertaken;
    private List<String> splitWarnings = List.of();
    private boolean mayAskOtherMembers = true;
    /** The newer chains up to this one belong to other sources. */
    long checkedChain;

    /** For the command's thread. The watch begins after {@code start}. */
    Connection(Job job, Side source, Tail start) {
        this.job = job;
        runs = source.runs();
        side = source.fork();
        continuity = new Continuity(start);
        warnOfSplit();
    }

    Side side() {
        return side;
    }

    /** Any thread. */
    Continuity continuity() {
        return continuity;
    }

    /** Any thread. */
    Set<Long> runs() {
        return runs;
    }

    /** Whether another command has continued the backup at a place that the next segment will not collide with. Any thread. */
    boolean isOvertaken() {
        return isOvertaken;
    }

    void markOvertaken() {
        isOvertaken = true;
    }

    /** For the command's thread. Only the first call counts. */
    void end(@Nullable Connection next) {
        successor.complete(Optional.ofNullable(next));
    }

    void findRestartedMembers() {
        side.findRestartedMembers();
        runs = side.runs();
        warnOfSplit();
    }

    private void warnOfSplit() {
        side.splitWarnings().stream().filter(line -> !splitWarnings.contains(line))
                .forEach(job::say);
        splitWarnings = side.splitWarnings();
    }

    /** Fetches a snapshot, which {@link #provedRevision} must check. */
    Download download() {
        Side sender = mayAskOtherMembers
                ? SnapshotSource.preferringFollower(side)
                : SnapshotSource.preferringSame(side);
        requireOneHistory(continuity.tail(), sender); // After the download, a compaction may hide the difference.
        return Download.of(sender, job.settings().tempDir(), job.files().progress());
    }

    /**
     * The revision of {@code snapshot}. Throws unless the snapshot has the history of the watch.
     *
     * <p>This waits until the watch has that revision. The short comparison after a reconnection then covers the snapshot too.
     */
    long provedRevision(SnapshotContent snapshot) {
        try {
            return prove(snapshot);
        } catch (StatusRuntimeException failed) {
            if (!mayAskOtherMembers || continuity.isBroken()) {
                throw failed;
            }
            // The download may have taken longer than this connection has lasted.
            return Calls
                    .await(successor.copy().completeOnTimeout(Optional.empty(),
                            WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS))
                    .orElseThrow(() -> failed).provedRevision(snapshot);
        }
    }

    private long prove(SnapshotContent snapshot) {
        long revision = snapshot.revision();
        requireOneHistory(Tail.unknownAt(revision).plus(snapshot.events(revision)), side);
        if (!continuity.awaitRevision(revision, Calls.deadline(WAIT_MAX))) {
            throw Calls.notYet(
                    "the watch of the source has not reached the snapshot's revision " + revision);
        }
        continuity.confirmTail(side);
        return revision;
    }

    private void requireOneHistory(Tail events, Side member) {
        if (events.compareWith(member) == Tail.Match.DIFFERENT) {
            continuity.confirmTail(side); // If the source itself has another history now, its chain must end.
            mayAskOtherMembers = false;
            throw Calls.notYet(
                    "the member that sends the snapshot differs from the source at or before revision "
                            + events.revision()
                            + ". Check that all endpoints belong to one cluster");
        }
    }
}
