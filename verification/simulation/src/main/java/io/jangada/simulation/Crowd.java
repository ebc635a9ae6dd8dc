// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Clients that send requests at the same time to the same member, like the threads of one program
 * over one connection. Their requests arrive together, and so do answers that leave together. A
 * crowd often has only one client.
 */
final class Crowd {
    private static final Duration QUICK = Duration.ofNanos(30_000);
    private static final Duration SLOW = Duration.ofMillis(3);
    private static final long SECOND_NANOS = 1_000_000_000;

    private final World world;
    private final Chance chance;
    /** The clients that send a request at the next turn. */
    private final List<Runnable> waiting = new ArrayList<>();
    /** The number of requests in the last turn. The pause after them grows with it. */
    private int askedCount = 1;
    /** The time of the next turn, if the scenario limits the requests per second. */
    private long nextNanos;
    private Piece requests = new Piece(-1);
    private Piece answers = new Piece(-1);
    /** The member that got the last requests. */
    private @Nullable SimulatedMember asked;

    /** Creates an empty crowd. {@code first} is the ID of its first client. */
    Crowd(World world, long first) {
        this.world = world;
        chance = Chance.of(world.scenario().seed(), "client " + first);
    }

    /** The random generator of the crowd and its clients. */
    Chance chance() {
        return chance;
    }

    /** Runs {@code ask} at the next turn of the crowd. */
    void await(Runnable ask) {
        waiting.add(ask);
        if (waiting.size() == 1) {
            world.later(pause().plus(world.idleSpells().left()), this::turn);
        }
    }

    private Duration pause() {
        int rate = world.scenario().count(Size.RATE);
        if (rate == 0) {
            return chance.span(QUICK, world.scenario().options().pause())
                    .multipliedBy(askedCount);
        }
        long turnNanos = SECOND_NANOS * world.scenario().crowds() * askedCount / rate;
        long now = now();
        nextNanos = Math.max(now, nextNanos + chance.below(2 * turnNanos + 1));
        return Duration.ofNanos(nextNanos - now);
    }

    private void turn() {
        List<Runnable> all = List.copyOf(waiting);
        waiting.clear();
        askedCount = all.size();
        all.forEach(Runnable::run);
    }

    /**
     * Sends {@code request} to one of {@code processes}. Requests sent at the same time go to the
     * same member.
     */
    void send(List<SimulatedMember> processes, Consumer<SimulatedMember> request) {
        SimulatedMember to = asked;
        if (to == null || !requests.takes(now()) || !processes.contains(to)) {
            SimulatedMember chosen = chance.oneOf(processes);
            Piece begun = new Piece(now());
            world.later(chance.span(QUICK, SLOW), () -> chosen.service().execute(begun::open));
            requests = begun;
            asked = chosen;
            to = chosen;
        }
        SimulatedMember process = to;
        requests.add(() -> request.accept(process));
    }

    /** Sends an answer to a client, which runs {@code hear} when the answer arrives. */
    void answer(Runnable hear) {
        if (!answers.takes(now())) {
            answers = new Piece(now());
            world.later(chance.span(QUICK, SLOW), answers::open);
        }
        answers.add(hear);
    }

    private long now() {
        return world.loops().clock().nanos();
    }
}
