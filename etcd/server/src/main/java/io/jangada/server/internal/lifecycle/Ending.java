// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.jangada.raftnode.EventLoop;
import io.jangada.server.StartException;
import io.jangada.server.internal.text.ScriptMessages;
import io.jangada.server.internal.text.StartErrors;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The end of a member. A member ends once, for the first reason that occurs; {@link #stopped} reports that reason. Thread-safe.
 */
final class Ending {
    private static final Logger LOGGER = LoggerFactory.getLogger(Ending.class);
    private static final long REMOVED_DELAY_NANOS = Duration.ofSeconds(1).toNanos();

    private enum State {
        RUNNING, STOPPED, FAILED, TO_REBUILD
    }

    private final Executor stopper;
    private final StopExceptions exceptions;
    private final Supplier<CompletableFuture<Void>> release;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final AtomicReference<State> state = new AtomicReference<>(State.RUNNING);

    /**
     * The end of a running member.
     *
     * @param stopper runs {@code release}, apart from the member's loops
     * @param release frees everything that the member uses
     */
    Ending(Executor stopper, StopExceptions exceptions, Supplier<CompletableFuture<Void>> release) {
        this.stopper = stopper;
        this.exceptions = exceptions;
        this.release = release;
    }

    /** The member serves clients now. */
    void served() {
        ready.complete(null);
    }

    /** Completes when the member is ready; exceptionally if it stops before. */
    CompletableFuture<Void> ready() {
        return ready.copy();
    }

    /** Completes when everything is released; exceptionally if the member has failed. */
    CompletableFuture<Void> stopped() {
        return stopped.copy();
    }

    /** Whether the member was removed, or was asked to stop. */
    boolean isClean() {
        return state.get() == State.STOPPED;
    }

    /** Whether the member stopped so that the next start rebuilds it. */
    boolean isForARebuild() {
        return state.get() == State.TO_REBUILD;
    }

    /** Whether the member stopped before it was ready, with a {@link StartException} that tells the operator why. */
    boolean isARefusal() {
        return state.get() == State.FAILED && ready.state() == Future.State.FAILED
                && ready.exceptionNow() instanceof StartException;
    }

    /** Stops the member, so that the next start rebuilds it. */
    void rebuild(RebuildReason reason) {
        leave(State.TO_REBUILD, exceptions.rebuildNeeded().apply(reason));
    }

    /** Stops the member for a reason outside this process, such as a failed disk. */
    void leave(Exception why) {
        leave(State.FAILED, why);
    }

    private void leave(State end, Exception why) {
        if (begins(end)) {
            LOGGER.error("member stops: {}", why.getMessage());
            end(why);
        }
    }

    /** Stops the member after a failure (law 5). The failed loop is one of the parts that are released, so another thread releases them. */
    void failed(Throwable failure) {
        Optional<? extends Exception> disk = exceptions.diskFailed().apply(failure);
        if (disk.isPresent()) {
            leave(disk.get());
            return;
        }
        if (begins(State.FAILED)) {
            LOGGER.error(
                    "member stopped by an unexpected failure hint=\"keep the data directory. If the error shows"
                            + " corrupt data, check the disk, and see docs/server/durability.md. Otherwise restart"
                            + " the member, and report the stack trace as a bug\"",
                    failure);
            end(failure);
        } else {
            LOGGER.debug("an event loop failed while the member was stopping", failure);
        }
    }

    /**
     * Stops this member, whose ID is {@code member}, because it was removed. It waits a moment on {@code loop}, so that open answers still
     * go out and the other members learn of the removal.
     */
    void removed(long member, EventLoop loop) {
        if (begins(State.STOPPED)) {
            String line = StartErrors.removedLine(member);
            ScriptMessages.removed(member);
            LOGGER.warn("{}. The member stops", line);
            ready.completeExceptionally(new StartException(line));
            loop.schedule(() -> releaseThen(() -> stopped.complete(null)), REMOVED_DELAY_NANOS);
        }
    }

    /**
     * The member was asked to stop. Its loops may still run tasks whose parts are already closed. Such failures are ignored from now on.
     *
     * @return whether the member was running until now
     */
    @CanIgnoreReturnValue
    boolean closing() {
        boolean wasRunning = begins(State.STOPPED);
        if (wasRunning) {
            ready.completeExceptionally(
                    new StartException("the member was stopped before it served clients"));
        }
        return wasRunning;
    }

    /** Everything is released. */
    void closed() {
        if (isClean()) {
            stopped.complete(null);
        }
    }

    private boolean begins(State end) {
        return state.compareAndSet(State.RUNNING, end);
    }

    private void end(Throwable why) {
        ready.completeExceptionally(why);
        releaseThen(() -> stopped.completeExceptionally(why));
    }

    private void releaseThen(Runnable then) {
        stopper.execute(() -> {
            release.get().thenRun(then).getNow(null); // Rethrows a failure of the release.
        });
    }
}
