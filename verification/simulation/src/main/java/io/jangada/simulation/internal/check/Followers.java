// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import io.jangada.raft.RoleName;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.RaftStatus;
import io.jangada.simulation.internal.kit.BrokenPromise;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks that followers acknowledge and commit only what others have shown them. A follower may
 * acknowledge entries up to the last one of an append that has arrived. It may commit what its
 * leader calls committed (Raft thesis 3.5, 3.6.2), or what others call committed in an election.
 * Each acknowledgement answers one append.
 */
final class Followers {
    private record Answer(long member, long term, long index) {}

    private record Look(RoleName role, long term, long commit) {}

    /**
     * For each member, term and last index: the number of appends that arrived and are not
     * acknowledged.
     */
    private final Map<Answer, Integer> unanswered = new HashMap<>();
    /** For each member and term: the highest index that its leader called committed. */
    private final Map<InTerm, Long> committed = new HashMap<>();
    /** For each member: the highest index that others called committed in elections of any term. */
    private final Map<Long, Long> inElections = new HashMap<>();
    /**
     * For each member: the highest index that it knows to be committed, in all terms and from its
     * own disk.
     */
    private final Map<Long, Long> known = new HashMap<>();
    private final Map<Long, Look> looks = new HashMap<>();

    /** Called when {@code message} arrives. The recipient may still drop it. */
    void arrived(Message message) {
        switch (message) {
            case Message.AppendRequest one -> {
                long last = one.previous().index() + one.entries().size();
                unanswered.merge(new Answer(one.to(), one.term(), last), 1, Integer::sum);
                commit(one, Math.min(one.commit(), last));
            }
            case Message.Heartbeat one -> commit(one, one.commit());
            case Message.InstallSnapshot one -> commit(one, one.snapshot().index());
            case Message.Ballot one -> {
                inElections.merge(message.to(), one.committed().index(), Math::max);
                knows(message.to(), one.committed().index());
            }
            default -> {
            }
        }
    }

    private void commit(Message message, long index) {
        committed.merge(new InTerm(message.to(), message.term()), index, Math::max);
        knows(message.to(), index);
    }

    /** Records that {@code member} knows that the log is committed up to {@code index}. */
    void knows(long member, long index) {
        known.merge(member, index, Math::max);
    }

    /**
     * Checks that {@code answer} matches an append that the member received, or an index that it
     * knows to be committed.
     */
    void sent(Message.AppendResponse answer) {
        int open = unanswered.merge(new Answer(answer.from(), answer.term(), answer.index()), -1,
                Integer::sum);
        if (open < 0 && answer.index() > known.getOrDefault(answer.from(), 0L)) {
            throw new BrokenPromise("followers acknowledge only what they received",
                    "member " + answer.from() + " acknowledges " + answer.index() + " in term "
                            + answer.term()
                            + " more often than it was shown the log up to there");
        }
    }

    /** Checks the status of {@code member}, which is null if its process has ended. */
    void look(long member, @Nullable RaftStatus status) {
        if (status == null) {
            looks.remove(member);
            return;
        }
        Look now = new Look(status.role(), status.term(), status.commit());
        Look before = looks.put(member, now);
        boolean followed = before != null && before.term() == now.term()
                && before.role() == RoleName.FOLLOWER && now.role() == RoleName.FOLLOWER;
        long told = Math.max(committed.getOrDefault(new InTerm(member, now.term()), 0L),
                inElections.getOrDefault(member, 0L));
        if (followed && now.commit() > before.commit() && now.commit() > told) {
            throw new BrokenPromise("followers commit only what was confirmed",
                    "member " + member + " commits " + now.commit() + " in term " + now.term()
                            + ", of which it was told " + told);
        }
        knows(member, now.commit());
    }
}
