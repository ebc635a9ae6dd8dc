// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.locks;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.jangada.raftnode.ApplyContext;
import io.jangada.raftnode.WaitResult;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.Testbed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Checks what the members of the lock service apply, and what waits return, against each other and against the simulator's time. */
final class LockHistory {
    /** The key of the lock whose holder always renews it. */
    static final String KEPT = "kept";
    /** The group's time has whole milliseconds. */
    private static final long ROUNDING_NANOS = MILLISECONDS.toNanos(1);
    /** A leader may count this much of a pause before it notices. */
    private static final Duration UNNOTICED = Duration.ofSeconds(1);

    /** A command or a firing, as the first member has applied it. */
    private record Event(long term, long number, long timeMillis, String what) {}

    private final Testbed bed;
    private final NavigableMap<Long, Event> events = new TreeMap<>();
    /** By command number, when the client began its call. */
    private final List<Long> begunNanos = new ArrayList<>();
    /** By key and index, when the first member made each signal. */
    private final Map<String, NavigableMap<Long, Long>> signalNanos = new HashMap<>();
    /** How far the group's time may be ahead of the simulator's. Time that it has lost never comes back. */
    private long leadNanosMax;

    LockHistory(Testbed bed) {
        this.bed = bed;
    }

    /** A command whose call begins now. */
    LockCommand begin(String key, long holder, long ttlMillis) {
        begunNanos.add(bed.nanos());
        return new LockCommand(begunNanos.size() - 1, key, holder, ttlMillis);
    }

    /** The index of the last event that any member has applied. */
    long lastIndex() {
        return events.isEmpty() ? 0 : events.lastKey();
    }

    /** Notes that no host has run for the last {@code span}, which the group's time must therefore lose. */
    void halted(Duration span) {
        leadNanosMax -= Math.max(0, span.minus(UNNOTICED).toNanos());
    }

    void applied(ApplyContext context, long number, LockCommand command) {
        if (isNew(context, number, command.text())) {
            leadNanosMax = Math.min(leadNanosMax,
                    context.groupTime().toNanos() - begunNanos(command) + ROUNDING_NANOS);
        }
    }

    private long begunNanos(LockCommand command) {
        return begunNanos.get((int) command.number());
    }

    /** @param setter the command that has last set the timer; empty if the timer has fired or is cancelled */
    void fired(ApplyContext context, long number, String key, Optional<LockCommand> setter) {
        if (!isNew(context, number, "the timer " + key)) {
            return;
        }
        String firing = key + " fires at index " + context.index();
        bed.tell(firing);
        check(setter.isPresent(), "a timer fires once", firing + ", but is not set");
        setter.ifPresent(command -> {
            long millis = NANOSECONDS.toMillis(bed.nanos() - begunNanos(command));
            String when = firing + ", " + millis + " ms after the call of " + command;
            check(millis >= command.ttlMillis(), "a timer is never early", when);
            check(!key.equals(KEPT), "an outage costs no live holder its lock", when);
        });
    }

    /** Compares an event with what another member or an earlier start has applied. Returns true if there is no such event. */
    private boolean isNew(ApplyContext context, long number, String what) {
        Event event = new Event(context.term(), number, context.groupTime().toMillis(), what);
        long index = context.index();
        if (index <= lastIndex()) {
            if (!event.equals(events.get(index))) {
                broke("all members see the same time and firings",
                        "index " + index + " is " + event + ", and was " + events.get(index));
            }
            return false;
        }
        check(number == events.size(), "all members see the same time and firings",
                event + " follows " + events.size() + " events");
        check(events.isEmpty() || events.lastEntry().getValue().timeMillis() <= event.timeMillis(),
                "the time never goes back", event + " follows " + events.lastEntry());
        long excessNanos = context.groupTime().toNanos() - bed.nanos() - leadNanosMax;
        check(excessNanos <= 0, "the time is never fast",
                event + " has gained " + excessNanos + " ns since an earlier call began");
        events.put(index, event);
        bed.trace.count(index, event.timeMillis());
        return true;
    }

    void signalled(String key, long index) {
        signals(key).putIfAbsent(index, bed.nanos());
    }

    private NavigableMap<Long, Long> signals(String key) {
        return signalNanos.computeIfAbsent(key, _ -> new TreeMap<>());
    }

    /** Checks the result of a wait for {@code key}, whose time has ended no earlier than {@code deadlineNanos}. */
    void waited(String key, long afterIndex, long deadlineNanos, WaitResult result) {
        String wait = "the wait for " + key + " after index " + afterIndex + " returns " + result;
        Map.Entry<Long, Long> signal = signals(key).higherEntry(afterIndex);
        check(result.index() >= afterIndex, "no waiter misses a signal", wait);
        if (result instanceof WaitResult.Unchanged) {
            check(bed.nanos() >= deadlineNanos, "unchanged means unchanged", wait + " early");
            if (signal != null
                    && (signal.getKey() <= result.index() || signal.getValue() < deadlineNanos)) {
                broke("unchanged means unchanged",
                        wait + ", despite the signal at index " + signal.getKey());
            }
        }
    }

    void check(boolean holds, String promise, String how) {
        if (!holds) {
            broke(promise, how);
        }
    }

    private void broke(String promise, String how) {
        bed.broke(new BrokenPromise(promise, how));
    }
}
