// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.EventLoops;
import io.jangada.raftnode.RaftHost;
import io.jangada.server.internal.auth.Passwords;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Runs the tasks of one member, on threads or in virtual time.
 *
 * <p>A stop has to wait twice, and both waits return a future. With threads they block, and the future is complete: so the whole stop runs on
 * its caller's thread, which outlives the member's. In virtual time nothing may block, and the future completes later.
 */
public interface Workers extends EventLoops {
    /** Runs reads that may take long; rejects them if too many wait. */
    Executor readers();

    /** Runs short reads that may wait for the disk; rejects them if too many wait. */
    Executor shortReaders();

    /** The loops of the clients' connections. */
    Iterable<EventExecutor> clientLoops();

    /** Creates a password hasher with bcrypt's {@code cost}. The caller closes it. */
    Passwords newPasswords(int cost);

    /** Runs the stop of a member that ends by itself, apart from its loops. */
    Executor stopper();

    /** Creates a loop that may block, and that outlives {@link #end}. The caller closes it. */
    EventLoop lastingLoop(String name, Consumer<Throwable> failed);

    /** Waits for {@code event}, but no longer than {@code max}. The result is false if the time ran out. */
    CompletableFuture<Boolean> await(CompletableFuture<?> event, Duration max);

    /** Closes {@code host}, and waits until it has transferred its leadership and closed its files. */
    CompletableFuture<Void> close(RaftHost host);

    /** Ends all loops and readers. Their last tasks may take {@code max}. Close the connections first, so that no new work arrives. */
    void end(Duration max);
}
