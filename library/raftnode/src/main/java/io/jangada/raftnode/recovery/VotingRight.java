// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.recovery;

import io.jangada.raft.LocalEvent;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.host.Losses;
import io.jangada.raftnode.membership.Electorate;
import io.jangada.raftnode.membership.Standing;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * Whether this member may vote in a group. A vote is a promise that rests on all earlier ones. So a member that has lost a part of its log,
 * or a vote, must not vote (Raft thesis 3.6, 3.8). Only in the state VOTING does it vote, and do its acknowledgements count.
 *
 * <pre>
 * state        event                                                     next state
 * (start)      the disk has the record of a loss                         LOST_DATA
 *              it has none                                               ASKING
 * ASKING       enough peers have answered, and nothing is missing        VOTING
 * ASKING,      a peer knows a run or a promise that is missing here      LOST_DATA
 * VOTING       the same, and this member is the only voter that it knows LEFT_BEHIND
 * LOST_DATA    the change that names this loss's token is applied        RECOVERED
 * RECOVERED    the record of the loss is deleted                         VOTING
 * LEFT_BEHIND  none: the group stops once it hears the real leader
 * </pre>
 *
 * <p><b>Enough peers</b> are a majority of the voters, this member included, and all others that answer within a moment: they may know
 * better. A peer that has named a run which the directory does not remember has to answer in any case.
 *
 * <p><b>Left behind:</b> a member that began a group alone, and then lost its directory, begins it alone again and asks nobody. What it
 * writes then is not the group's. It records no loss, so that an operator can still decide that the others are wrong.
 *
 * <p>Belongs to the node loop; any thread may call the methods that only read.
 */
public final class VotingRight {
    /** How long a majority that has answered is not enough, in ticks of 100 ms. */
    public static final int PATIENCE_TICKS = 3;
    private static final Logger LOGGER = System.getLogger(VotingRight.class.getName());

    /** See the table above. */
    public enum State {
        ASKING, VOTING, LOST_DATA, RECOVERED, LEFT_BEHIND
    }

    /**
     * How a group has started on this member.
     *
     * @param log the term that was durable, and the index of the last entry
     * @param lastChange the index of the last change of membership that was committed and not applied; 0 if there is none
     * @param token random: it names the loss, if this start has one. The disk may be an older copy, so no start takes an earlier token
     */
    public record Start(GroupConfig config, long member, EntryId log, long lastChange,
            long token) {}

    private final Start start;
    private final long group;
    private final Standing standing;
    private final Consumer<LocalEvent> core;
    private final Losses losses;
    private final LongPredicate doubts;
    private final Set<Long> answered = ConcurrentHashMap.newKeySet();
    /** The newest electorate that a peer has told of. */
    private Electorate told = new Electorate(0, Set.of());
    /** Ticks since a majority has answered. */
    private int majorityTicks;
    /** A recovery covers all that earlier runs had, whatever a peer tells of them later. */
    private boolean hasRecovered;
    /** Written by the node loop, read by any thread. */
    private volatile State state;

    /**
     * @param core hears whether this member abstains; it does at first
     * @param doubts whether a peer has named a run that the directory does not remember
     */
    public VotingRight(Start start, Standing standing, Consumer<LocalEvent> core, Losses losses,
            LongPredicate doubts) {
        this.start = start;
        this.group = start.config().group();
        this.standing = standing;
        this.core = core;
        this.losses = losses;
        this.doubts = doubts;
        state = losses.has(group) ? State.LOST_DATA : State.ASKING;
    }

    public State state() {
        return state;
    }

    public boolean votes() {
        return state == State.VOTING;
    }

    long token() {
        return start.token();
    }

    /** Whether {@code peer} has recorded this run, and has said what it knows of the group. */
    public boolean hasAnswerOf(long peer) {
        return answered.contains(peer);
    }

    /** Whether this member has applied all changes of membership that were committed when it started. */
    boolean knowsMembers() {
        return standing.electorate().index() >= start.lastChange();
    }

    /** Whether this member is the only voter, as far as it knows. */
    boolean isAlone() {
        ConfState conf = standing.confState();
        return conf.voters().equals(List.of(start.member())) && !conf.isJoint() && knowsMembers();
    }

    /** Whether this member follows nobody, and votes for nobody else: it leads alone, or is about to, or was left behind. */
    public boolean isOnItsOwn() {
        return switch (state) {
            case LEFT_BEHIND -> true;
            case ASKING, VOTING -> isAlone();
            case LOST_DATA, RECOVERED -> false;
        };
    }

    /** Looks whether this member has asked enough. Called when the group begins, and after each change of membership. */
    public void look() {
        look(0);
    }

    /** Looks again after so many ticks of 100 ms. */
    void look(int ticks) {
        if (state != State.ASKING || !knowsMembers()) {
            return;
        }
        if (losses.isOfAllGroups() && !isAlone()) {
            lost("the data directory has lost data of all its groups");
        } else if (hasEnoughAnswers(ticks)) {
            vote();
        }
    }

    private boolean hasEnoughAnswers(int ticks) {
        List<Long> voters = voters();
        List<Long> silent = voters.stream()
                .filter(id -> id != start.member() && !answered.contains(id)).toList();
        if (silent.size() * 2 >= voters.size() || silent.stream().anyMatch(doubts::test)) {
            return false;
        }
        majorityTicks += ticks;
        return silent.isEmpty() || majorityTicks >= PATIENCE_TICKS;
    }

    /* The present voters may be others than this member knows, and a candidate that could tell it so may need its vote. */
    private List<Long> voters() {
        Electorate newest = told.index() > standing.electorate().index()
                ? told
                : standing.electorate();
        return newest.voters().isEmpty()
                ? start.config().members().stream().map(Member::id).distinct().toList()
                : List.copyOf(newest.voters());
    }

    private void vote() {
        state = State.VOTING;
        core.accept(new LocalEvent.Abstain(false));
    }

    /** {@code peer} has recorded this run, and answers. */
    void answered(long peer, Answer answer) {
        EntryId promise = answer.promises().get(group);
        if (promise == null || !knowsMembers()) {
            return; // This member asks again.
        }
        Electorate news = answer.electorates().getOrDefault(group, told);
        if (news.index() > told.index() && news.voters().contains(start.member())) {
            told = news;
        }
        if (promise.compareTo(start.log()) > 0) {
            lost("peer %x knows that it had term %s and index %s, but it began with %s and %s"
                    .formatted(peer, promise.term(), promise.index(), start.log().term(),
                            start.log().index()));
        }
        answered.add(peer);
        look();
    }

    /** An earlier run had something that this one began without. */
    void lost(String why) {
        if (hasRecovered || state == State.LEFT_BEHIND || state == State.LOST_DATA) {
            return;
        }
        core.accept(new LocalEvent.Abstain(true));
        if (isAlone()) {
            state = State.LEFT_BEHIND;
            log(Level.ERROR, "member votes alone in a group that has others, and abstains: its data"
                    + " directory was emptied, or is an older copy; if it is right, and the others are"
                    + " to be given up, stop them and start it again", " reason=\"" + why + "\"");
        } else {
            state = State.LOST_DATA;
            log(Level.WARNING,
                    "member has lost data and does not vote until it has caught up as a learner",
                    " reason=\"" + why + "\"");
            losses.add(group);
        }
    }

    /** A change is applied that ends the recovery from the loss {@code token}. */
    void promoted(long token) {
        if (state == State.LOST_DATA && token == start.token()) {
            hasRecovered = true;
            state = State.RECOVERED;
            losses.remove(group, () -> {
                vote();
                log(Level.INFO, "member has caught up and votes again", "");
            });
        }
    }

    private void log(Level level, String what, String more) {
        LOGGER.log(level, "%s group=%s member=%x state=%s%s".formatted(what, group, start.member(),
                state, more));
    }
}
