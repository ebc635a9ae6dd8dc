// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import io.jangada.server.internal.apply.Fences;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Changes;
import io.jangada.toolclient.reader.Changes.Revision;
import io.jangada.toolclient.reader.Continuity;
import io.jangada.toolclient.reader.NeedsSnapshot;
import io.jangada.toolclient.reader.Retries;
import io.jangada.toolclient.reader.Tail;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps the target current until a switch opens it. After each failure it looks again, and goes on at the target's revision. */
public final class Follow {
    /** How often the command looks for what no watch shows: leases, users, compactions and a switch. */
    private static final Duration ROUND = Duration.ofSeconds(1);
    private static final int REVISIONS_MAX = 2_000;
    private static final Duration STOP_MAX = Duration.ofSeconds(20);

    private final Move move;
    private final Duration hashInterval;
    private final boolean mayBeUnguarded;
    private final Retries retries;
    private final Renewals renewals;
    private final Thread renewer;
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    /** The thread in {@link #run}, until it ends or {@link #stop} interrupts it. Guarded by this object's lock. */
    private @Nullable Thread runner;
    private boolean hasWarned;

    /* The runs of the target when it last followed, and those of the source when the watch began. */
    private Set<Long> followingRuns = Set.of();
    private Set<Long> watchedRuns = Set.of();

    /** The revision of an etcd target at the last look, if the source did not answer; otherwise 0. */
    private long revisionAlone;

    private long revision;
    private Deadline nextHashes = Calls.deadline(Duration.ZERO);
    private @Nullable Hashes hashes;
    /** Outlasts failures of the target. */
    private @Nullable Changes changes;
    /** Checks that the events of {@link #changes} belong to one history. */
    private Continuity continuity = new Continuity(Tail.unknownAt(0));

    /**
     * Prepares to follow, without a call to either cluster.
     *
     * @param mayBeUnguarded whether to accept an etcd target that cannot refuse other writers
     */
    public Follow(Move move, Duration hashInterval, boolean mayBeUnguarded) {
        this.move = move;
        this.hashInterval = hashInterval;
        this.mayBeUnguarded = mayBeUnguarded;
        retries = new Retries(move.progress()::say);
        renewals = new Renewals(move.target().copy());
        renewer = Thread.ofPlatform().daemon().name("renewals").unstarted(renewals);
    }

    /** Blocks until a switch opens the target, or until {@link #stop}. */
    public void run() {
        setRunner(Thread.currentThread());
        try {
            retries.run(Retries.FOR_EVER, () -> {
                for (Optional<Look> next = look(); next.isPresent(); next = look()) {
                    follow(next.get());
                }
            });
            move.progress().say(
                    "a switch has opened the target: there is nothing more to follow");
        } catch (RuntimeException failed) { // An interrupt ends calls, waits and reads of files, each with its own exception.
            if (setRunner(null).isPresent()) {
                throw failed;
            }
            Thread.interrupted();
            leaveTarget();
        } finally {
            setRunner(null);
            ended.complete(true);
            renewer.interrupt();
            Optional.ofNullable(changes).ifPresent(Changes::close);
        }
    }

    /** Ends {@link #run} so that a later command can go on, and waits up to 20 s for that. Any thread. */
    public void stop() {
        synchronized (this) {
            setRunner(null).ifPresent(Thread::interrupt);
        }
        ended.completeOnTimeout(false, STOP_MAX.toMillis(), TimeUnit.MILLISECONDS).join();
    }

    /* Returns the former one. */
    private synchronized Optional<Thread> setRunner(@Nullable Thread thread) {
        Optional<Thread> former = Optional.ofNullable(runner);
        runner = thread;
        return former;
    }

    private void leaveTarget() {
        try {
            if (renewer.isAlive()) {
                new Access(move).preserveLeases();
            }
        } catch (StatusRuntimeException failed) {
            move.progress().say(
                    "warning: the target's leases are no longer renewed, and may expire before this command runs again: "
                            + Calls.text(failed));
        }
    }

    /* Returns a state in which the target may follow; empty if the work is done. */
    private Optional<Look> look() {
        renewals.isAboutToFollow(false);
        Look look = Look.connect(move);
        if (look.ofTarget().filter(target -> !target.isJangada()).isPresent()) {
            keepLeases(look);
        }
        boolean hasOpened = look.ofTarget().filter(Standing::isOpen).isPresent()
                && move.target().hasRunSince(followingRuns);
        if (hasOpened && look.ofSource().filter(Standing::isOpen).isEmpty()) {
            look.told(); // The source may be stopped by now, and a hash would hold up the target's first clients.
            return Optional.empty();
        }
        if (hasOpened && look.state() == State.READY) {
            throw new Diverged(
                    "writes were enabled on the target, so both clusters now accept writes");
        }
        look = (look.state().ofFollow == Action.WAIT ? look : look.proved()).told();
        Action action = look.state().ofFollow;
        if (action != Action.FOLLOW && action != Action.NOTHING) {
            throw look.obstacle(action);
        }
        return Optional.of(look).filter(_ -> action == Action.FOLLOW);
    }

    private void keepLeases(Look look) {
        boolean isAlone = look.state() == State.SOURCE_SILENT && look.target().follows();
        if (isAlone && revisionAlone != 0 && look.target().revision() > revisionAlone) {
            throw look.as(look.state(),
                    "clients are writing to the target while the source does not respond. This command no longer"
                            + " keeps the target's leases alive, so the clients must renew their own leases")
                    .told().obstacle(Action.REFUSE);
        }
        revisionAlone = isAlone ? look.target().revision() : 0;
        renewals.isAboutToFollow(look.state() == State.READY
                && look.target().revision() <= look.source().revision());
        if (!renewer.isAlive()) {
            renewer.start();
        }
    }

    /* Returns once the target no longer follows. */
    private void follow(Look look) {
        requireGuard();
        warnOnce();
        revision = move.histories().equalRevision();
        Target target = move.newTarget();
        try {
            target.begin(look.target());
        } catch (NeedsSnapshot gap) {
            fill(target, Calls.text(gap));
        }
        followingRuns = move.target().runs();
        renewals.isAboutToFollow(false);
        while (true) {
            try {
                replayAll(target);
                return;
            } catch (NeedsSnapshot gap) {
                fill(target, Calls.text(gap));
            }
        }
    }

    private void warnOnce() {
        if (!hasWarned) {
            StrandedClients clients = new StrandedClients(move);
            Stream.of(clients.ofVersion2(), clients.withCertificates()).flatMap(Optional::stream)
                    .forEach(fact -> move.progress().say("warning: " + fact));
            hasWarned = true;
        }
    }

    private void requireGuard() {
        if (!mayBeUnguarded && move.isUnguarded()) {
            throw CommandFailure.error(Move.UNGUARDED);
        }
    }

    /* The watch begins before the snapshot, so the source may compact during the fill. */
    private void fill(Target target, String reason) {
        watchAfter(move.source().revision());
        target.fill(reason);
        revision = move.target().revision();
        move.histories().areEqualUpTo(revision);
        nextHashes = Calls.deadline(Duration.ZERO);
    }

    private Changes watchAfter(long first) {
        Optional.ofNullable(changes).ifPresent(Changes::close);
        changes = null;
        continuity = new Continuity(Tail.unknownAt(first));
        continuity.maybeReadTail(move.source(), move.tempDir());
        changes = Changes.watch(move.source(), continuity, move.tempDir());
        watchedRuns = move.source().runs();
        return changes;
    }

    private void replayAll(Target target) {
        hashes = null;
        Changes next = changes != null && changes.continues(revision) && isWatchOfSource()
                ? changes
                : watchAgain();
        move.progress().say("following from revision " + revision);
        Leases leases = new Leases(move, target,
                move.target().isJangada() ? _ -> {} : renewals::granted);
        LagReports reports = new LagReports(move);
        while (move.isFollowing()) {
            copyRest(target, leases);
            reports.reached(revision);
            for (Deadline end = Calls.deadline(ROUND); !end.isExpired();) {
                List<Revision> revisions = next.after(revision, REVISIONS_MAX, end);
                confirmUnlessSourceIsLost();
                replay(revisions, target, leases);
            }
            retries.progressed();
        }
    }

    /* The source may never return. The target must then get the revisions that have arrived. */
    private void confirmUnlessSourceIsLost() {
        try {
            continuity.confirmPauses(move.source());
        } catch (StatusRuntimeException failed) {
            if (continuity.isBroken() || !Calls.isSilence(failed)) {
                throw failed;
            }
        }
    }

    /* The buffered revisions may be from before a rollback, or from the other half of a split cluster. */
    private boolean isWatchOfSource() {
        return !continuity.isBroken() && move.source().hasRunSince(watchedRuns)
                && continuity.tail().compareWith(move.source()) != Tail.Match.DIFFERENT;
    }

    private Changes watchAgain() {
        Changes.requireReachable(move.source(), revision, "target");
        return watchAfter(revision);
    }

    private void replay(List<Revision> revisions, Target target, Leases leases) {
        for (List<Revision> rest = revisions; !rest.isEmpty();) {
            if (!move.target().isJangada()) { // A standby checks that itself.
                move.requireProvenRevision();
            }
            List<Step> steps = Step.isLarge(rest.getFirst())
                    ? List.of(Step.ofLarge(rest.getFirst(), move.target()))
                    : rest.stream().takeWhile(one -> !Step.isLarge(one)).map(Step::of).toList();
            steps = steps.subList(0, leases.grantFor(rest.subList(0, steps.size())));
            for (int done = 0; done < steps.size();) {
                done += target.replay(steps.subList(done, steps.size()));
                move.histories().areEqualUpTo(revision + done);
            }
            leases.revoked(steps.getFirst().writes().getRevokedLease());
            revision += steps.size();
            rest = rest.subList(steps.size(), rest.size());
        }
    }

    private void copyRest(Target target, Leases leases) {
        continuity.confirm(move.source());
        move.requireProvenRevision();
        if (!target.hasUsers()) {
            requireGuard();
            target.copyUsers();
            move.progress().say("copied the users and roles");
        }
        leases.forgetOldestTtls();
        leases.copy();
        move.copyCompaction(target, revision);
        if (hashes != null && hashes.isDone()) {
            if (hashes.areEqual()) {
                move.progress().say(Hashes.equalAt(hashes.revision()));
                nextHashes = Calls.deadline(hashInterval);
            }
            hashes = null;
        } else if (hashes == null && nextHashes.isExpired()) {
            hashes = Hashes.begin(move.source(), move.target(), revision).orElse(null);
        }
        move.progress()
                .sometimes(() -> "the target is at revision " + revision + ", "
                        + (move.source().revision() - revision) + " behind"
                        + (move.source().alarms().stream().noneMatch(Fences::isFence)
                                ? ""
                                : "; a switch has stopped the writes of the source"));
    }
}
