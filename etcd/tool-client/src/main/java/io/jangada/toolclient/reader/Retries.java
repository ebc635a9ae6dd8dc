// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.toolclient.output.CommandFailure;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Decides whether work begins again after a failed call, and tells the operator each new reason. */
public final class Retries {
    /** The patience of a command that runs until it is stopped. */
    public static final Duration FOR_EVER = Duration.ofDays(36_500);
    private static final Duration PAUSE = Duration.ofMillis(200);

    /** Each try logs in at all members. So after this many tries for one reason, the pause is long. */
    private static final int QUICK_TRIES_MAX = 50;
    private static final Duration LONG_PAUSE = Duration.ofSeconds(1);
    /** A crash, an election or overload explains these. */
    private static final Set<Status.Code> PASSING = Set.of(Status.Code.UNAVAILABLE,
            Status.Code.DEADLINE_EXCEEDED, Status.Code.CANCELLED,
            Status.Code.UNKNOWN, Status.Code.INTERNAL, Status.Code.RESOURCE_EXHAUSTED);
    /** Other refusals get a few tries, because a token may have ended, or an earlier request may have arrived late. */
    private static final int REFUSALS_MAX = 5;

    private final Consumer<String> out;
    private String lastReason = "";
    private long sameReasonCount;
    private int refusalCount;

    public Retries(Consumer<String> out) {
        this.out = out;
    }

    /** Repeats {@code work} until it succeeds. Throws its last failure once {@code patience} is over, or the failure does not pass. */
    public void run(Duration patience, Runnable work) {
        get(patience, () -> {
            work.run();
            return true;
        });
    }

    /** Like {@link #run}, with a result. */
    public <A> A get(Duration patience, Supplier<A> work) {
        Deadline end = Calls.deadline(patience);
        while (true) {
            try {
                return work.get();
            } catch (StatusRuntimeException failed) {
                if (end.isExpired() || (!PASSING.contains(failed.getStatus().getCode())
                        && ++refusalCount >= REFUSALS_MAX)) {
                    throw failed;
                }
                pause(failed);
            }
        }
    }

    /** Asks on the same connections until there is no {@code obstacle}. Throws the last one once {@code patience} is over. */
    public void await(Duration patience, Supplier<Optional<StatusRuntimeException>> obstacle) {
        Deadline end = Calls.deadline(patience);
        for (Optional<StatusRuntimeException> found = obstacle.get(); found
                .isPresent(); found = obstacle.get()) {
            if (end.isExpired()) {
                throw found.get();
            }
            pause(found.get());
        }
    }

    /** Repeats work that clients wait for. It learns whether it has failed before, so that its first try can keep the connections. */
    public <A> A whileClosed(Duration patience, Function<Boolean, A> work) {
        AtomicBoolean hasTried = new AtomicBoolean();
        try {
            return get(patience, () -> work.apply(hasTried.getAndSet(true)));
        } catch (StatusRuntimeException failed) {
            throw CommandFailure
                    .error("both clusters may refuse writes until you run this command again. The command failed with: "
                            + Calls.text(failed));
        }
    }

    /* No event tells when a cluster is back. This blocks only the command's thread. */
    private void pause(StatusRuntimeException reason) {
        if (!Calls.text(reason).equals(lastReason)) {
            lastReason = Calls.text(reason);
            sameReasonCount = 0;
            out.accept("trying again: " + lastReason);
        }
        try {
            Thread.sleep(++sameReasonCount > QUICK_TRIES_MAX ? LONG_PAUSE : PAUSE);
        } catch (InterruptedException _) {
            throw Calls.interrupted();
        }
    }

    /** The work has made progress, so earlier failures no longer count. */
    public void progressed() {
        lastReason = "";
        refusalCount = 0;
    }
}
