// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.migrate;

import io.grpc.Deadline;
import io.jangada.api.internal.StandbyRecord;
import io.jangada.cli.internal.migrate.Changes.Revision;
import io.jangada.cli.print.CommandFailure;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Keeps the target current until a switch opens it. After each failure it connects again, and goes on at the target's revision. */
final class Follow {
    /** How often the command looks for what no watch shows: leases, users, compactions and a switch. */
    private static final Duration LOOK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration FOR_EVER = Duration.ofDays(36_500);
    private static final int REVISIONS_MAX = 2_000;

    private final Move move;
    private final Duration hashInterval;
    private final boolean mayBeUnguarded;
    private final Retries retries;
    private final Thread renewals;
    private boolean hasBegun;
    private long revision;
    private Deadline nextHashes = Calls.deadline(Duration.ZERO);
    private @Nullable Hashes hashes;
    /** Outlasts failures of the target. */
    private @Nullable Changes changes;

    /** @param mayBeUnguarded whether to accept an etcd target that cannot refuse other writers */
    Follow(Move move, Duration hashInterval, boolean mayBeUnguarded) {
        this.move = move;
        this.hashInterval = hashInterval;
        this.mayBeUnguarded = mayBeUnguarded;
        retries = new Retries(move.progress()::say);
        renewals = Thread.ofPlatform().daemon().name("renewals")
                .unstarted(new Renewals(move.target().copy()));
    }

    void run() {
        try {
            retries.run(FOR_EVER, this::connectAndFollow);
            move.progress().say("a switch has opened the target: there is nothing more to follow");
        } finally {
            renewals.interrupt();
            Optional.ofNullable(changes).ifPresent(Changes::close);
        }
    }

    private void connectAndFollow() {
        move.target().connect();
        if (!move.target().isJangada() && !renewals.isAlive()) {
            renewals.start();
        }
        if (hasBegun && isOpened()) { // The source may be stopped by now.
            return;
        }
        move.source().connect();
        move.checkPrograms();
        if (move.isSwitched()) {
            return;
        }
        Target target = move.newTarget();
        try {
            move.checkHistories(target);
        } catch (CommandFailure refused) {
            throw move.isSwitched() ? Calls.notYet("the clusters have just switched") : refused;
        }
        requireGuard();
        while (true) {
            try {
                target.begin();
                hasBegun = true;
                follow(target);
                return;
            } catch (NeedsSnapshot gap) {
                fill(target, Calls.text(gap));
            }
        }
    }

    private boolean isOpened() {
        StandbyRecord record = move.target().isJangada()
                ? move.target().standby().getRecord()
                : StandbyRecord.getDefaultInstance();
        return record.getSource() == 0 && record.getAttempt() > 0;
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
        nextHashes = Calls.deadline(Duration.ZERO);
    }

    private Changes watchAfter(long first) {
        Optional.ofNullable(changes).ifPresent(Changes::close);
        changes = Changes.watch(move.source(), first, move.tempDir());
        return changes;
    }

    private void follow(Target target) {
        hashes = null;
        revision = move.target().revision();
        Changes next = changes != null && changes.continues(revision) ? changes : watchAgain();
        move.progress().say("following from revision " + revision);
        Leases leases = new Leases(move, target);
        while (!isOpened() && !move.isSwitched()) {
            look(target, leases);
            for (Deadline end = Calls.deadline(LOOK_INTERVAL); !end.isExpired();) {
                replay(next.after(revision, REVISIONS_MAX, end), target, leases);
            }
            retries.progressed();
        }
    }

    private Changes watchAgain() {
        // Before etcd 3.4.34 and 3.5.16, a watch from the compact revision lacks that revision's deletions.
        if (move.source().compactRevision() > revision) {
            throw Changes.compacted("source", revision + 1);
        }
        long lag = move.source().revision() - revision;
        if (lag > Changes.LAG_MAX && !move.source().isJangada()) {
            throw new NeedsSnapshot("the target is " + lag + " revisions behind");
        }
        return watchAfter(revision);
    }

    private void replay(List<Revision> revisions, Target target, Leases leases) {
        for (List<Revision> rest = revisions; !rest.isEmpty();) {
            List<Step> steps = Step.isLarge(rest.getFirst())
                    ? List.of(Step.ofLarge(rest.getFirst(), move.target()))
                    : rest.stream().takeWhile(one -> !Step.isLarge(one)).map(Step::of).toList();
            leases.grantFor(rest.subList(0, steps.size()));
            for (int done = 0; done < steps.size();) {
                done += target.replay(steps.subList(done, steps.size()));
            }
            leases.revoked(steps.getFirst().writes().getRevokedLease());
            revision += steps.size();
            rest = rest.subList(steps.size(), rest.size());
        }
    }

    private void look(Target target, Leases leases) {
        if (!target.hasUsers()) {
            requireGuard();
            target.copyUsers();
            move.progress().say("copied the users and roles");
        }
        leases.copy();
        move.copyCompaction(target, revision);
        if (hashes != null && hashes.isDone()) {
            nextHashes = hashes.areEqual() ? Calls.deadline(hashInterval) : nextHashes;
            hashes = null;
        } else if (hashes == null && nextHashes.isExpired()) {
            hashes = Hashes.begin(move, revision).orElse(null);
        }
        move.progress()
                .sometimes(() -> "the target is at revision " + revision + ", "
                        + (move.source().revision() - revision) + " behind"
                        + (move.source().fencesTo(move.target()).isEmpty()
                                ? ""
                                : "; a switch has stopped the writes of the source"));
    }
}
