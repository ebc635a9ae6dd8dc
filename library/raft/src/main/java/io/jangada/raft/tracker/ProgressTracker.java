// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.tracker;
import io.jangada.raft.quorum.IdSet;
import io.jangada.raft.quorum.Vote;
import io.jangada.raft.quorum.VoteResult;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;

/**
 * The current configuration, the progress of its members, and the votes of an election (etcd raft:
 * ProgressTracker).
 *
 * <p>Invariant: exactly the members of the configuration have a progress. Belongs to the core's
 * thread.
 */
public final class ProgressTracker {
    private final int inflightMessagesMax;
    private final long inflightBytesMax;
    // These are created only once, because {@link #committed} is on the hot path.
    private final LongUnaryOperator matchOf = this::match;
    private final LongFunction<Vote> activityOf = this::activity;
    private final LongFunction<Vote> voteOf = this::vote;
    private TrackerConfig config = TrackerConfig.EMPTY;
    private ProgressMap progress = ProgressMap.EMPTY;
    private long[] ids = {};
    private long[] voterIds = {};
    private long[] scratch = {};
    private IdSet granted = IdSet.EMPTY;
    private IdSet refused = IdSet.EMPTY;

    /**
     * A tracker without members.
     *
     * @param inflightMessagesMax the number of unacknowledged appends that fills a member's
     *     window
     * @param inflightBytesMax the unacknowledged payload that fills a member's window; 0 for no
     *     limit
     */
    public ProgressTracker(int inflightMessagesMax, long inflightBytesMax) {
        this.inflightMessagesMax = inflightMessagesMax;
        this.inflightBytesMax = inflightBytesMax;
    }

    /** The number of unacknowledged appends that fills a member's window. */
    public int inflightMessagesMax() {
        return inflightMessagesMax;
    }

    /** The unacknowledged payload that fills a member's window; 0 for no limit. */
    public long inflightBytesMax() {
        return inflightBytesMax;
    }

    /** The current configuration. */
    public TrackerConfig config() {
        return config;
    }

    /** The progress of all members. */
    public ProgressMap progressMap() {
        return progress;
    }

    /** The progress of {@code id}, if it is a member. */
    public Optional<Progress> progress(long id) {
        return progress.progress(id);
    }

    /**
     * The IDs of all members, in ascending order. Do not change this array. A new configuration has
     * a new one.
     */
    public long[] ids() {
        return ids;
    }

    /**
     * The IDs of the voters of both halves, in ascending order. Do not change this array. A new
     * configuration has a new one.
     */
    public long[] voterIds() {
        return voterIds;
    }

    /**
     * Puts {@code next} into force. The progress objects of {@code members} then belong to this
     * tracker.
     */
    public void switchTo(TrackerConfig next, ProgressMap members) {
        config = next;
        progress = members;
        ids = progress.ids().toArray();
        voterIds = config.voters().voters().toArray();
        scratch = new long[Math.max(config.incoming().size(), config.outgoing().size())];
    }

    /**
     * Resets the progress of all members, because their logs may have changed since this member
     * last led.
     *
     * @param lastIndex the last index of this member's own log
     * @param self this member's ID
     */
    public void resetProgress(long lastIndex, long self) {
        for (int i = 0; i < ids.length; i++) {
            var fresh = new Progress(lastIndex + 1,
                    new Inflights(inflightMessagesMax, inflightBytesMax),
                    progress.at(i).isLearner());
            if (ids[i] == self) {
                fresh.maybeUpdate(lastIndex);
            }
            progress.replace(i, fresh);
        }
    }

    /**
     * The highest index that a quorum has acknowledged. The leader may commit it if it is of its
     * term (Raft thesis 3.6.2).
     */
    public long committed() {
        return config.voters().committedIndex(matchOf, scratch);
    }

    private long match(long id) {
        int at = progress.ids().position(id);
        return at < 0 ? 0 : progress.at(at).match();
    }

    /** Whether the leader has heard from a quorum since the last check. */
    public boolean isQuorumActive() {
        return config.voters().voteResult(activityOf) == VoteResult.WON;
    }

    private Vote activity(long id) {
        int at = progress.ids().position(id);
        return at >= 0 && progress.at(at).isRecentActive() ? Vote.GRANTED : Vote.REFUSED;
    }

    /** Removes all votes. */
    public void resetVotes() {
        granted = IdSet.EMPTY;
        refused = IdSet.EMPTY;
    }

    /** Records the answer of {@code id}; only its first answer counts. */
    public void recordVote(long id, boolean isGranted) {
        if (vote(id) != Vote.MISSING) {
            return;
        }
        if (isGranted) {
            granted = granted.with(id);
        } else {
            refused = refused.with(id);
        }
    }

    private Vote vote(long id) {
        if (granted.contains(id)) {
            return Vote.GRANTED;
        }
        return refused.contains(id) ? Vote.REFUSED : Vote.MISSING;
    }

    /** The current state of the election. */
    public Tally tally() {
        return new Tally(countVoters(granted), countVoters(refused),
                config.voters().voteResult(voteOf));
    }

    /** Counts only current members: a member that has answered may have been removed since. */
    private int countVoters(IdSet answered) {
        int count = 0;
        for (int i = 0; i < ids.length; i++) {
            if (!progress.at(i).isLearner() && answered.contains(ids[i])) {
                count++;
            }
        }
        return count;
    }
}
