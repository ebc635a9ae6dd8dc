// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.internal;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.group.GroupParts;
import io.jangada.raftnode.sessions.SessionClock;
import io.jangada.raftnode.sessions.SessionCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Encodes the commands of sessions whose clients run in other processes. The commands carry this member's time of day, so a client's
 * wrong clock cannot expire the sessions of others. Thread-safe; never blocks.
 */
public final class RemoteSessions {
    /** An observer that only asks for its group's {@link RemoteSessions}. */
    public interface Receiver extends RaftObserver {
        /** Called once, by the thread that adds the observer. */
        void receive(RemoteSessions sessions);
    }

    private final GroupParts parts;
    private final SessionClock clock;

    public RemoteSessions(GroupParts parts, SessionClock clock) {
        this.parts = parts;
        this.clock = clock;
    }

    /** The sessions of a running group; {@code addObserver} is that method of its {@code RaftNode}. */
    public static RemoteSessions of(Consumer<RaftObserver> addObserver) {
        List<RemoteSessions> received = new ArrayList<>();
        Receiver receiver = received::add;
        addObserver.accept(receiver);
        return received.getFirst();
    }

    /** Whether the group runs on this member of this cluster. */
    public boolean runsOn(long clusterId, long memberId) {
        return parts.host().clusterId() == clusterId && parts.memberId() == memberId;
    }

    public long group() {
        return parts.config().group();
    }

    public int proposalBytesMax() {
        return parts.config().limits().proposalBytesMax();
    }

    /** Whether this member must not propose these commands now: see {@link SessionClock}. */
    public boolean isClockFarAhead() {
        return clock.isFarAhead();
    }

    /** The command that opens a session. */
    public Bytes open() {
        return new SessionCommand.Open(nowMillis()).encode();
    }

    /** The command for one attempt of a call: see {@link SessionCommand.Call}. */
    public Bytes call(long session, long number, long firstOpen, Bytes body) {
        return new SessionCommand.Call(session, number, firstOpen, nowMillis(), body).encode();
    }

    private long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(parts.host().loops().clock().wallNanos());
    }
}
