// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.migrate;

import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;

/** Decides whether work begins again after a failed call, and tells the operator each new reason. */
final class Retries {
    private static final Duration PAUSE = Duration.ofMillis(200);
    /** A crash, an election or overload explains these. */
    private static final Set<Status.Code> PASSING = Set.of(Status.Code.UNAVAILABLE,
            Status.Code.DEADLINE_EXCEEDED, Status.Code.CANCELLED,
            Status.Code.UNKNOWN, Status.Code.INTERNAL, Status.Code.RESOURCE_EXHAUSTED);
    /** Other refusals get a few tries, because a token may have ended, or an earlier request may have arrived late. */
    private static final int REFUSALS_MAX = 5;

    private final Consumer<String> out;
    private String lastReason = "";
    private int refusalCount;

    Retries(Consumer<String> out) {
        this.out = out;
    }

    /** Repeats {@code work} until it succeeds. Throws its last failure once {@code patience} is over, or the failure does not pass. */
    void run(Duration patience, Runnable work) {
        Deadline end = Calls.deadline(patience);
        while (true) {
            try {
                work.run();
                return;
            } catch (StatusRuntimeException failed) {
                if (end.isExpired() || (!PASSING.contains(failed.getStatus().getCode())
                        && ++refusalCount >= REFUSALS_MAX)) {
                    throw failed;
                }
                if (!Calls.text(failed).equals(lastReason)) {
                    lastReason = Calls.text(failed);
                    out.accept("trying again: " + lastReason);
                }
                pause();
            }
        }
    }

    /* No event tells when a cluster is back. This blocks only the command's thread. */
    private static void pause() {
        try {
            Thread.sleep(PAUSE);
        } catch (InterruptedException ignored) {
            throw Calls.interrupted();
        }
    }

    /** The work has made progress, so earlier failures no longer count. */
    void progressed() {
        lastReason = "";
        refusalCount = 0;
    }
}
