// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.raft.BasicStatus;
import io.jangada.raft.LocalEvent;
import io.jangada.raft.ProposeOutcome;
import io.jangada.raft.RawNode;
import io.jangada.raft.Status;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.node.Node;
import io.jangada.raft.node.NodeLimits;
import io.jangada.raft.node.ReadyHandler;
import io.jangada.raft.node.SuspendableClock;
import io.jangada.raftnode.trace.Inspection;
import io.jangada.raftnode.trace.Timeline;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * The Raft core of a group. Its parts read it here, and give it input through the queues of its {@link #node}. Belongs to the node loop, but
 * the node is thread-safe.
 */
public final class Core {
    private final RawNode raw;
    private final Node node;

    /** Takes {@code raw} over. It abstains until this member may vote. */
    public Core(RawNode raw, Executor loop, SuspendableClock clock, ReadyHandler handler) {
        this.raw = raw;
        raw.step(new LocalEvent.Abstain(true));
        node = new Node(raw, loop, NodeLimits.DEFAULT, clock, handler);
    }

    public Node node() {
        return node;
    }

    public BasicStatus basicStatus() {
        return raw.basicStatus();
    }

    /** On a leader, this copies the progress of all members. */
    public Status status() {
        return raw.status();
    }

    public long term() {
        return raw.term();
    }

    public long leader() {
        return raw.leader();
    }

    /** Reads the core for the console. */
    public Inspection inspection(Timeline timeline) {
        return new Inspection(timeline, raw);
    }

    /** Counts a tick that the core has slept through. Unlike {@link Node#tick}, this does not wait in a queue. */
    void countSleptTick() {
        raw.tick();
    }

    /**
     * Appends {@code entries} ahead of the proposals that wait in the node's queue. Returns the index of the last one, or 0 if this member does
     * not lead or takes no proposals. It never forwards them. Outside the node's run, call {@link #runSoon} next.
     */
    public long appendAsLeader(long member, List<Bytes> entries) {
        return raw.leader() == member
                && raw.propose(entries) instanceof ProposeOutcome.Appended(EntryId last)
                        ? last.index()
                        : 0;
    }

    /** Lets the core go on with an empty log: see {@link RawNode#logCleared}. */
    public void logCleared() {
        raw.logCleared();
        runSoon();
    }

    /** Lets the node hand out a Ready and publish its status, after a call that has changed the core directly. */
    public void runSoon() {
        node.start();
    }
}
