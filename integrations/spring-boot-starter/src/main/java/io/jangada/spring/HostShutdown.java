// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.spring;

import io.jangada.raftnode.RaftHost;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.beans.factory.DisposableBean;

/** Closes the host, and waits for the last call of its state machines. Spring closes their beans next. Thread-safe. */
final class HostShutdown implements DisposableBean {
    private static final Logger LOGGER = System.getLogger(HostShutdown.class.getName());
    private static final Duration WAIT_MAX = Duration.ofMinutes(10);
    private static final Duration STEP = Duration.ofSeconds(5);

    private final RaftHost host;
    private final AtomicBoolean hasRun = new AtomicBoolean();

    HostShutdown(RaftHost host) {
        this.host = host;
    }

    @Override
    public void destroy() {
        run();
    }

    /** Only the first call waits. */
    void run() {
        if (hasRun.getAndSet(true)) {
            return;
        }
        CompletableFuture<Void> closed = host.closeAsync();
        if (isOfTheHost(Thread.currentThread().getStackTrace())) {
            return; // The host cannot close before this call returns.
        }
        Duration waited = Duration.ZERO;
        while (!isDoneAfterAStep(closed)) {
            waited = waited.plus(STEP);
            if (waited.compareTo(WAIT_MAX) >= 0 || isHostExiting()) {
                LOGGER.log(Level.ERROR,
                        "a call of a state machine or an observer has not returned after {0} s; Spring closes its beans anyway",
                        waited.toSeconds());
                return;
            }
            LOGGER.log(Level.WARNING,
                    "the shutdown has waited {0} s for a call of a state machine, such as save or apply",
                    waited.toSeconds());
        }
    }

    /* Unlike get, join ignores an interrupt and keeps its flag. A bean's stop may interrupt the very thread that closes the context. */
    private static boolean isDoneAfterAStep(CompletableFuture<Void> closed) {
        return closed.handle((_, failed) -> {
            if (failed != null) {
                LOGGER.log(Level.WARNING, "the host has failed to close", failed);
            }
            return true;
        }).completeOnTimeout(false, STEP.toMillis(), TimeUnit.MILLISECONDS).join();
    }

    /* System.exit waits for Spring's shutdown hook. So an observer or a state machine that has called it never returns. */
    private static boolean isHostExiting() {
        return Thread.getAllStackTraces().values().stream().filter(HostShutdown::isOfTheHost)
                .flatMap(Arrays::stream)
                .anyMatch(call -> call.getClassName().equals(Runtime.class.getName())
                        && call.getMethodName().equals("exit"));
    }

    private static boolean isOfTheHost(StackTraceElement[] calls) {
        return Arrays.stream(calls).anyMatch(
                call -> call.getClassName().startsWith(RaftHost.class.getPackageName() + "."));
    }
}
