// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.recovery;

import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.trace.internal.Inside;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** An observer that also reads the parts of its group. It must call only those methods that any thread may call. */
public interface GroupReader extends RaftObserver {
    /** Called once, by the thread that adds the observer. */
    void reads(VotingGroup group, Supplier<CompletableFuture<Inside>> insides);
}
