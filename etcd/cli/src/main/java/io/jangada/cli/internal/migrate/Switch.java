// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.migrate;

import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.AlarmRequest.AlarmAction;
import io.jangada.api.etcd.AlarmType;
import io.jangada.api.internal.StandbyChange;
import io.jangada.api.internal.StandbyRecord;
import io.jangada.api.internal.Users;
import io.jangada.cli.internal.migrate.Changes.Revision;
import io.jangada.cli.print.CommandFailure;
import io.jangada.cli.print.GoText;
import io.jangada.server.apply.internal.Fences;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Moves the writes from the source to the target, while {@link Follow} runs. {@link Move} says why at most one of them accepts writes.
 *
 * <p>A hash of a large store takes longer than the writes may pause. So the switch compares the hashes first, and from their revision on
 * it compares each event.
 */
final class Switch {
    private final Move move;
    private final Duration pauseMax;
    private final Duration patience;
    private final Retries retries;
    /** The histories are equal up to this revision. */
    private long compared;

    /** @param patience how long each step outside the pause may wait for the target, or for a member that answers */
    Switch(Move move, Duration pauseMax, Duration patience) {
        this.move = move;
        this.pauseMax = pauseMax;
        this.patience = patience;
        retries = new Retries(move.progress()::say);
    }

    void run() {
        retries.run(patience, () -> {
            move.connect();
            move.claim().ifPresentOrElse(this::attempt, this::finish);
        });
        move.progress().say("the target is open for writes. What is left:");
        move.progress().say("1. Point the clients at the target, before their leases run out.");
        move.progress().say(
                "2. Stop the source, which still answers reads with old data. Or let it follow the target, as the way back.");
    }

    /** Reopens the source after a switch that was interrupted. */
    void abort() {
        retries.run(patience, () -> {
            move.connect();
            if (move.claim().isEmpty()) {
                throw CommandFailure.error(
                        "the switch has been decided, so the source stays closed: run it again without --abort");
            }
        });
        move.progress().say("the source is open for writes");
    }

    /** Opens a standby whose source is lost. */
    void openWithoutSource() {
        retries.run(patience, () -> {
            move.target().connect();
            if (!move.target().isJangada()) {
                throw CommandFailure.error("--without-source needs a target that runs Jangada");
            }
            StandbyRecord record = move.target().standby().getRecord();
            if (record.getSource() != 0) {
                move.target().change(StandbyChange.newBuilder().setSource(record.getSource())
                        .setOpen(record.getAttempt()));
            }
            move.progress().say("the target is open for writes, at revision "
                    + move.target().revision() + ". Never start the source again.");
        });
    }

    private void attempt(long attempt) {
        Target target = move.newTarget();
        requireFollowing(target);
        Users users = move.sourceUsers().stamp();
        Leases leases = new Leases(move, target);
        compared = move.target().revision();
        try (Changes ofSource = Changes.watch(move.source(), compared, move.tempDir());
                Changes ofTarget = Changes.watch(move.target(), compared, move.tempDir())) {
            if (!Hashes.begin(move, compared).map(Hashes::areEqual).orElse(false)) {
                throw notFollowing("the source is compacted at revision "
                        + move.source().compactRevision() + ", and the target at "
                        + move.target().compactRevision());
            }
            Consumer<Deadline> catchUp = end -> compareUpTo(move.source().revision(), ofSource,
                    ofTarget, end);
            awaitShortLag(catchUp, leases);
            long begunNanos = System.nanoTime();
            pause(attempt, end -> {
                catchUp.accept(end);
                compareRest(target, leases);
            });
            whileClosed(move::connect, () -> {
                finish();
                if (!move.sourceUsers().stamp().equals(users)) { // No fence stops such changes.
                    move.progress().say(
                            "the users or roles of the source have changed during the switch: check them at the target");
                }
            });
            move.progress()
                    .say("switched at revision " + compared + "; the writes paused for at most "
                            + Duration.ofNanos(System.nanoTime() - begunNanos).toMillis() + " ms"
                            + leases.shortestTtlSeconds()
                                    .map(ttl -> "; the shortest lease lasts " + ttl + " s")
                                    .orElse(""));
        }
    }

    private void requireFollowing(Target target) {
        move.checkHistories(target);
        if (move.target().isJangada()
                && !move.target().standby().getRecord().getFilledTo().isEmpty()) {
            throw notFollowing("the target is not filled yet");
        }
        if (move.source().revision() - move.target().revision() > Changes.LAG_MAX) {
            throw notFollowing("the target is over " + Changes.LAG_MAX + " revisions behind");
        }
        if (!target.hasUsers() || !move.target().alarms().isEmpty()) {
            throw notFollowing("the target lacks the current users and roles, or has an alarm");
        }
    }

    private void awaitShortLag(Consumer<Deadline> catchUp, Leases leases) {
        Deadline end = Calls.deadline(patience);
        for (Deadline round = Calls.deadline(Duration.ZERO); round.isExpired();) {
            if (end.isExpired()) {
                throw notFollowing("the target lags by more than a quarter of --max-pause");
            }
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
            if (!wanted.equals(present)) {
                throw move.diverged("its revision " + (compared + 1) + " has other events");
            }
            move.progress().sometimes(
                    () -> "the target has reached revision " + (compared + 1) + " of " + revision);
        }
    }

    private void compareRest(Target target, Leases leases) {
        // The second round confirms the first. "migrate follow" may change a lease between them.
        Optional<String> difference = leases.copy().flatMap(first -> leases.copy())
                .flatMap(second -> leases.copy());
        if (difference.isPresent()) {
            throw Calls.notYet(difference.get());
        }
        if (!target.hasUsers()) {
            throw Calls.notYet("the users or roles have just changed");
        }
        if (move.target().revision() != compared) {
            throw move.diverged("it has revisions after " + compared);
        }
        move.copyCompaction(target, compared);
    }

    /* Stops the source's writes, and returns once the switch is decided. Otherwise it reopens the source, and ends the command. */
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
            throw reopen(fence,
                    (end.isExpired()
                            ? "the pause has exceeded " + GoText.duration(pauseMax.toNanos()) + ": "
                            : "") + Calls.text(failed));
        } catch (CommandFailure failed) {
            throw reopen(fence, failed.text());
        } finally {
            timer.shutdownNow();
        }
        decide(attempt);
    }

    /* Another switch may lead to another target, and a script may have disarmed all alarms. */
    private void requireOnly(AlarmMember fence) {
        List<AlarmMember> alarms = move.source().alarms().stream()
                .filter(alarm -> alarm.getAlarm() == AlarmType.CORRUPT).toList();
        if (!alarms.equals(List.of(fence)) || move.source().revision() != compared
                || move.source().followed() != 0) {
            throw Calls.notYet("something else has changed the alarms of the source");
        }
    }

    /* Safe without the arbiter, because this attempt has not asked for the decision. */
    private CommandFailure reopen(AlarmMember fence, String reason) {
        whileClosed(move.source()::connect,
                () -> move.source().alarm(AlarmAction.DEACTIVATE, fence));
        return reopened(reason);
    }

    private void decide(long attempt) {
        try {
            move.decide(attempt);
        } catch (StatusRuntimeException failed) {
            whileClosed(move::connect, () -> {
                if (move.claim().isPresent()) {
                    throw reopened(Calls.text(failed));
                }
            });
        }
    }

    /* The fence stays until these steps are done, so a later run does not repeat them. */
    private void finish() {
        List<AlarmMember> fences = move.source().fencesTo(move.target());
        if (!fences.isEmpty()) {
            move.newTarget().admitWriters();
            move.retireSource(fences);
        }
    }

    /* Clients wait for this work. So the first try keeps its connections, and the later ones have their own patience. */
    private void whileClosed(Runnable connect, Runnable work) {
        AtomicBoolean hasTried = new AtomicBoolean();
        try {
            retries.run(patience, () -> {
                if (hasTried.getAndSet(true)) {
                    connect.run();
                }
                work.run();
            });
        } catch (StatusRuntimeException failed) {
            throw CommandFailure.error(Calls.text(failed)
                    + ". Both clusters may refuse writes until you run this command again");
        }
    }

    private static CommandFailure reopened(String reason) {
        return CommandFailure.error("not switched, and the source is open again: " + reason);
    }

    private static StatusRuntimeException notFollowing(String sign) {
        return Calls.notYet(sign + "; does jangada migrate follow run?");
    }
}
