// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import com.google.common.collect.Sets;
import io.grpc.StatusRuntimeException;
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
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the locks of the clients that are still on an etcd source after a switch. A fenced etcd acknowledges renewals, so these clients
 * believe that they hold their locks.
 *
 * <p>A thread renews each lease at the target until the lease has run out at the source. That thread needs no call to the source. So a slow
 * or silent source only delays the release of a lock. Meanwhile the command's thread reads the source, and guards its fence.
 *
 * <p>The relay ends once the source has no stream that renews leases, and has seen no renewal for a while. Some clients make a call for
 * each renewal, and only waiting can rule them out.
 */
final class Relay implements AutoCloseable {
    private static final Duration PAUSE_MIN = Duration.ofMillis(500);
    /** The shortest time in which the remaining TTL, which has whole seconds, shows each renewal. */
    private static final Duration COMPARISON_MIN = Duration.ofSeconds(2);
    private static final int PROBLEMS_REPEATED_MAX = 5;

    private final Move move;
    private final Duration renewalInterval;
    private final Duration patience;
    private final Retries retries;
    private final Set<String> problems = new LinkedHashSet<>();

    /* Null until the relay begins. */
    private @Nullable Renewals renewals;
    private @Nullable Thread renewer;

    /* Of the fenced source. */
    private long revision;
    private long authRevision;

    private @Nullable SourceLeases earlier;
    /** The leases that the target lacked at the {@link #earlier} reading. */
    private Set<Long> missing = Set.of();
    /** Whether this command has seen the target before the switch. */
    private boolean hasSeenStandby;
    private boolean hasAnnounced;

    /* When the source last responded, and the longest TTL that it had then. */
    private long heardNanos;
    private Duration longestTtl;

    /** @param renewalInterval the longest time between two renewals by a client that keeps no stream open */
    Relay(Move move, Duration renewalInterval, Duration patience) {
        this.move = move;
        this.renewalInterval = renewalInterval;
        this.patience = patience;
        retries = new Retries(move.progress()::say);
        longestTtl = patience;
    }

    /** Begins to renew once a switch has opened the target. Call it before a proof, which can outlast a short TTL. Returns {@code look}. */
    Look maybeBegin(Look look) {
        if (look.ofSource().filter(source -> !source.isJangada()).isEmpty()
                || look.ofTarget().isEmpty()) {
            return look;
        }
        hasSeenStandby |= look.target().follows();
        if (look.target().isOpen()
                && (look.source().isFenced() || look.state() == State.REOPENED)) {
            if (renewals == null) {
                renewals = Renewals.of(move.target().fork(), LeaseReader.ids(move.source()));
                renewer = Thread.ofPlatform().daemon().name("renewals").start(renewals);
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
        Renewals running = renewals;
        if (running == null) {
            reportClients();
            return;
        }
        heardNanos = System.nanoTime();
        if (retries.get(Retries.FOR_EVER, () -> relay(running))) {
            retries.run(patience, () -> { // The source's last renewal may be later than the thread's.
                move.target().connect();
                running.renewChosenAt(move.target());
            });
        }
        if (!problems.isEmpty()) {
            throw CommandFailure.error("the writes are switched, but " + problems.stream()
                    .limit(PROBLEMS_REPEATED_MAX).collect(Collectors.joining("; and ")));
        }
    }

    /* A Jangada source refuses renewals by itself. */
    private void reportClients() {
        try {
            move.progress().say(SourceClients.of(move.source()).words());
        } catch (StatusRuntimeException failed) {
            move.progress().say("cannot count the source's clients: " + Calls.text(failed));
        }
    }

    /* Returns whether the leases need a last renewal. */
    private boolean relay(Renewals running) {
        try {
            Look look = Look.connect(move);
            if (look.ofSource().isEmpty() || look.ofTarget().isEmpty()) {
                throw Calls.notYet(look.evidence());
            }
            while (guardsSource()) {
                if (!hasHolders(running)) {
                    return true;
                }
                retries.progressed();
            }
            return false;
        } catch (StatusRuntimeException failed) {
            if (!givesUp(failed)) {
                throw failed;
            }
            return true;
        }
    }

    /* A source that restarts has its leases again. One that is only cut off from this command may still have clients. */
    private boolean givesUp(StatusRuntimeException failed) {
        Duration silence = Duration.ofNanos(System.nanoTime() - heardNanos);
        Duration enough = Collections
                .min(List.of(patience, Collections.max(List.of(longestTtl, Switch.SILENCE_MIN))));
        if (silence.compareTo(enough) >= 0 && move.source().client().unreachable().stream()
                .filter(reason -> reason.contains("refused"))
                .count() == move.source().client().endpoints().size()) {
            move.progress().say(
                    "the source has stopped. If it starts again while clients point at it, run this command again.");
            return true;
        }
        if (silence.compareTo(patience) >= 0) {
            report("this command can no longer keep the locks of clients on the source ("
                    + Calls.text(failed) + "): stop the source, or run this command again");
            return true;
        }
        return false;
    }

    /* Returns false if another command has taken over. A rollback adds its mark, which is a role, before it removes the fence. */
    private boolean guardsSource() {
        long authRevisionNow = UserReader.revision(move.source());
        Look look = Look.again(move);
        if (look.source().follows() || !look.target().isOpen()) {
            look.told();
            move.progress().say("another migrate command has taken over, so this one no longer"
                    + " keeps the locks of clients on the source.");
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
    private boolean hasHolders(Renewals running) {
        SourceLeases leases = SourceLeases.read(move.source());
        running.choose(leases.ids());
        reportLostLeases(leases);
        SourceClients clients = SourceClients.of(move.source());
        heardNanos = System.nanoTime();
        longestTtl = leases.longestTtl();
        if (!mayBeRenewed(leases, clients)) {
            move.progress().say("no client renews a lease on the source any more.");
            move.progress().say(clients.words());
            return false;
        }
        if (!hasAnnounced) {
            hasAnnounced = true;
            move.progress().say("repoint now: clients may still renew leases on the source. This"
                    + " command keeps these leases alive on the target, and exits when no client is left.");
        }
        move.progress().sometimes(() -> "leases with time left on the source: "
                + leases.ids().size() + ". Renewed within "
                + GoText.duration(renewalInterval.toNanos())
                + ": " + leases.countRenewedWithin(renewalInterval)
                + ". Streams that renew leases: "
                + (clients.showsAllStreams()
                        ? clients.renewalStreamCount()
                        : "unknown, without /metrics from each member"));
        pause(Duration.ofNanos(heardNanos - leases.begunNanos()));
        return true;
    }

    private boolean mayBeRenewed(SourceLeases leases, SourceClients clients) {
        // At any later time, the counters may only show that the members have just restarted.
        boolean hasJustSwitched = hasSeenStandby && !hasAnnounced;
        if (leases.ids().isEmpty() || (hasJustSwitched && clients.hasNoneRenewed())) {
            return false;
        }
        return clients.renewalStreamCount() > 0 || leases.countRenewedWithin(renewalInterval) > 0
                || (!clients.showsAllStreams() && leases.hasFreshLease());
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
        Optional.ofNullable(renewer).ifPresent(Thread::interrupt);
    }
}
