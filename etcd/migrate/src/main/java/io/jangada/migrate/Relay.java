// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import com.google.common.collect.Sets;
import io.grpc.StatusRuntimeException;
import io.jangada.migrate.Switch.LeaseWait;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.LeaseReader;
import io.jangada.toolclient.reader.Retries;
import io.jangada.toolclient.reader.UserReader;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the locks of the clients that are still on an etcd source after a switch. A fenced etcd acknowledges renewals, so these clients
 * believe that they hold their locks.
 *
 * <p>One thread for each member of the target renews each lease, until the lease has run out at the source. These threads call neither the
 * source nor each other's members. So a silent source only delays the release of a lock, and a silent member of the target ends none.
 * Meanwhile the command's thread reads the source, and guards its fence.
 *
 * <p>Nothing shows that a client has left for good, or that a source is down for its clients too. So the relay succeeds only once each lease
 * that may hold a lock has run out at the source.
 */
final class Relay implements AutoCloseable {
    private static final Duration PAUSE_MIN = Duration.ofMillis(500);
    /** The shortest time in which the remaining TTL, which has whole seconds, shows each renewal. */
    private static final Duration COMPARISON_MIN = Duration.ofSeconds(2);
    private static final int PROBLEMS_REPEATED_MAX = 5;

    private final Move move;
    private final LeaseWait leaseWait;
    private final Duration patience;
    private final Retries retries;
    private final Set<String> problems = new LinkedHashSet<>();

    /* Empty until the relay begins. */
    private List<Renewals> renewals = List.of();
    private List<Thread> renewers = List.of();

    /* Of the fenced source. */
    private long revision;
    private long authRevision;

    /** Null until the first round. */
    private @Nullable Set<Long> ofEvents;

    private @Nullable SourceLeases earlier;
    /** The leases that the target lacked at the {@link #earlier} reading. */
    private Set<Long> missing = Set.of();
    private boolean hasAnnounced;

    /** When the source last responded. */
    private long heardNanos;

    Relay(Move move, LeaseWait leaseWait, Duration patience) {
        this.move = move;
        this.leaseWait = leaseWait;
        this.patience = patience;
        retries = new Retries(move.progress()::say);
    }

    /** Begins to renew once a switch has opened the target. Call it before a proof, which can outlast a short TTL. Returns {@code look}. */
    Look maybeBegin(Look look) {
        if (look.ofSource().filter(source -> !source.isJangada()).isEmpty()
                || look.ofTarget().isEmpty()) {
            return look;
        }
        if (look.target().isOpen()
                && (look.source().isFenced() || look.state() == State.REOPENED)) {
            if (renewals.isEmpty()) {
                Set<Long> ids = LeaseReader.ids(move.source());
                renewals = move.target().forkAtEachMember().stream()
                        .map(member -> Renewals.of(member, ids)).toList();
                renewers = renewals.stream()
                        .map(Thread.ofPlatform().daemon().name("renewals")::start).toList();
            }
            revision = look.source().revision();
            authRevision = UserReader.revision(move.source());
        }
        return look;
    }

    /**
     * Blocks while clients may renew leases at the source.
     *
     * @throws CommandFailure at the end, if the source has changed, or a lock may have had two holders
     */
    void run() {
        if (renewals.isEmpty()) {
            return; // A Jangada source refuses renewals by itself.
        }
        heardNanos = System.nanoTime();
        if (retries.get(Retries.FOR_EVER, this::relay)) {
            retries.run(patience, () -> { // The source's last renewal may be later than ours.
                move.target().connect();
                renewals.getFirst().renewChosenAt(move.target());
            });
        }
        if (!problems.isEmpty()) {
            throw CommandFailure.error("the writes are switched, but " + problems.stream()
                    .limit(PROBLEMS_REPEATED_MAX).collect(Collectors.joining("; and ")));
        }
    }

    /* Returns whether the leases need a last renewal. */
    private boolean relay() {
        try {
            Look look = Look.connect(move);
            if (look.ofSource().isEmpty() || look.ofTarget().isEmpty()) {
                throw Calls.notYet(look.evidence());
            }
            while (guardsSource()) {
                if (!hasHolders()) {
                    return true;
                }
                retries.progressed();
            }
            String takeover = "another migrate command has taken over, so this one no longer keeps"
                    + " the locks of clients on the source: make sure that no client is left there";
            switch (leaseWait) {
                case WAIT -> report(takeover);
                case SKIP -> move.progress().say(takeover);
            }
            return false;
        } catch (StatusRuntimeException failed) {
            if (System.nanoTime() - heardNanos < patience.toNanos()) {
                throw failed;
            }
            report("this command can no longer keep the locks of clients on the source ("
                    + Calls.text(failed)
                    + "): stop all members of the source, or run this command again");
            return true;
        }
    }

    /* Returns false if another command has taken over. A rollback adds its mark, which is a role, before it removes the fence. */
    private boolean guardsSource() {
        long authRevisionNow = UserReader.revision(move.source());
        Look look = Look.again(move);
        if (look.source().follows() || !look.target().isOpen()) {
            look.told();
            return false;
        }
        if (!look.source().isFenced() && look.state() != State.REOPENED) {
            throw look.told().obstacle(Action.REFUSE); // One of the clusters was replaced.
        }
        if (!look.source().isFenced()) {
            new Access(move).finish(look);
            move.progress().say("warning: somebody has disarmed the source's CORRUPT alarm."
                    + " This command has raised it again.");
        }
        if (move.source().revision() != revision) {
            report("the source has accepted writes after revision " + revision
                    + ", which the target does not have: keep the source's data");
        }
        if (authRevisionNow != authRevision) {
            report("the users or roles of the source have changed since the switch: repeat that"
                    + " change at the target");
        }
        return true;
    }

    /* Takes one round, with its pause. */
    private boolean hasHolders() {
        if (ofEvents == null) {
            ofEvents = EventLeases.of(move.source());
        }
        SourceLeases all = SourceLeases.read(move.source());
        renewals.forEach(one -> one.choose(all.ids()));
        SourceLeases locks = all.without(ofEvents);
        reportLostLeases(locks);
        heardNanos = System.nanoTime();
        if (locks.ids().isEmpty()) {
            move.progress().say("no client can hold a lock on the source any more.");
            return false;
        }
        if (leaseWait == LeaseWait.SKIP) {
            move.progress().say("warning: a lock can get two holders if its client stays on the"
                    + " source. These leases have yet to run out there: " + locks.words());
            return false;
        }
        if (!hasAnnounced) {
            hasAnnounced = true;
            move.progress()
                    .say("repoint now: clients may still renew leases on the source. This command"
                            + " keeps these leases alive on the target until they have run out on the source."
                            + " Keep the source running until then.");
        }
        move.progress().sometimes(
                () -> "waiting for these leases to run out on the source: " + locks.words());
        pause(Duration.ofNanos(heardNanos - all.begunNanos()));
        return true;
    }

    /* A lease that only the source has is no fault by itself: its client may have moved, and revoked it. */
    private void reportLostLeases(SourceLeases now) {
        SourceLeases then = earlier;
        if (then != null) {
            missing.stream().filter(id -> now.isRenewedSince(then, id)).sorted()
                    .forEach(id -> report("a client renews lease " + GoText.lease(id)
                            + " on the source, although the lease has ended on the target: its locks"
                            + " may have two holders, so stop that client"));
        }
        if (then == null || now.begunNanos() - then.endedNanos() >= COMPARISON_MIN.toNanos()) {
            missing = Set.copyOf(Sets.difference(now.ids(), LeaseReader.ids(move.target())));
            earlier = now;
        }
    }

    /* The command goes on, because the other clients still need their locks. */
    private void report(String problem) {
        if (problems.add(problem)) {
            move.progress().say("problem: " + problem);
        }
    }

    /* No event tells of a renewal. With many leases, the source gets as much rest as a round has taken. */
    private static void pause(Duration round) {
        try {
            Thread.sleep(Collections.max(List.of(round, PAUSE_MIN)));
        } catch (InterruptedException _) {
            throw Calls.interrupted();
        }
    }

    @Override
    public void close() {
        renewers.forEach(Thread::interrupt);
    }
}
