// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import io.jangada.raftnode.EventLoop;
import io.jangada.server.internal.ScriptMessages;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The end of a member. A member ends once, for the first reason that occurs; {@link EtcdServer#stopped} reports that reason. Thread-safe.
 */
final class Ending {
    private static final Logger LOGGER = LoggerFactory.getLogger(EtcdServer.class);
    private static final long REMOVED_DELAY_NANOS = Duration.ofSeconds(1).toNanos();

    private enum State {
        RUNNING, STOPPED, FAILED
    }

    private final String name;
    private final Runnable release;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final AtomicReference<State> state = new AtomicReference<>(State.RUNNING);

    /**
     * The end of a running member.
     *
     * @param name of the member
     * @param release frees everything that the member uses; runs on its own thread
     */
    Ending(String name, Runnable release) {
        this.name = name;
        this.release = release;
    }

    /** The message about a member that was removed from the cluster. */
    static String removedLine(long member) {
        return "member " + Long.toHexString(member) + " has been permanently removed from the"
                + " cluster: its data directory can be deleted";
    }

    /** The member serves clients now. */
    void served() {
        ready.complete(null);
    }

    /** See {@link EtcdServer#ready}. */
    CompletableFuture<Void> ready() {
        return ready.copy();
    }

    /** See {@link EtcdServer#stopped}. */
    CompletableFuture<Void> stopped() {
        return stopped.copy();
    }

    /** Whether the member stopped so that the next start rebuilds it. */
    boolean isForARebuild() {
        return ready.isCompletedExceptionally()
                && ready.exceptionNow() instanceof RebuildNeededException;
    }

    /** Stops the member for a reason outside this process, such as a failed disk. */
    void leave(Exception why) {
        if (begins(State.FAILED)) {
            LOGGER.error("member stops: {}", why.getMessage());
            end(why);
        }
    }

    /** Stops the member after a failure (law 5). The failed loop is one of the parts that are released, so another thread releases them. */
    void failed(Throwable failure) {
        Optional<DiskFailedException> disk = DiskFailedException.of(failure);
        if (disk.isPresent()) {
            leave(disk.get());
            return;
        }
        if (begins(State.FAILED)) {
            LOGGER.error("member stopped by an unexpected failure", failure);
            end(failure);
        } else {
            LOGGER.debug("a loop failed while the member was stopping", failure);
        }
    }

    /**
     * Stops this member, whose ID is {@code member}, because it was removed. It waits a moment on {@code loop}, so that open answers still
     * go out and the other members learn of the removal.
     */
    void removed(long member, EventLoop loop) {
        if (begins(State.STOPPED)) {
            String line = removedLine(member);
            ScriptMessages.removed(member);
            LOGGER.warn("{}; it stops", line);
            ready.completeExceptionally(new StartException(line));
            loop.schedule(() -> releaseThen(() -> stopped.complete(null)), REMOVED_DELAY_NANOS);
        }
    }

    /**
     * The member was asked to stop. Its loops may still run tasks whose parts are already closed. Such failures are ignored from now on.
     */
    void closing() {
        if (begins(State.STOPPED)) {
            ready.completeExceptionally(
                    new StartException("the member was stopped before it served clients"));
        }
    }

    /** Everything is released. */
    void closed() {
        if (state.get() == State.STOPPED) {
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
        Thread.ofPlatform().name("stop-" + name).start(() -> {
            release.run();
            then.run();
        });
    }
}
