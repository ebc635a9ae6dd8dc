// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import io.grpc.StatusRuntimeException;
import io.jangada.server.internal.etcdfiles.SnapshotContent;
import io.jangada.toolclient.output.CommandFailure;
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
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The source on the connections for which the chain is proved. For the upkeep's thread, unless a method says otherwise. */
final class Connection {
    private static final Duration WAIT_MAX = Duration.ofSeconds(30);

    private final Job job;
    /** As of the last check of the endpoints. Written by the command's thread; each reader works on its own fork. */
    private volatile Side members;
    private final Continuity continuity;
    /** The next connection, once it is proved to continue this one; empty if none will be. */
    private final CompletableFuture<Optional<Connection>> successor = new CompletableFuture<>();
    /** For the command's thread. */
    private Set<Long> runs;
    /** For the command's thread; null unless a check of the endpoints is running. */
    private @Nullable Future<Side> check;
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
        members = source.fork();
        continuity = new Continuity(start);
        warnOfSplit();
    }

    Side side() {
        return members.fork();
    }

    /** Any thread. */
    Continuity continuity() {
        return continuity;
    }

    /** For the command's thread. */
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

    /**
     * Asks all endpoints, and learns the runs of restarted members. For the command's thread, once a round. A member that does not answer
     * must not delay the round, so a slow check ends in a later one.
     *
     * @throws StatusRuntimeException if two processes have one member ID, or the connection is lost
     */
    void checkEndpoints() {
        if (check == null) {
            Side side = side();
            check = CompletableFuture.supplyAsync(() -> checked(side),
                    task -> Thread.ofVirtual().name("backup-endpoints").start(task));
        }
        try {
            check.get(job.settings().round().toNanos() / 4, TimeUnit.NANOSECONDS);
        } catch (TimeoutException _) {
            return;
        } catch (ExecutionException _) {
            // The next line throws the cause.
        } catch (InterruptedException _) {
            throw Calls.interrupted();
        }
        members = Calls.await(check);
        check = null;
        runs = members.fork().runs();
        warnOfSplit();
    }

    private Side checked(Side side) {
        try {
            side.findRestartedMembers();
        } catch (CommandFailure stranger) {
            job.failed("reach all members", stranger); // This connection still has the chain's cluster.
        }
        side.requireOneProcessPerMember();
        side.runs();
        return side;
    }

    private void warnOfSplit() {
        members.splitWarnings().stream().filter(line -> !splitWarnings.contains(line))
                .forEach(job::say);
        splitWarnings = members.splitWarnings();
    }

    /** Fetches a snapshot, which {@link #provedRevision} must check. */
    Download download() {
        Side side = side();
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
        requireOneHistory(Tail.unknownAt(revision).plus(snapshot.events(revision)), side());
        if (!continuity.awaitRevision(revision, Calls.deadline(WAIT_MAX))) {
            throw Calls.notYet(
                    "the watch of the source has not reached the snapshot's revision " + revision);
        }
        continuity.confirmTail(side());
        return revision;
    }

    private void requireOneHistory(Tail events, Side member) {
        if (events.compareWith(member) == Tail.Match.DIFFERENT) {
            continuity.confirmTail(side()); // If the source itself has another history now, its chain must end.
            mayAskOtherMembers = false;
            throw Calls.notYet(
                    "the member that sends the snapshot differs from the source at or before revision "
                            + events.revision()
                            + ". Check that all endpoints belong to one cluster");
        }
    }
}
