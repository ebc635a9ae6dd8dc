// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import io.jangada.client.internal.Operation;
import io.jangada.client.internal.Outcome;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Consistency;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Sends one operation to host after host until it has a result. After each {@link Search} without one, it pauses. If a host is slow, the
 * exchange goes on to the next, but still takes the late answer. A query moves on only if the host could not start it in time.
 * Belongs to the client's loop.
 */
final class Exchange implements Pending {
    /** Receives the end of an exchange, by one of these methods. */
    interface Listener {
        void ended(CallResult result);

        /** An {@link Operation.Open} has succeeded. */
        default void opened(long id) {}

        /** The group lacks the session of an {@link Operation.Call}. The result is a refusal unless another attempt leaves doubt. */
        default void expired(CallResult result) {
            ended(result);
        }
    }

    private final Dialer dialer;
    private final Route route;
    private final Operation operation;
    private final Listener listener;
    private final Search search;
    private final List<Attempt> unanswered = new ArrayList<>(1);
    private final long beginNanos = System.nanoTime();
    private @Nullable Attempt latest;
    private @Nullable Future<?> timer;
    private long patienceNanos;
    /** Whether an attempt that has ended may have reached the log. */
    private boolean isInDoubt;

    Exchange(Dialer dialer, Route route, Operation operation, Listener listener) {
        this.dialer = dialer;
        this.route = route;
        this.operation = operation;
        this.listener = listener;
        search = new Search(route, !(operation instanceof Operation.Read read
                && read.how() instanceof Consistency.Stale));
        patienceNanos = dialer.attemptTimeoutNanos();
    }

    @Override
    public void start() {
        tryNext();
    }

    private void tryNext() {
        latest = null;
        Optional<Host> next = search.next(unanswered.stream().map(Attempt::host).toList());
        if (next.isPresent()) {
            Attempt attempt = new Attempt(next.get(), route, withTimes(), this::answered);
            latest = attempt;
            unanswered.add(attempt);
            after(patienceNanos, () -> passOver(attempt));
            attempt.host().send(attempt);
        } else if (search.isRejectedByAll()) {
            giveUp(new CallResult.Refused(Refusal.REJECTED, search.obstacle().explanation()));
        } else {
            after(search.endRound(), this::tryNext);
        }
    }

    private Operation withTimes() {
        return switch (operation) {
            case Operation.Read read -> new Operation.Read(read.how(), read.body(), patienceNanos);
            case Operation.Wait wait -> new Operation.Wait(wait.body(), wait.afterIndex(),
                    wait.withinNanos() - (System.nanoTime() - beginNanos));
            case Operation.Open _,Operation.Call _,Operation.Admin _ -> operation;
        };
    }

    private void passOver(Attempt slow) {
        patienceNanos *= 2;
        if (slow.isTimedByHost()) {
            return; // Its query may be running, and would hold up a second member too.
        }
        route.avoid(slow.host());
        tryNext();
    }

    /** Takes the outcome of an attempt that was not withdrawn. */
    private void answered(Attempt attempt, Outcome outcome) {
        unanswered.remove(attempt);
        switch (outcome) {
            case Outcome.Opened(long id) -> {
                stop();
                listener.opened(id);
            }
            case Outcome.Done(long index, Bytes value) -> {
                stop();
                listener.ended(new CallResult.Applied(value, index));
            }
            case Outcome.Failed failed -> failed(attempt, failed);
        }
    }

    private void failed(Attempt attempt, Outcome.Failed failed) {
        isInDoubt |= failed.failure().leavesDoubt();
        String why = attempt.host() + ": " + failed.explanation();
        switch (failed.failure()) {
            case EXPIRED ->
                listener.expired(conclude(new CallResult.Refused(Refusal.UNAVAILABLE, why)));
            case INVALID, RESULT_LOST, DENIED ->
                listener.ended(conclude(new CallResult.Refused(Refusal.INVALID, why)));
            case NOT_HERE, REFUSED, UNKNOWN, UNREACHABLE, REJECTED, GROUP_FAILED -> {
                search.failed(attempt, failed.failure(), why);
                route.avoid(attempt.host());
                if (attempt == latest) {
                    after(0, this::tryNext);
                }
            }
        }
    }

    @Override
    public CallResult.Refused obstacle() {
        CallResult.Refused found = search.obstacle();
        String before = found.explanation().isEmpty() ? "" : "; " + found.explanation();
        return found.reason() == Refusal.UNAVAILABLE && !unanswered.isEmpty()
                ? new CallResult.Refused(Refusal.UNAVAILABLE,
                        unanswered.getFirst().host() + " did not respond" + before)
                : found;
    }

    @Override
    public void giveUp(CallResult.Refused refusal) {
        abandon();
        listener.ended(conclude(refusal));
    }

    /** Ends without a result. The next request begins at another host, even if its timeout is too short for two attempts. */
    void abandon() {
        if (!(operation instanceof Operation.Wait)) { // A host that holds a wait is not slow.
            unanswered.forEach(attempt -> route.avoid(attempt.host()));
        }
        stop();
    }

    private CallResult conclude(CallResult.Refused refusal) {
        stop();
        return isInDoubt && operation instanceof Operation.Call
                ? new CallResult.Unknown(refusal.explanation())
                : refusal;
    }

    private void stop() {
        cancelTimer();
        for (Attempt attempt : unanswered) {
            isInDoubt |= attempt.isSent();
            attempt.host().withdraw(attempt);
        }
        unanswered.clear();
    }

    private void after(long delayNanos, Runnable task) {
        cancelTimer();
        timer = dialer.schedule(task, delayNanos);
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
