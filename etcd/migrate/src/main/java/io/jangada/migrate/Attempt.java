// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.AlarmRequest.AlarmAction;
import io.jangada.api.etcd.AlarmType;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.api.internal.Users;
import io.jangada.server.internal.apply.Fences;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Changes;
import io.jangada.toolclient.reader.Changes.Revision;
import io.jangada.toolclient.reader.Retries;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;

/**
 * One attempt to switch, up to the decision: it compares both clusters, and closes the source for the last part.
 *
 * <p>A hash of a large store takes longer than the writes may pause. So the attempt compares the hashes first, and from their revision on it
 * compares each event. After it has closed the source, both must agree on the last events, the leases and the users.
 */
final class Attempt {
    /** A target with less free quota may refuse the next request of a replay. */
    private static final long FREE_BYTES_MIN = 10 << 20;

    private final Move move;
    private final Duration pauseMax;
    private final Duration patience;
    private final Retries retries;

    /** The histories are equal up to this revision. */
    private long compared;

    /**
     * The source is closed, and the target is equal to it.
     *
     * @param users their stamp before the comparison
     */
    record Pause(long attempt, long revision, long begunNanos, Users users,
            Optional<Long> shortestTtlSeconds) {}

    Attempt(Move move, Duration pauseMax, Duration patience, Retries retries) {
        this.move = move;
        this.pauseMax = pauseMax;
        this.patience = patience;
        this.retries = retries;
    }

    /** Calls {@code decide} in the pause. If it cannot get that far, it leaves the source open. */
    void run(Look look, Consumer<Pause> decide) {
        Access access = new Access(move);
        if (look.state() == State.CLOSED) {
            access.claim(); // The clients should not wait for the comparison.
        }
        Target target = move.newTarget();
        retries.await(patience, () -> whatIsMissing(target).map(this::notFollowing));
        renewLeases();
        new StrandedClients(move).requireLogIns();
        long attempt = access.claim();
        Users users = move.sourceUsers().stamp();
        Leases leases = new Leases(move, target);
        compared = move.target().revision();
        try (Changes ofSource = Changes.watch(move.source(), compared, move.tempDir());
                Changes ofTarget = Changes.watch(move.target(), compared, move.tempDir())) {
            move.progress().say(move.histories().compare(compared));
            move.histories().areEqualUpTo(compared);
            Consumer<Deadline> catchUp = end -> compareUpTo(move.source().revision(), ofSource,
                    ofTarget, end);
            awaitShortLag(catchUp, leases);
            long begunNanos = System.nanoTime();
            pause(attempt, end -> {
                catchUp.accept(end);
                compareRest(target, leases);
            });
            decide.accept(
                    new Pause(attempt, compared, begunNanos, users, leases.shortestTtlSeconds()));
        }
    }

    /* "migrate follow" may have been killed. Renewing many leases takes too long for the pause, so it happens just before. */
    private void renewLeases() {
        if (!move.target().isJangada()) {
            Renewals.renewAll(move.target());
        }
    }

    private Optional<String> whatIsMissing(Target target) {
        Standing standing = Standing.of(move.target());
        if (standing.isJangada() && !standing.follows()) {
            throw notFollowing("the target is not replicating the source"); // Another switch may have opened it, so look again.
        }
        if (standing.isFilling()) {
            return Optional.of("the target is still loading the source's snapshot");
        }
        if (!standing.alarms().isEmpty()) {
            return Optional.of("the target " + standing.access());
        }
        if (move.source().revision() - standing.revision() > Changes.LAG_MAX) {
            return Optional.of("the target is over " + Changes.LAG_MAX + " revisions behind");
        }
        long compacted = move.source().compactRevision();
        if (compacted > standing.revision()
                || (compacted > move.target().compactRevision() && target.canCompact(compacted))) {
            return Optional.of("the target has not yet applied the source's last compaction");
        }
        return target.hasUsers()
                ? Optional.empty()
                : Optional.of("the target does not yet have the source's current users and roles");
    }

    private void awaitShortLag(Consumer<Deadline> catchUp, Leases leases) {
        Deadline end = Calls.deadline(patience);
        for (Deadline round = Calls.deadline(Duration.ZERO); round.isExpired();) {
            if (end.isExpired()) {
                throw notFollowing(
                        "the target is too far behind the source to switch. It must be able to catch up within a"
                                + " quarter of --max-pause");
            }
            renewLeases();
            leases.read();
            round = Calls.deadline(pauseMax.dividedBy(4));
            catchUp.accept(end);
        }
    }

    private void compareUpTo(long revision, Changes ofSource, Changes ofTarget, Deadline end) {
        for (; compared < revision; compared++) {
            List<Revision> wanted = ofSource.after(compared, 1, end);
            List<Revision> present = ofTarget.after(compared, 1, end);
            if (wanted.isEmpty() || present.isEmpty()) {
                throw notFollowing(
                        "the target has reached only revision " + compared + " of " + revision);
            }
            if (!wanted.getFirst().events().equals(present.getFirst().events())) {
                throw new Diverged("revision " + (compared + 1)
                        + " has different events on the source and the target");
            }
            move.progress().sometimes(
                    () -> "the target has reached revision " + (compared + 1) + " of " + revision);
        }
    }

    private void compareRest(Target target, Leases leases) {
        // The second round confirms the first. "migrate follow" may change a lease between them.
        Optional<String> difference = leases.copy().flatMap(_ -> leases.copy())
                .flatMap(_ -> leases.copy());
        if (difference.isPresent()) {
            throw Calls.notYet(difference.get() + (move.target().isJangada()
                    ? ""
                    : ". An etcd target cannot update a lease that has keys attached. If this error repeats, run"
                            + " \"migrate switch\" after that lease has expired"));
        }
        if (!target.hasUsers()) {
            throw Calls
                    .notYet("the users or roles changed during the switch; run this command again");
        }
        if (move.target().revision() != compared) {
            throw new Diverged("the target has revisions after " + compared
                    + " that the source does not have");
        }
        move.histories().areEqualUpTo(compared);
        move.copyCompaction(target, compared);
    }

    /* Stops the source's writes. If the comparison fails, it reopens the source, and ends the command. */
    private void pause(long attempt, Consumer<Deadline> compare) {
        AlarmMember fence = Fences.of(move.target().clusterId(), attempt);
        move.progress().say("stopping the writes of the source");
        Deadline end = Calls.deadline(pauseMax);
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try (Context.CancellableContext limited = Context.current().withDeadline(end, timer)) {
            move.source().alarm(AlarmAction.ACTIVATE, fence); // Without the limit, or the fence could arrive after its removal.
            limited.run(() -> {
                compare.accept(end);
                requireOnly(fence);
            });
        } catch (StatusRuntimeException failed) {
            String late = end.isExpired()
                    ? "the write pause exceeded --max-pause of "
                            + GoText.duration(pauseMax.toNanos()) + ": "
                    : "";
            throw notSwitched(reopen(fence), late + Calls.text(failed));
        } catch (CommandFailure failed) {
            throw notSwitched(reopen(fence), failed.text());
        } catch (Diverged differ) {
            reopen(fence);
            throw differ;
        } finally {
            timer.shutdownNow();
        }
    }

    /* Another switch may lead to another target, and a script may have disarmed all alarms. */
    private void requireOnly(AlarmMember fence) {
        List<AlarmMember> alarms = move.source().alarms().stream()
                .filter(alarm -> alarm.getAlarm() == AlarmType.CORRUPT).toList();
        if (!alarms.equals(List.of(fence)) || move.source().revision() != compared
                || move.source().followed() != 0) {
            throw Calls.notYet(
                    "a different process changed the source's alarms, data or replication state during the switch. Check for a"
                            + " second \"migrate switch\", or a script that disarms alarms");
        }
    }

    /* Safe without the arbiter, because this attempt has not asked for the decision. */
    private Standing reopen(AlarmMember fence) {
        return retries.whileClosed(patience, hasFailed -> {
            if (hasFailed) {
                move.source().connect();
            }
            move.source().alarm(AlarmAction.DEACTIVATE, fence);
            return Standing.of(move.source());
        });
    }

    static CommandFailure notSwitched(Standing source, String reason) {
        return CommandFailure.error("not switched, and the source "
                + (source.acceptsWrites() ? "is open again" : source.access()) + ": "
                + reason);
    }

    /* Makes no call, because the time of the pause may be over. */
    private StatusRuntimeException notFollowing(String sign) {
        StatusResponse status = move.target().status();
        long usedBytes = move.target().isJangada() ? status.getDbSizeInUse() : status.getDbSize();
        long quotaBytes = status.getDbSizeQuota();
        String space = quotaBytes > 0 && quotaBytes - usedBytes < FREE_BYTES_MIN
                ? "; the target uses " + GoText.size(usedBytes) + " of its quota of "
                        + GoText.size(quotaBytes)
                        + ", so it may need a larger --quota-backend-bytes"
                : "";
        return Calls.notYet(sign + space + "; check that jangada migrate follow is running");
    }
}
