// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raft.quorum.IdSet;
import io.jangada.raftnode.protocol.internal.AppliedMembership;
import io.jangada.raftnode.protocol.internal.Electorate;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.PeerMessage.ReportAnswer;
import io.jangada.raftnode.protocol.internal.Run;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Decides when a {@linkplain NewDirectory new directory} may first vote in a group. An empty directory may stand in for a lost or unmounted
 * one, and a majority of answers does not rule that out:
 * <ol>
 * <li>A, B and C run a group. After a power cut, A and B start before their volumes are mounted, and C is still down.
 * <li>A and B answer each other. Neither remembers anything, and they are a majority.
 * <li>They would bootstrap the group again, serve an empty state, and acknowledge writes that the real group lacks.
 * </ol>
 *
 * <p><b>The rule:</b> a new directory votes only after <em>each</em> voter has answered it once, or the log has admitted it. In the example,
 * A and B wait for C, whose answer reveals their losses. No timeout replaces an answer, but {@code RaftHost.declareNew} does.
 *
 * <p>An answer counts for all groups of the directory, because a host remembers a peer's run for all groups. Until the group has committed
 * an entry, the voter must have founded it with the same members. Otherwise it could answer the founders of a second list too
 * (docs/spec/FirstLists.tla).
 *
 * <p>The log admits a member by its repair, or by a promotion. So a member that is no voter needs only the answers of a majority: a leader
 * promotes it once it has reported no loss, and has caught up.
 *
 * <p>Belongs to the node loop; any thread may call {@link #missing}.
 */
public final class Admission {
    private final NewDirectory directory;
    private final VotingRight.Start start;
    private final long group;
    private final Supplier<AppliedMembership> membership;
    private final Supplier<HardState> hardState;
    private final LongSupplier appliedIndex;
    private final LongPredicate isAccepted;
    private final LongPredicate hasCommitted;
    /** The peers that have answered this start of the group. */
    private IdSet responders = IdSet.EMPTY;
    /** The peers whose answers have overtaken their introductions, or whose releases are too old. */
    private IdSet unaccepted = IdSet.EMPTY;
    /** The newest electorate in any answer. Written by the node loop, read by any thread. */
    private volatile Electorate named = new Electorate(0, Set.of());
    /** Up to this index, the log may have changes of members that an answer has left out. */
    private long votersIndex;
    /** Whether this member has a committed entry, or a peer that agrees with its list has one. */
    private boolean hasBegun;

    /**
     * @param isAccepted whether a peer has shown a release that this member talks to
     * @param hasCommitted whether a peer reports a committed entry of the group
     */
    public Admission(NewDirectory directory, VotingRight.Start start,
            Supplier<AppliedMembership> membership, Supplier<HardState> hardState,
            LongSupplier appliedIndex, LongPredicate isAccepted, LongPredicate hasCommitted) {
        this.hardState = hardState;
        this.appliedIndex = appliedIndex;
        this.directory = directory;
        this.start = start;
        this.membership = membership;
        this.isAccepted = isAccepted;
        this.hasCommitted = hasCommitted;
        group = start.config().group();
    }

    /** Takes an answer that reveals no lost run. If the peer runs the group, it names the voters, unless this member's log has them. */
    void receiveAnswer(long peer, ReportAnswer answer) {
        boolean isFirst = !responders.contains(peer);
        responders = responders.with(peer);
        Electorate voters = answer.electorates().get(group);
        HardState log = hardState.get();
        if (voters == null) {
            votersIndex = isFirst ? log.commit() : votersIndex;
        } else if (voters.index() > named.index()) {
            named = voters;
        }
        boolean hasRecordedThisRun = !answer.known().equals(Run.NONE);
        Electorate own = membership.get().electorate();
        boolean agrees = voters != null
                && (voters.voters().equals(own.voters()) || voters.index() > own.index());
        hasBegun |= (agrees && hasCommitted.test(peer))
                || Generations.isPastStart(new EntryId(log.term(), log.commit()));
        if (hasRecordedThisRun && (agrees || hasBegun || !directory.waits(group))) {
            unaccepted = unaccepted.with(peer);
            storeAnswers();
        }
    }

    private void storeAnswers() {
        for (long peer : unaccepted.toList()) {
            if (isAccepted.test(peer)) {
                unaccepted = unaccepted.without(peer);
                directory.answeredBy(peer);
            }
        }
    }

    /** Whether the rule lets this member vote. */
    boolean isGranted() {
        if (!directory.waits(group)) {
            return true;
        }
        storeAnswers();
        Set<Long> voters = voters();
        return voters.contains(start.member())
                ? missing().isEmpty()
                : voters.stream().filter(responders::contains).filter(isAccepted::test)
                        .count() > voters.size() / 2 && appliedIndex.getAsLong() >= votersIndex;
    }

    /** Ends the wait for good: this member votes, or an operator has waived the rule. */
    void end() {
        directory.endWait(group);
    }

    /** The voters whose first answer this member waits for, in order. Empty if it is no voter itself. */
    List<Long> missing() {
        if (!directory.waits(group)) {
            return List.of();
        }
        Set<Long> voters = voters();
        return voters.contains(start.member())
                ? voters.stream().filter(id -> id != start.member() && !directory.hasAnswerOf(id))
                        .sorted().toList()
                : List.of();
    }

    /* A founder that the group has removed no longer counts. But only its own log can tell this member that it is no voter any more. */
    private Set<Long> voters() {
        Electorate own = membership.get().electorate();
        Electorate other = named;
        boolean dropsThisVoter = own.voters().contains(start.member())
                && !other.voters().contains(start.member());
        return other.index() > own.index() && !dropsThisVoter ? other.voters() : own.voters();
    }
}
