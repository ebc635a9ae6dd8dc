// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Runs the reads of old entries in the background, one after the other, however many groups wait for them. Belongs to the node loop. */
public final class LogReads implements Executor {
    private final Executor background;
    private CompletableFuture<?> last = CompletableFuture.completedFuture(true);

    public LogReads(Executor background) {
        this.background = background;
    }

    @Override
    public void execute(Runnable read) {
        last = last.handleAsync((ignored, failure) -> {
            read.run();
            return true;
        }, background);
    }
}
