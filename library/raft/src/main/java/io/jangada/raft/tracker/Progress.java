// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.tracker;

/**
 * The leader's information about one member's log (Raft thesis 3.5, 10.2.1; etcd raft: Progress).
 *
 * <p>Invariants: {@code match < next}; in the state SNAPSHOT, {@code next} is after the snapshot.
 * Belongs to the core's thread.
 */
public final class Progress {
    private long match;
    private long next;
    private ProgressState state = ProgressState.PROBE;
    private long pendingSnapshot;
    private long sentCommit;
    private boolean recentActive;
    private boolean flowPaused;
    /**
     * Whether the member has refused an append after {@link #match} since the last tick that sent
     * heartbeats. So it has lost entries.
     */
    private boolean denied;
    private boolean learner;
    private boolean full;
    private Inflights inflights;

    /**
     * The progress of a member about which nothing is known yet.
     *
     * @param next the index of the first entry to send
     */
    public Progress(long next, Inflights inflights, boolean learner) {
        this.next = next;
        this.inflights = inflights;
        this.learner = learner;
    }

    /** An independent copy. */
    public Progress copy() {
        var copy = new Progress(next, inflights.copy(), learner);
        copy.match = match;
        copy.state = state;
        copy.pendingSnapshot = pendingSnapshot;
        copy.sentCommit = sentCommit;
        copy.recentActive = recentActive;
        copy.flowPaused = flowPaused;
        copy.denied = denied;
        copy.full = full;
        return copy;
    }

    /** The highest index up to which the member's log is known to match the leader's. */
    public long match() {
        return match;
    }

    /** The index of the first entry to send. */
    public long next() {
        return next;
    }

    /** The way in which the leader sends entries. */
    public ProgressState state() {
        return state;
    }

    /** The index of the snapshot on its way to the member; 0 if there is none. */
    public long pendingSnapshot() {
        return pendingSnapshot;
    }

    /** The highest commit index that was sent and, as far as the leader knows, not lost. */
    public long sentCommit() {
        return sentCommit;
    }

    /** Whether the leader has heard from the member since the last quorum check. */
    public boolean isRecentActive() {
        return recentActive;
    }

    /** Sets {@link #isRecentActive}. */
    public void setRecentActive(boolean active) {
        recentActive = active;
    }

    /** Whether the leader must wait for an answer of the member before it sends more. */
    public boolean isFlowPaused() {
        return flowPaused;
    }

    /** Sets {@link #isFlowPaused}. */
    public void setFlowPaused(boolean paused) {
        flowPaused = paused;
    }

    /**
     * Allows another probe of a member that has lost entries. Called at each tick that sends
     * heartbeats.
     */
    public void forgetDenial() {
        denied = false;
    }

    /**
     * Continues with appends, because the member has answered a heartbeat. A member that has lost
     * entries stays paused until {@link #forgetDenial}. Otherwise each round of reads would probe
     * it again, because it sends heartbeats too.
     */
    public void resume() {
        flowPaused &= denied;
    }

    /** Whether the member is a learner. */
    public boolean isLearner() {
        return learner;
    }

    /** Sets {@link #isLearner}. */
    public void setLearner(boolean isLearner) {
        learner = isLearner;
    }

    /** Notes whether the member's disk is full. If so, the leader sends it no entries. */
    public void setFull(boolean isFull) {
        full = isFull;
    }

    /** The window of unacknowledged appends. Each change of state starts a new one. */
    public Inflights inflights() {
        return inflights;
    }

    /** Whether the leader must send no append now. */
    public boolean isPaused() {
        return full || switch (state) {
            case PROBE, REPLICATE -> flowPaused;
            case SNAPSHOT -> true;
        };
    }

    /**
     * Sends one append at a time, from the last matching entry or from the end of the sent
     * snapshot.
     */
    public void becomeProbe() {
        long last = state == ProgressState.SNAPSHOT ? Math.max(match, pendingSnapshot) : match;
        enter(ProgressState.PROBE);
        next = last + 1;
        sentCommit = Math.min(sentCommit, next - 1);
    }

    /** Sends appends without waiting for answers, from the last matching entry. */
    public void becomeReplicate() {
        enter(ProgressState.REPLICATE);
        next = match + 1;
    }

    /**
     * Starts from the beginning, because the member has lost entries. Nothing is known to match,
     * and a probe finds the end of its log.
     *
     * @param last the last index of the leader's log
     */
    public void forget(long last) {
        enter(ProgressState.PROBE);
        match = 0;
        next = last + 1;
        sentCommit = 0;
    }

    /** Waits for a snapshot at {@code index}, which is being sent. */
    public void becomeSnapshot(long index) {
        enter(ProgressState.SNAPSHOT);
        pendingSnapshot = index;
        next = index + 1;
        sentCommit = index;
    }

    private void enter(ProgressState entered) {
        flowPaused = false;
        denied = false;
        pendingSnapshot = 0;
        state = entered;
        inflights = inflights.emptied();
    }

    /** Notes that the snapshot did not arrive. */
    public void forgetPendingSnapshot() {
        pendingSnapshot = 0;
    }

    /**
     * Notes that an append was sent. In the state REPLICATE, this raises {@link #next} at once, and
     * a full window pauses the sending. In the state PROBE, an append with entries pauses it.
     *
     * @param count the number of entries
     * @param payloadBytes the size of their payload
     * @throws IllegalStateException if a snapshot is on its way
     */
    public void sentEntries(int count, long payloadBytes) {
        switch (state) {
            case REPLICATE -> {
                if (count > 0) {
                    next += count;
                    inflights.add(next - 1, payloadBytes);
                }
                flowPaused = inflights.isFull();
            }
            case PROBE -> flowPaused |= count > 0;
            case SNAPSHOT -> throw new IllegalStateException(
                    "internal error: cannot send " + count
                            + " entries to a follower while its snapshot at index "
                            + pendingSnapshot + " is pending");
        }
    }

    /**
     * Whether the member could commit more entries if it learned the commit index {@code index}.
     */
    public boolean canBumpCommit(long index) {
        return index > sentCommit && sentCommit < next - 1;
    }

    /** Notes that the commit index {@code commit} was sent. */
    public void sentCommit(long commit) {
        sentCommit = commit;
    }

    /**
     * Notes that the member has all entries up to {@code index}.
     *
     * @return whether that is new
     */
    public boolean maybeUpdate(long index) {
        if (index <= match) {
            return false;
        }
        match = index;
        next = Math.max(next, index + 1);
        flowPaused = false;
        return true;
    }

    /**
     * Handles a refusal of an append.
     *
     * @param rejected the index of the entry before the refused ones
     * @param hint the highest index that may match
     * @return whether {@link #next} has decreased; false if the refusal is outdated
     */
    public boolean maybeDecreaseTo(long rejected, long hint) {
        if (state == ProgressState.REPLICATE) {
            if (rejected <= match) {
                return false;
            }
            next = match + 1;
        } else {
            if (next - 1 != rejected) {
                return false;
            }
            if (rejected == match && match > 0) {
                if (denied) {
                    // The member has lost entries. Another append at once could repeat this without
                    // end.
                    flowPaused = true;
                    return false;
                }
                denied = true;
            }
            next = Math.max(Math.min(rejected, hint + 1), match + 1);
            flowPaused = false;
        }
        sentCommit = Math.min(sentCommit, next - 1);
        return true;
    }

    /** Shows the progress as etcd's logs do: {@code StateProbe match=1 next=2 learner paused}. */
    @Override
    public String toString() {
        var text = new StringBuilder(64);
        text.append(switch (state) {
            case PROBE -> "StateProbe";
            case REPLICATE -> "StateReplicate";
            case SNAPSHOT -> "StateSnapshot";
        });
        text.append(" match=").append(match).append(" next=").append(next);
        text.append(learner ? " learner" : "").append(isPaused() ? " paused" : "");
        if (pendingSnapshot > 0) {
            text.append(" pendingSnap=").append(pendingSnapshot);
        }
        text.append(recentActive ? "" : " inactive");
        if (inflights.count() > 0) {
            text.append(" inflight=").append(inflights.count());
            text.append(inflights.isFull() ? "[full]" : "");
        }
        return text.toString();
    }
}
