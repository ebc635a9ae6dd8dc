// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.demo;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The members of the demo: starts them, harms them, and chooses the one that the console shows. Thread-safe: the methods that change
 * something hold this object's lock, and may block. The others never block.
 */
final class Members {
    private static final long STOP_MILLIS_MAX = 5_000;

    private final PeerRelay relay;
    private final List<Member> members = new CopyOnWriteArrayList<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    /** The name of the member that the console shows; empty if none can answer. Written under the lock, read by any thread. */
    private volatile String shown = "";
    /** Written under the lock, read by any thread. */
    private volatile boolean isStopping;

    Members(PeerRelay relay) {
        this.relay = relay;
    }

    List<Member> all() {
        return List.copyOf(members);
    }

    Optional<Member> named(String name) {
        return members.stream().filter(member -> member.name().equals(name)).findFirst();
    }

    /** The member that the console shows. It stays the same for as long as it is unharmed. */
    Optional<Member> shown() {
        return named(shown);
    }

    /** Runs {@code listener}, which must not block, after each change of {@link #shown}. */
    void whenShownChanges(Runnable listener) {
        listeners.add(listener);
    }

    boolean isStopping() {
        return isStopping;
    }

    /** Starts one more member. */
    synchronized void add(MemberSetup setup) throws IOException {
        if (!isStopping) {
            members.add(new Member(setup, start(setup), State.STARTING));
        }
    }

    private MemberProcess start(MemberSetup setup) throws IOException {
        relay.open(setup);
        try {
            MemberProcess process = MemberProcess.start(setup);
            process.whenEnded(() -> ended(setup.name(), process));
            return process;
        } catch (IOException failed) {
            relay.close(setup);
            throw failed;
        }
    }

    private synchronized void ended(String name, MemberProcess process) {
        Member member = named(name).orElseThrow();
        if (member.process() == process && member.state() != State.KILLED) {
            replace(member.in(State.STOPPED));
            relay.close(member.setup());
            relay.reconnect(member.setup());
        }
    }

    /** Notes that {@code asked} has answered. Does nothing if that member has changed since. */
    synchronized void answered(Member asked) {
        if (asked.state() == State.STARTING && members.contains(asked)) {
            replace(asked.in(State.RUNNING));
        }
    }

    /** Does {@code action} to the member {@code name}, which must exist. Returns false if the member's state does not allow that. */
    synchronized boolean act(String name, Action action) throws IOException, InterruptedException {
        Member member = named(name).orElseThrow();
        if (isStopping || !action.isPossibleIn(member.state())) {
            return false;
        }
        replace(switch (action) {
            case KILL -> kill(member);
            case FREEZE -> {
                member.process().freeze();
                yield member.in(State.FROZEN);
            }
            case THAW -> {
                member.process().thaw();
                yield member.in(State.RUNNING);
            }
            case CUT_OFF -> {
                relay.cutOff(member.setup());
                yield member.in(State.CUT_OFF);
            }
            case RECONNECT -> {
                relay.reconnect(member.setup());
                yield member.in(State.RUNNING);
            }
            case RESTART -> {
                kill(member);
                yield new Member(member.setup(), start(member.setup()), State.STARTING);
            }
        });
        return true;
    }

    /*
     * The console turns away first, so that no request meets a dead member. The peer port closes next: the others elect at once only if
     * it refuses their first attempt to connect again (ADR 17).
     */
    private Member kill(Member member) throws InterruptedException {
        Member killed = member.in(State.KILLED);
        replace(killed);
        relay.close(member.setup());
        member.process().kill();
        relay.reconnect(member.setup());
        return killed;
    }

    private void replace(Member changed) {
        members.replaceAll(member -> member.name().equals(changed.name()) ? changed : member);
        String best = preferred(State.RUNNING).or(() -> preferred(State.CUT_OFF)).orElse("");
        if (!best.equals(shown)) {
            shown = best;
            listeners.forEach(Runnable::run);
        }
    }

    /** The name of a member in {@code state}: of the shown one if possible. */
    private Optional<String> preferred(State state) {
        return Stream.concat(shown().stream(), members.stream())
                .filter(member -> member.state() == state).map(Member::name).findFirst();
    }

    /** Ends all members for good, and waits until they have ended. */
    synchronized void stop() throws InterruptedException {
        isStopping = true;
        for (Member member : members) {
            // A frozen process handles no SIGTERM, and a leader that is cut off would wait for a successor.
            if (member.state() == State.FROZEN || member.state() == State.CUT_OFF) {
                kill(member);
            }
        }
        members.forEach(member -> member.process().stop());
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(STOP_MILLIS_MAX);
        for (Member member : members) {
            member.process().awaitEnd(endNanos);
        }
    }
}
