// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.trace;

import io.jangada.raft.ConfChangeRefusal;
import io.jangada.raft.RaftTracer;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.tracker.TrackerConfig;
import io.jangada.raftnode.TraceStep.Kind;

/**
 * Gives the core's steps their times. The core itself has no clock. Called by the node loop.
 *
 * @param refusals hears of refused proposals and changes of membership
 * @param self this member
 * @param track of the node loop
 */
record CoreEvents(RaftTracer refusals, long self, Track track) implements RaftTracer {
    @Override
    public void appended(EntryId last) {
        track.mark(Kind.APPENDED, self, last.index());
    }

    @Override
    public void committed(long index) {
        track.mark(Kind.COMMITTED, self, index);
    }

    @Override
    public void acknowledged(long from, long index) {
        if (from != self) { // Its own one says no more than that the log was forced.
            track.mark(Kind.ACKNOWLEDGED, from, index);
        }
    }

    @Override
    public void readTaken(long from, Bytes context, long position) {
        track.mark(Kind.READ_TAKEN, from, position, Timeline.round(context));
    }

    @Override
    public void readsConfirmed(long from, long position) {
        if (from != self) {
            track.mark(Kind.READ_CONFIRMED, from, position);
        }
    }

    @Override
    public void uncommittedLimitReached() {
        refusals.uncommittedLimitReached();
    }

    @Override
    public void confChangeRefused(ConfChange change, TrackerConfig config,
            ConfChangeRefusal refusal) {
        refusals.confChangeRefused(change, config, refusal);
    }
}
