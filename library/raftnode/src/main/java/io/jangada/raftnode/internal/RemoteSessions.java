// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.internal;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.sessions.SessionClock;
import io.jangada.raftnode.sessions.SessionCommand;
import io.jangada.wal.WalIdentity;
import java.util.concurrent.TimeUnit;

/**
 * Encodes the commands of sessions whose clients run in other processes. The commands carry this member's time of day, so a client's
 * wrong clock cannot expire the sessions of others. Thread-safe; never blocks.
 */
public final class RemoteSessions {

    private final WalIdentity host;
    private final GroupConfig config;
    private final Clock time;
    private final SessionClock clock;

    RemoteSessions(WalIdentity host, GroupConfig config, Clock time, SessionClock clock) {
        this.host = host;
        this.config = config;
        this.time = time;
        this.clock = clock;
    }

    /** Whether the group runs on this member of this cluster. */
    public boolean runsOn(long clusterId, long memberId) {
        return host.clusterId() == clusterId && host.memberId() == memberId;
    }

    public long group() {
        return config.group();
    }

    public int proposalBytesMax() {
        return config.limits().proposalBytesMax();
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
        return TimeUnit.NANOSECONDS.toMillis(time.wallNanos());
    }
}
