// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.internal;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.group.Laziness;
import io.jangada.raftnode.recovery.GroupReader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Lets an application tell a running group that nobody reads this member's state: see {@link Laziness}. */
public final class LazyGroup {
    private final Laziness laziness;

    private LazyGroup(Laziness laziness) {
        this.laziness = laziness;
    }

    /**
     * The switch of a group. The member is not lazy at first.
     *
     * @param addObserver that method of the group's {@code RaftNode}
     * @param mayWait whether a lazy member may apply a command late, if another member has proposed it; called by the node loop
     */
    public static LazyGroup of(Consumer<RaftObserver> addObserver, Predicate<Bytes> mayWait) {
        List<Laziness> read = new ArrayList<>();
        GroupReader reader = (group, ignored) -> read.add(group.parts().laziness());
        addObserver.accept(reader);
        read.getFirst().mayWait(mayWait);
        return new LazyGroup(read.getFirst());
    }

    /** Makes this member lazy, or ends that. One thread at a time. */
    public void lazy(boolean now) {
        laziness.lazy(now);
    }
}
