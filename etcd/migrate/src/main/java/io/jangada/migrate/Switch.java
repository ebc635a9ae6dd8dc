// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import io.grpc.Deadline;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Retries;
import io.jangada.toolclient.reader.Side;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The forms of {@code migrate switch}. Each looks, does what the {@link State} says, and looks again before it reports. */
public final class Switch {
    /** A source must be silent for longer than an election before it counts as lost. */
    private static final Duration SILENCE_MIN = Duration.ofSeconds(5);

    private static final Pattern TLS_FAILURE = Pattern
            .compile("SSL|TLS|PKIX|certificate|subject alternative|handshake");

    /** Whether a switch waits until no client can hold a lock on an etcd source. */
    public enum LeaseWait {
        WAIT, SKIP
    }

    private final Move move;
    private final Duration pauseMax;
    private final Duration patience;
    private final Retries retries;
    private final Access access;

    /**
     * Prepares the switch, without a call to either cluster.
     *
     * @param patience how long each step outside the pause may wait for the target, or for a member that answers
     */
    public Switch(Move move, Duration pauseMax, Duration patience) {
        this.move = move;
        this.pauseMax = pauseMax;
        this.patience = patience;
        retries = new Retries(move.progress()::say);
        access = new Access(move);
    }

    /** Moves the writes from the source to the target, while {@link Follow} runs. Then keeps the locks of clients on an etcd source. */
    public void run(boolean isForced, LeaseWait leaseWait) {
        if (isForced) {
            move.histories().beThorough();
        }
        try (Relay relay = new Relay(move, leaseWait, patience)) {
            retries.run(patience, () -> openTarget(isForced, relay));
            relay.run();
        }
    }

    private void openTarget(boolean isForced, Relay relay) {
        Look look = relay.maybeBegin(Look.connect(move)).proved().told();
        Action action = look.state().ofSwitch;
        if (action == Action.SWITCH) {
            new Attempt(move, pauseMax, patience, retries).run(look, pause -> decide(pause, relay));
        } else if (action == Action.FINISH_IF_FORCED && isForced) {
            access.finish(look);
            requireSwitched(relay.maybeBegin(Look.again(move)).as(State.DIVERGED, look.evidence()));
            move.progress().say("the target is open for writes. Point the clients at it.");
            move.progress().say(
                    "Keep the source's data: it may have writes that the target does not have.");
        } else {
            report(finish(look, action));
        }
    }

    private void decide(Attempt.Pause pause, Relay relay) {
        Look end = retries.whileClosed(patience, hasFailed -> {
            if (!hasFailed) {
                access.decide(pause.attempt());
            }
            Look look = relay.maybeBegin(hasFailed ? Look.connect(move) : Look.again(move))
                    .proved();
            if (look.state().ofAbort == Action.OPEN_SOURCE) {
                access.openSource(look);
                throw Attempt.notSwitched(Look.again(move).told().source(),
                        "the switch could not be committed; run this command again");
            }
            Look finished = finish(look, look.state().ofSwitch);
            if (!move.sourceUsers().stamp().equals(pause.users())) { // No fence stops such changes.
                move.progress().say(
                        "the users or roles of the source have changed during the switch: check them at the target");
            }
            return finished;
        });
        move.progress()
                .say("switched at revision " + pause.revision() + "; the writes paused for at most "
                        + Duration.ofNanos(System.nanoTime() - pause.begunNanos()).toMillis()
                        + " ms"
                        + pause.shortestTtlSeconds()
                                .map(ttl -> "; the shortest lease lasts " + ttl + " s")
                                .orElse(""));
        report(end);
    }

    private Look finish(Look look, Action action) {
        if (action != Action.FINISH && action != Action.NOTHING) {
            throw look.told().obstacle(action);
        }
        if (action == Action.NOTHING) {
            return requireSwitched(look);
        }
        access.finish(look);
        Look after = Look.again(move).proved();
        if (after.state() == State.DIVERGED) { // A client has written just before the fence.
            throw after.told().obstacle(Action.REFUSE);
        }
        return requireSwitched(after);
    }

    private Look requireSwitched(Look look) {
        if (look.told().source().isOpen()) {
            throw Calls.notYet("a different process has enabled writes on the source again");
        }
        requireOpen(move.target(), look.target());
        return look;
    }

    private static void requireOpen(Side side, Standing standing) {
        if (!standing.acceptsWrites()) {
            throw CommandFailure.error("the " + side.name() + " still refuses writes: "
                    + Look.describe(side, Optional.of(standing)));
        }
    }

    private void report(Look look) {
        if (!look.evidence().isEmpty()) {
            move.progress().say(look.evidence());
        }
        move.progress().say("the target is open for writes. Next steps:");
        move.progress().say("1. Point the clients at the target.");
        move.progress().say(
                "2. Once this command has exited, stop the source"
                        + (look.source().isJangada() ? "" : ", which still serves stale reads")
                        + ". Or, to allow a rollback, run \"migrate follow\" with --endpoints and --dest-endpoints swapped.");
    }

    /** Reopens the source after a switch that was interrupted. */
    public void abort() {
        retries.run(patience, () -> {
            Look look = Look.connect(move).proved().told();
            Action action = look.state().ofAbort;
            if (action == Action.OPEN_SOURCE) {
                access.openSource(look);
            } else if (action != Action.NOTHING) {
                throw look.obstacle(action);
            }
            Look after = Look.again(move).proved().told();
            requireOpen(move.source(), after.source());
            if (after.state().ofFollow == Action.REFUSE) {
                move.progress().say(after.reason());
            }
        });
        move.progress().say("the source is open for writes");
    }

    /** Like {@link #openWithoutSource}, but asks for the source at the endpoints that the target has recorded. */
    public void openWithoutRecordedSource() {
        List<String> endpoints = retries.get(patience, () -> {
            move.target().connect();
            Standing target = Standing.of(move.target());
            if (target.isFenced() && !target.record().hasSourceMembers()) {
                throw CommandFailure.error(Look.describe(move.target(), Optional.of(target))
                        + ". A migration may have switched its writes to a different cluster. Pass that cluster's addresses in"
                        + " --endpoints, even if that cluster no longer exists");
            }
            return target.record().getSourceMembers().getEndpointsList();
        });
        try (EtcdClient recorded = move.source().client().of(endpoints)) {
            new Switch(Move.of(move.source().with(recorded), move.target(), move.tempDir(),
                    move.progress()), pauseMax, patience)
                    .openWithoutSource();
        }
    }

    /** Opens a target whose source is lost. */
    public void openWithoutSource() {
        Deadline isLost = Calls.deadline(move.source().endpoints().isEmpty()
                ? Duration.ZERO
                : Collections.min(List.of(patience, SILENCE_MIN)));
        retries.run(patience.plus(SILENCE_MIN), () -> {
            Look look = Look.connect(move).proved().told();
            Action action = look.state().withoutSource;
            if (action == Action.REFUSE) {
                throw CommandFailure.error(
                        "--without-source is for a source that is lost or stopped, but the source responds, and "
                                + look.source().access() + ". " + look.advice());
            } else if (action != Action.OPEN_TARGET) {
                report(finish(look, action));
            } else if (TLS_FAILURE.matcher(look.evidence()).find()) {
                throw CommandFailure.error(look.evidence()
                        + ". This is a TLS error, so the source may still be running: correct the TLS flags, or stop the source");
            } else if (isLost.isExpired()) {
                openLoneTarget(look);
            } else {
                throw Calls.notYet(look.evidence());
            }
        });
    }

    private void openLoneTarget(Look look) {
        Side target = move.target();
        boolean wasOpen = look.target().isOpen() && !EtcdGuard.isMarked(target);
        if (!wasOpen) {
            access.open(target, look.target());
        }
        Standing after = Standing.of(target);
        new Look(move, look.state(), Optional.empty(), Optional.of(after), "").told();
        requireOpen(target, after);
        if (!target.isJangada() && EtcdGuard.lacksWriters(target)) {
            move.progress().say(
                    "only the root role has write permission on the target. If other roles should be able to"
                            + " write, grant their permissions again: a migration with an earlier Jangada release"
                            + " may have removed them.");
        }
        move.progress().say("the target is open for writes, at revision " + after.revision() + ". "
                + (wasOpen
                        ? "The target was accepting writes before this command ran, so check that it has your data."
                        : look.spelledOut(
                                "Any writes that had not been replicated from the source are missing. If the"
                                        + " source comes back, keep its clients away, and run `switch`.")));
    }
}
