// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.trace;

import io.jangada.raft.ConfChangeRefusal;
import io.jangada.raft.RaftTracer;
import io.jangada.raft.VoteKind;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.tracker.TrackerConfig;
import io.jangada.raftnode.TraceStep.Kind;
import io.jangada.raftnode.trace.internal.ElectionStep;

/**
 * Gives the core's steps their times. The core itself has no clock. Called by the node loop.
 *
 * @param refusals hears of refused proposals and changes of membership
 * @param self this member
 * @param track of the node loop
 * @param elections of the node loop
 */
record CoreEvents(RaftTracer refusals, long self, Track track,
        Elections elections) implements RaftTracer {
    @Override
    public void appended(EntryId last) {
        track.mark(Kind.APPENDED, self, last.index());
        elections.appended(last.index());
    }

    @Override
    public void committed(long index) {
        track.mark(Kind.COMMITTED, self, index);
        elections.committed();
    }

    @Override
    public void acknowledged(long from, long index) {
        elections.stored(from == self ? 0 : from, index);
        if (from != self) { // The leader's own acknowledgement only repeats the force.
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
    public void timeoutNowReceived(long from, long term) {
        elections.add(ElectionStep.Kind.TIMEOUT_NOW, from, term + 1);
    }

    @Override
    public void becamePreCandidate(long term) {
        elections.add(ElectionStep.Kind.PRE_CANDIDATE, 0, term + 1);
    }

    @Override
    public void becameCandidate(long term) {
        elections.add(ElectionStep.Kind.CANDIDATE, 0, term);
    }

    @Override
    public void becameLeader(long term) {
        elections.won(term);
    }

    @Override
    public void becameFollower(long term) {
        elections.becameFollower();
    }

    @Override
    public void voteRequested(VoteKind kind, EntryId last, long to, long term) {
        ballot(kind, ElectionStep.Kind.PRE_VOTE_ASKED, ElectionStep.Kind.VOTE_ASKED, to, term);
    }

    @Override
    public void voteGranted(VoteKind kind, EntryId last, long vote, long from, EntryId candidate,
            long term) {
        ballot(kind, ElectionStep.Kind.PRE_VOTE_GRANTED, ElectionStep.Kind.VOTE_GRANTED, from,
                term);
    }

    @Override
    public void voteRefused(VoteKind kind, EntryId last, long vote, long from, EntryId candidate,
            long term) {
        ballot(kind, ElectionStep.Kind.PRE_VOTE_REFUSED, ElectionStep.Kind.VOTE_REFUSED, from,
                term);
    }

    @Override
    public void voteReceived(VoteKind kind, long from, long term) {
        ballot(kind, ElectionStep.Kind.PRE_VOTE_RECEIVED, ElectionStep.Kind.VOTE_RECEIVED, from,
                term);
    }

    private void ballot(VoteKind kind, ElectionStep.Kind ofPreVote, ElectionStep.Kind ofVote,
            long peer, long term) {
        if (peer != self) {
            boolean isPreVote = kind == VoteKind.PRE_VOTE;
            elections.add(isPreVote ? ofPreVote : ofVote, peer, isPreVote ? term + 1 : term);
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
