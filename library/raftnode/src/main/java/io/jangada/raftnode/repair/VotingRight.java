// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Snapshot;
import io.jangada.raft.quorum.IdSet;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.loops.LogLevels;
import io.jangada.raftnode.protocol.internal.AppliedMembership;
import io.jangada.raftnode.protocol.internal.Binding;
import io.jangada.raftnode.protocol.internal.Electorate;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.OnlyVoter;
import io.jangada.raftnode.protocol.internal.PeerMessage.ReportAnswer;
import io.jangada.raftnode.state.Bindings;
import io.jangada.raftnode.state.GroupEvent;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this member may vote in a group. It votes, and its acknowledgements as a voter count, only in the state
 * VOTING. {@linkplain io.jangada.raftnode.repair The package comment} explains why.
 *
 * <pre>
 * state        event                                                     next state
 * (start)      the disk has a loss, or log and state do not match        LOST_DATA
 *              otherwise                                                 ASKING
 * ASKING       enough peers have answered, and nothing is missing        VOTING
 * any          a peer knows a run or a promise that is missing here      LOST_DATA
 *              the group has bound this member to another log            LOST_DATA
 * LOST_DATA    a new log has the binding that names this loss's token    REPAIRED
 *              an operator declares the group new                        ASKING
 * REPAIRED     the log's new ID is durable, and the loss is deleted      VOTING
 * </pre>
 *
 * <p><b>Enough peers</b> are a majority of the voters, including this member. The remaining voters then get 300 ms more, because one of them
 * may know of a loss. If a voter has named a run that the directory does not remember, this member always waits for its answer. It also
 * waits for a voter whose release is too old, because that voter runs, and may know of a loss that it cannot report.
 * It asks once it has applied the committed changes of membership. A member that joins first learns the voters from an answer or
 * a snapshot. A new directory also needs its {@link Admission}.
 *
 * <p>Belongs to the node loop; any thread may call the methods that only read.
 */
public final class VotingRight {
    /** How long this member waits for the remaining voters after a majority has answered, in ticks of 100 ms. */
    public static final int REMAINING_PEERS_WAIT_TICKS = 3;
    private static final Logger LOGGER = System.getLogger(VotingRight.class.getName());

    /** See the table above. */
    public enum State {
        ASKING, VOTING, LOST_DATA, REPAIRED
    }

    /**
     * The state of a group when it started on this member.
     *
     * @param log the term that was durable, and the index of the last entry
     * @param lastChange the index of the last change of membership that was committed and not applied; 0 if there is none
     * @param token a random number that identifies a loss in this run. Each start draws a new one, because a stored token could come
     *     from an older copy of the disk
     * @param isMismatched whether the log on the disk does not continue the state
     * @param mayHaveLed false if the log's last entries are surely another leader's
     */
    public record Start(GroupConfig config, long member, EntryId log, long lastChange, long token,
            boolean isMismatched, boolean mayHaveLed) {}

    private final Start start;
    private final long group;
    private final Supplier<AppliedMembership> membership;
    private final Consumer<GroupEvent> events;
    private final LogLevels levels;
    private final Losses losses;
    private final Bindings bindings;
    private final Admission admission;
    private final Binding storedBinding;
    private final long startIndex;
    private final LongPredicate isAccepted;
    private final LongPredicate mustAnswer;
    private final LongPredicate isCoveredByLoss;
    /** Written by the node loop, read by any thread. */
    private volatile IdSet answered = IdSet.EMPTY;
    /** The peers that have confirmed a page in which this start of the group does not vote, and got no other report of it since. */
    private IdSet warned = IdSet.EMPTY;
    /** The peers that have reported a commit beyond the log of this start, and no later term. */
    private IdSet ahead = IdSet.EMPTY;
    /** The newest electorate in a peer's answer that includes this member. */
    private Electorate peersElectorate = new Electorate(0, Set.of());
    /** Ticks since a majority has answered. */
    private int majorityTicks;
    private int lossCount;
    /** Whether this start is known to lack promises, so that a further one proves nothing new. */
    private boolean isShortfallKnown;
    /** Whether this run has recovered. That repairs the losses of all earlier runs, including those that a peer reveals later. */
    private boolean hasRecovered;
    /** Whether this start has seen a repair whose end it has not logged yet. */
    private boolean wasUnderRepair;
    /** Written by the node loop, read by any thread. */
    private volatile State state;
    /** Written by the node loop, read by any thread. */
    private volatile long token;
    /** These three are written by the node loop, and read by any thread. The last two are those of {@link Start}, until the log is cleared. */
    private volatile RepairStep step;
    private volatile boolean isMismatched;
    private volatile long lastChange;
    /** Whether this member has known no other voter since its loss. Written by the node loop, read by any thread. */
    private volatile boolean wasAlone;
    /** See {@link #dispute}. Written by the node loop, read by any thread. */
    private volatile @Nullable String dispute;

    /**
     * @param events learns when the state or the voters may have changed
     * @param isAccepted whether a peer has shown a release that this member talks to; only then does its answer count
     * @param mustAnswer whether a majority is not enough without the answer of a voter
     * @param isCoveredByLoss see {@link LossScope#covers}
     */
    public VotingRight(Start start, Supplier<AppliedMembership> membership,
            Consumer<GroupEvent> events, LogLevels levels, Losses losses, Bindings bindings,
            LongPredicate isAccepted, LongPredicate mustAnswer,
            LongPredicate isCoveredByLoss, Admission admission) {
        this.admission = admission;
        this.start = start;
        this.group = start.config().group();
        this.membership = membership;
        this.events = events;
        this.levels = levels;
        this.losses = losses;
        this.isAccepted = isAccepted;
        this.mustAnswer = mustAnswer;
        this.isCoveredByLoss = isCoveredByLoss;
        this.bindings = bindings;
        token = start.token();
        state = losses.has(group) || start.isMismatched() ? State.LOST_DATA : State.ASKING;
        wasAlone = start.mayHaveLed();
        storedBinding = bindings.of(start.member());
        startIndex = membership.get().index();
        step = state == State.LOST_DATA ? RepairStep.KEEPS_DATA : RepairStep.NONE;
        isMismatched = start.isMismatched();
        lastChange = start.lastChange();
        isShortfallKnown = losses.has(group);
        hasRecovered = losses.hasRecovered(group);
        if (isShortfallKnown && !isLeftBehind()) {
            logLoss("this host lost data earlier, and this group may be affected");
        }
    }

    /** Whether {@code peer} surely knows that this member does not vote. Node loop. */
    public boolean isWarned(long peer) {
        return warned.contains(peer);
    }

    void warned(long peer, boolean isWarned) {
        if (isWarned) {
            warned = warned.with(peer);
        } else {
            warned = warned.without(peer);
        }
    }

    Electorate peersElectorate() {
        return peersElectorate;
    }

    public State state() {
        return state;
    }

    /** Whether this member has a loss. It then answers no stale read. */
    public boolean hasLoss() {
        return state == State.LOST_DATA;
    }

    public RepairStep step() {
        return step;
    }

    /** Whether the log on the disk does not continue the state. Memory then has only the state's position. */
    public boolean isMismatched() {
        return isMismatched;
    }

    /** Whether the disk has a log with entries that this start has not loaded. The right files may bring it back into use. */
    public boolean keepsUnusedLog() {
        return isMismatched && Generations.isPastStart(start.log());
    }

    /** Whether this member has more than an empty group, if its log in memory ends at {@code last}. */
    public boolean hasData(EntryId last) {
        return isMismatched || (last.index() > 0 && !Generations.isEmptyStart(last));
    }

    public boolean votes() {
        return state == State.VOTING;
    }

    /** Explains why this member still asks, if a peer's claim of a loss has long been undecided. */
    public Optional<String> dispute() {
        return state == State.ASKING ? Optional.ofNullable(dispute) : Optional.empty();
    }

    void disputed(String explanation) {
        dispute = explanation;
    }

    /** The voters that must answer before this new directory votes; see {@link Admission}. */
    public List<Long> missingFounders() {
        return state == State.ASKING ? admission.missing() : List.of();
    }

    /** Lets a new directory vote with the answers of a majority. A loss still needs its repair. */
    public void waiveAdmission() {
        admission.end();
        advance();
    }

    /** Whether this member joins without a loss, and knows no other member yet. */
    public boolean hasNobodyToAsk() {
        return state == State.ASKING && !membership.get().isKnown()
                && OnlyVoter.isByConfig(start.config());
    }

    long token() {
        return token;
    }

    /** The ID of this member's log; 0 while it has a loss. */
    long logId() {
        return state == State.LOST_DATA ? 0 : bindings.ownLogId();
    }

    /** Whether only the mismatch keeps this member from voting. The right files cure that, so the disk records no loss before the demotion. */
    boolean isOnlyMismatched() {
        return state == State.LOST_DATA && !losses.has(group);
    }

    /** Whether {@code peer} has answered this run's question about the group. */
    public boolean hasAnswerOf(long peer) {
        return answered.contains(peer);
    }

    /** Whether this member has applied all changes of membership that were committed when it started. */
    boolean knowsMembers() {
        return membership.get().index() >= lastChange;
    }

    /** Whether this member is the only voter, as far as it knows. */
    boolean isAlone() {
        ConfState conf = membership.get().confState();
        return OnlyVoter.is(start.member(), conf) && knowsMembers();
    }

    /** Whether this member votes in a group with other members, or only waits for their answers. Learners rely on its promises too. */
    boolean mayVoteBesidePeer() {
        return state != State.LOST_DATA && knowsMembers()
                && !(isAlone() && membership.get().confState().learners().isEmpty());
    }

    /** Whether this member ignores other leaders and candidates, because it is the only voter or was left behind. */
    public boolean isOnItsOwn() {
        return state == State.LOST_DATA ? isLeftBehind() : isAlone();
    }

    /**
     * Whether this member has lost data, and may have written another history since: as the only voter, or as a stray mark tells.
     * No leader can repair it, because its entries may pass for the group's.
     */
    public boolean isLeftBehind() {
        return state == State.LOST_DATA && (bindings.isStray()
                || (wasAlone && OnlyVoter.is(start.member(), membership.get().confState())));
    }

    /** Whether this member has lost data, and does not have its former role back in {@code members}. */
    public boolean isUnderRepair(AppliedMembership members) {
        Binding own = bindings.of(start.member());
        return state == State.LOST_DATA || ((own.owesVote() || own.at().index() > members.index())
                && members.confState().learners().contains(start.member()));
    }

    /** Takes the next step, if one is due. Called when the group starts, and after each change of members or bindings. */
    public void advance() {
        if (knowsMembers() && !isAlone()) {
            wasAlone = false;
        }
        checkBinding();
        checkAnswers(0);
        report();
    }

    private void checkBinding() {
        Binding binding = bindings.of(start.member());
        if (state == State.LOST_DATA) {
            if (step == RepairStep.CATCHES_UP && binding.ends(token, membership.get().index())
                    && !isLeftBehind()) {
                step = RepairStep.NONE;
                hasRecovered = true;
                wasUnderRepair = true;
                bindings.claim(binding);
                state = State.REPAIRED;
                events.accept(new GroupEvent.BindingClaimed());
            }
        } else if (binding.logId() > bindings.ownLogId()) {
            if (OlderBindings.hasPassed(binding, storedBinding, startIndex)) {
                bindings.claim(binding);
                events.accept(new GroupEvent.BindingClaimed());
            } else {
                superseded();
                lost("log entry " + binding.logId()
                        + " records that this member has rejoined the group with a"
                        + " different data directory, so this directory is out of date");
            }
        }
    }

    /** Begins to set the old data aside if {@code committed} is this loss's demotion. Returns whether it did. */
    boolean maybeBeginRepair(Binding committed) {
        if (step != RepairStep.KEEPS_DATA || committed.token() != token || isLeftBehind()) {
            return false;
        }
        losses.add(group); // A crash may leave a part of the old data.
        step = RepairStep.SETS_ASIDE;
        return true;
    }

    /** Records that the member has given up its old log and its old state. */
    public void logCleared() {
        isMismatched = false;
        lastChange = 0;
        wasAlone = false;
        step = RepairStep.AWAITS_SNAPSHOT;
        report();
    }

    /**
     * Whether this member may take a leader's {@code snapshot}. After a loss, only a leader that has the demotion may replace the state.
     * Another one may lead another history.
     */
    public boolean admits(Snapshot snapshot) {
        RepairStep now = step;
        if (now != RepairStep.AWAITS_SNAPSHOT) {
            return !now.hasOldLog();
        }
        try {
            return Binding.ofSnapshot(snapshot.data()).getOrDefault(start.member(), Binding.NONE)
                    .token() == token;
        } catch (IOException _) {
            return false;
        }
    }

    /** Like {@link #advance}, once the state machine has a leader's snapshot. */
    public void restored() {
        if (step == RepairStep.AWAITS_SNAPSHOT) {
            step = RepairStep.CATCHES_UP;
        }
        advance();
    }

    /** Ends the loss {@code savedToken}, now that the log's new ID is durable. */
    void bindingsSaved(long savedToken) {
        BooleanSupplier isCurrent = () -> state == State.REPAIRED && token == savedToken;
        if (isCurrent.getAsBoolean()) {
            losses.remove(group, () -> {
                if (isCurrent.getAsBoolean()) {
                    startVoting();
                }
            });
        }
    }

    /** Starts to vote if enough peers have answered, after {@code ticks} of 100 ms have passed. */
    void checkAnswers(int ticks) {
        if (state != State.ASKING || !knowsMembers()) {
            return;
        }
        if (isCoveredByLoss.test(group) && !isAlone()) {
            lost("some data is missing from the data directory, and any group on this host may be affected");
        } else if (hasEnoughAnswers(ticks)) {
            startVoting();
        }
    }

    private boolean hasEnoughAnswers(int ticks) {
        if (!hasMajority() || !admission.isGranted()) {
            return false;
        }
        majorityTicks += ticks;
        return silent(voters()).isEmpty() || majorityTicks >= REMAINING_PEERS_WAIT_TICKS;
    }

    /** Whether this member only waits for the voters beyond a majority. No other wait ends with time alone. */
    boolean needsTicks() {
        return state == State.ASKING && knowsMembers() && hasMajority() && admission.isGranted();
    }

    private boolean hasMajority() {
        List<Long> voters = voters();
        List<Long> silent = silent(voters);
        return silent.size() * 2 < voters.size()
                && silent.stream().noneMatch(mustAnswer::test);
    }

    private List<Long> silent(List<Long> voters) {
        return voters.stream().filter(
                id -> id != start.member() && !(answered.contains(id) && isAccepted.test(id)))
                .toList();
    }

    /*
     * The voters may have changed while this member was down. It cannot wait for a leader to tell it, because the election may need its
     * vote. So it uses a peer's newer electorate.
     */
    private List<Long> voters() {
        Electorate newest = peersElectorate.index() > membership.get().index()
                ? peersElectorate
                : membership.get().electorate();
        // A member that joins and names only itself knows no voter yet.
        return newest.voters().isEmpty() && !OnlyVoter.isByConfig(start.config())
                ? start.config().members().stream().map(Member::id).distinct().toList()
                : List.copyOf(newest.voters());
    }

    private void startVoting() {
        admission.end();
        state = State.VOTING;
        report();
    }

    /**
     * Compares the promise in the answer of {@code peer} with the log that this run started with.
     *
     * @return whether that proves for the first time that the disk is an older copy
     */
    boolean receiveAnswer(long peer, ReportAnswer answer) {
        EntryId promise = answer.promises().get(group);
        if (promise == null || !knowsMembers()) {
            return false; // This member asks again.
        }
        Electorate reported = answer.electorates().getOrDefault(group, peersElectorate);
        if (reported.index() > peersElectorate.index()
                && reported.voters().contains(start.member())) {
            peersElectorate = reported;
        }
        // Once this member has reported that it votes, a late answer may name promises of this very start.
        boolean isLate = votes() && answered.contains(peer);
        boolean isProven = !isLate && !hasRecovered && !isShortfallKnown
                && (promise.compareTo(start.log()) > 0 || isHiddenByOwnTerms(peer, promise));
        if (isProven) {
            isShortfallKnown = true;
            lost("peer %x saw this member at term %s and index %s, but the member restarted with only term %s and index %s"
                    .formatted(peer, promise.term(), promise.index(), start.log().term(),
                            start.log().index()));
        }
        answered = answered.with(peer);
        admission.receiveAnswer(peer, answer);
        advance();
        return isProven && !mayHaveGivenUp(promise);
    }

    /** Takes the term and the commit index that {@code peer} reports for this generation. */
    void receiveCommit(long peer, EntryId durable) {
        if (durable.term() <= start.log().term() && durable.index() > start.log().index()) {
            ahead = ahead.with(peer);
        }
    }

    /*
     * An only voter on an older copy raises its term at each start, and so overtakes its promises. But nobody commits without it, so the
     * peer's commit still shows the loss. The promise alone does not: a later leader may have replaced those entries.
     */
    private boolean isHiddenByOwnTerms(long peer, EntryId promise) {
        boolean startedAlone = isAlone() && membership.get().index() <= start.log().index();
        return startedAlone && ahead.contains(peer) && promise.index() > start.log().index();
    }

    /* A destroyed group leaves a term without a log, and a destroyed creation may lower the term. Neither says anything about the disk. */
    private boolean mayHaveGivenUp(EntryId promise) {
        EntryId log = start.log();
        return (log.index() == 0 && log.term() > Generations.BOOTSTRAP.term())
                || (!Generations.isPastStart(promise) && !Generations.isPastStart(log));
    }

    /** Notes that another process has run as this member after this one. An earlier repair says nothing about its promises. */
    void superseded() {
        hasRecovered = false;
    }

    /**
     * Stops voting, because another run had data that this run lacks. An only voter records the loss too: it raises its term at each
     * restart, which would hide the loss from its peers.
     */
    void lost(String why) {
        if (hasRecovered) {
            return;
        }
        if (state == State.LOST_DATA) {
            if (isOnlyMismatched()) {
                losses.add(group);
            }
            return;
        }
        token = start.token() + ++lossCount;
        wasAlone = isAlone();
        losses.add(group);
        step = RepairStep.KEEPS_DATA;
        state = State.LOST_DATA;
        if (wasAlone) {
            log(Level.ERROR,
                    "member votes alone in a group that has others, so it stops voting. Its data directory lists it"
                            + " as the only voter, and was probably emptied or is an older copy. Abandon the other"
                            + " members only if this directory has the correct data. To do so, stop them, and then"
                            + " recover the group on this member or force a new cluster",
                    " reason=\"" + why + "\"");
        } else {
            logLoss(why);
        }
        report();
    }

    private void logLoss(String why) {
        log(Level.WARNING,
                "member has lost data and does not vote until it has caught up as a learner",
                " reason=\"" + why + "\"");
    }

    /**
     * Ends a loss without a repair, after {@link LossScope#declareNew}. The member asks its peers again, so a promise that one of them
     * remembers still proves a loss. A state that the log does not continue still needs a repair.
     */
    public void declaredNew() {
        if (step == RepairStep.KEEPS_DATA && !isMismatched) {
            state = State.ASKING;
            step = RepairStep.NONE;
            isShortfallKnown = false;
            wasUnderRepair = false;
            answered = IdSet.EMPTY;
            majorityTicks = 0;
            admission.end();
            log(Level.WARNING,
                    "an operator has declared that the group has never run, so this member no longer waits for a"
                            + " leader to repair it",
                    "");
            advance();
        }
    }

    private void report() {
        if (mayVoteBesidePeer()) {
            losses.votesBesidePeer(); // Before it asks, because the peers record no provisional run.
        }
        events.accept(new GroupEvent.VotingRightChanged(votes()));
        if (isUnderRepair(membership.get()) && knowsMembers()) {
            wasUnderRepair = true;
        } else if (wasUnderRepair && votes()) { // Operators wait for this line before they stop another member.
            wasUnderRepair = false;
            log(Level.INFO, "member has caught up and votes again", "");
        }
    }

    private void log(Level level, String what, String more) {
        LOGGER.log(levels.of(level, what, group),
                "%s group=%s member=%x state=%s%s".formatted(what, group, start.member(),
                        state, more));
    }
}
