// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.HardState;
import io.jangada.raft.model.Invariant;
import io.jangada.raft.model.InvariantViolation;
import io.jangada.raft.model.Message;
import io.jangada.raft.quorum.VoteResult;
import io.jangada.raft.storage.Storage;
import io.jangada.raft.tracker.Progress;
import io.jangada.raft.tracker.ProgressTracker;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The protocol of a member. Messages, local events and ticks change its log and state; its own
 * messages go into its outbox (Raft thesis 3; etcd raft: raft). It uses no thread, clock, file or
 * logger.
 *
 * <p>This class checks the terms, and leaves the rest to the {@link Role}. Belongs to one thread.
 */
final class Raft {
    private final RaftConfig config;
    private final RaftLog log;
    private final ProgressTracker tracker;
    private final Outbox outbox;
    private final Election election;
    private final Succession succession;
    private final Replicator replicator;
    private final MembershipChanges membership;
    private final TermRules termRules;
    private final Lease lease;
    private final StorageEvents storageEvents;
    private final ForwardedReads forwardedReads;
    private final TransferRequests transferRequests;
    private final List<ReadState> readStates = new ArrayList<>(0);
    private final List<DroppedRead> droppedReads = new ArrayList<>();
    private long term;
    /** The terms that an election from the present term leaves out. */
    private int skippedTerms;
    private long vote;
    private long leader;
    private boolean abstains;
    /**
     * While this member abstains: the last index up to which the leader of this term has sent or
     * confirmed this log.
     */
    private long shownIndex;
    private Role role;

    /**
     * Continues from the state in {@code config.storage()}.
     *
     * @throws InvariantViolation if the stored state contradicts itself
     */
    Raft(RaftConfig config) {
        this.config = config;
        log = new RaftLog(config.storage(), config.tracer(), config.maxCommittedBytes());
        tracker = new ProgressTracker(config.maxInflightMessages(), config.maxInflightBytes());
        outbox = new Outbox(config.id());
        election = new Election(this);
        succession = new Succession(this);
        replicator = new Replicator(this);
        membership = new MembershipChanges(this);
        termRules = new TermRules(this);
        lease = new Lease(config);
        storageEvents = new StorageEvents(this);
        forwardedReads = new ForwardedReads(this);
        transferRequests = new TransferRequests(this);
        role = new Follower(this);
        load();
    }

    private void load() {
        Storage.InitialState initial = config.storage().initialState();
        membership.start(initial.confState());
        HardState saved = initial.hardState();
        if (!saved.isEmpty()) {
            // A commit index alone need not be durable, but an applied entry is committed.
            long commit = Math.max(saved.commit(), config.appliedIndex());
            Invariant.check(log.committed() <= commit && saved.commit() <= log.lastIndex(),
                    "the saved commit index %s is outside the log, which ends at index %s",
                    saved.commit(), log.lastIndex());
            log.commitTo(commit);
            term = saved.term();
            vote = saved.vote();
        }
        if (config.appliedIndex() > 0) {
            log.appliedTo(config.appliedIndex(), 0);
        }
        becomeFollower(term, 0);
        tracer().started(tracker.config(), term, log.committed(), log.applied(), log.last());
    }

    RaftConfig config() {
        return config;
    }

    long id() {
        return config.id();
    }

    RaftTracer tracer() {
        return config.tracer();
    }

    RaftLog log() {
        return log;
    }

    ProgressTracker tracker() {
        return tracker;
    }

    Outbox outbox() {
        return outbox;
    }

    Election election() {
        return election;
    }

    Succession succession() {
        return succession;
    }

    Replicator replicator() {
        return replicator;
    }

    MembershipChanges membership() {
        return membership;
    }

    Lease lease() {
        return lease;
    }

    StorageEvents storageEvents() {
        return storageEvents;
    }

    ForwardedReads forwardedReads() {
        return forwardedReads;
    }

    TransferRequests transferRequests() {
        return transferRequests;
    }

    long term() {
        return term;
    }

    long vote() {
        return vote;
    }

    long leader() {
        return leader;
    }

    Role role() {
        return role;
    }

    RoleName roleName() {
        return role.name();
    }

    List<ReadState> readStates() {
        return readStates;
    }

    List<DroppedRead> droppedReads() {
        return droppedReads;
    }

    @Nullable
    Progress progress(long id) {
        return tracker.progress(id).orElse(null);
    }

    long transferTarget() {
        return role instanceof Leader leading ? leading.transfer().target() : 0;
    }

    /**
     * The number of reads that the next heartbeats ask the followers to confirm; 0 if no read
     * waits.
     */
    long readPosition() {
        return role instanceof Leader leading ? leading.reads().position() : 0;
    }

    /** Whether an entry of the current term is committed (Raft thesis 6.4). */
    boolean hasCommittedInTerm() {
        return log.termOrZero(log.committed()) == term;
    }

    /**
     * Whether this member may campaign: it is a voter, does not abstain, and has no unsaved
     * snapshot.
     */
    boolean isPromotable() {
        Progress own = progress(id());
        return own != null && !own.isLearner() && !abstains && log.unstable().snapshot().isEmpty()
                && !storageEvents.isStalled();
    }

    void becomeFollower(long newTerm, long newLeader) {
        reset(newTerm);
        role = new Follower(this);
        setLeader(newLeader);
        tracer().becameFollower(term);
    }

    /** The term, vote, timer and progress do not change, because a pre-vote promises nothing. */
    void becomePreCandidate() {
        Invariant.check(roleName() != RoleName.LEADER,
                "member %s tried to start an election while it was the leader of term %s", id(),
                term);
        tracker.resetVotes();
        setLeader(0);
        role = new Candidate(this, VoteKind.PRE_VOTE);
        tracer().becamePreCandidate(term);
    }

    void becomeCandidate() {
        Invariant.check(roleName() != RoleName.LEADER,
                "member %s tried to start an election while it was the leader of term %s", id(),
                term);
        reset(term + 1 + skippedTerms);
        vote = id();
        role = new Candidate(this, VoteKind.VOTE);
        tracer().becameCandidate(term);
    }

    /**
     * The leader first appends an empty entry. When this is committed, the entries of earlier terms
     * are too (thesis 6.4).
     */
    void becomeLeader() {
        Invariant.check(roleName() == RoleName.CANDIDATE,
                "member %s tried to become the leader of term %s without being a candidate", id(),
                term);
        reset(term);
        var leading = new Leader(this);
        role = leading;
        setLeader(id());
        Progress own = progress(id());
        if (own != null) {
            own.becomeReplicate();
            own.setRecentActive(true);
        }
        boolean appended = leading.proposals().append(List.of(
                Entry.proposed(EntryType.NORMAL, Bytes.EMPTY)));
        Invariant.check(appended,
                "member %s could not append its first entry as the leader of term %s",
                id(), term);
        tracer().becameLeader(term);
        replicator.broadcastAppend(Replicator.Empty.SEND);
    }

    private void reset(long newTerm) {
        if (role instanceof Leader leading) {
            leading.reads().drop();
        }
        if (term != newTerm) {
            term = newTerm;
            vote = 0;
            shownIndex = 0;
            skippedTerms = 0;
        }
        setLeader(0);
        election.drawTimeout();
        tracker.resetVotes();
        tracker.resetProgress(log.lastIndex(), id());
    }

    void skipTerms(int count) {
        skippedTerms = count;
    }

    /** Whether this member gives no votes, not even to itself. */
    boolean abstains() {
        return abstains;
    }

    private void abstain(boolean now) {
        abstains = now;
        shownIndex = 0;
        if (now && roleName() != RoleName.FOLLOWER) {
            becomeFollower(term, 0);
        } else if (!now) {
            role.handleVotesAgain();
        }
    }

    void voteFor(long candidate) {
        vote = candidate;
    }

    void forgetLeader() {
        setLeader(0);
    }

    /**
     * Notes a message from the leader of this term. A member that abstains may have lost its vote
     * of this term. It now records a vote for this leader: that is safe, and prevents a vote for
     * another member later.
     */
    void heardFrom(long from) {
        if (abstains && vote == 0) {
            vote = from;
        }
        election.restartTimer();
        lease.heardLeader();
        setLeader(from);
    }

    /** Notes that this log matches the leader's up to {@code index}. */
    void shown(long index) {
        if (abstains) {
            shownIndex = Math.max(shownIndex, index);
        }
    }

    /**
     * The commit index that this member may take from a heartbeat. The leader derives it from this
     * member's acknowledgements. A member that abstains may have lost those entries, so it only
     * trusts the part of the log that the leader has confirmed since.
     */
    long committedBy(Message.Heartbeat heartbeat) {
        return abstains ? Math.min(heartbeat.commit(), shownIndex) : heartbeat.commit();
    }

    private void setLeader(long known) {
        if (leader != known) {
            leader = known;
            forwardedReads.leaderChanged();
            if (known != 0) {
                transferRequests.leaderKnown(known);
            }
        }
    }

    void tick() {
        forwardedReads.tick();
        transferRequests.tick();
        role.tick();
        succession.tick();
    }

    StepOutcome step(Message message) {
        String flaw = MessageCheck.flaw(message, id());
        if (flaw != null) {
            return malformed(message, flaw);
        }
        if (message instanceof Message.Ballot ballot) {
            // Committed entries stay committed in all terms.
            election.learnCommitted(ballot.committed());
        }
        return termRules.accept(message) ? dispatch(message) : StepOutcome.ACCEPTED;
    }

    private StepOutcome dispatch(Message message) {
        switch (message) {
            case Message.Propose m -> {
                return stepOutcome(role.propose(m));
            }
            case Message.AppendRequest m -> {
                return role.handleAppend(m);
            }
            case Message.AppendResponse m -> {
                return role.handleAppendResponse(m);
            }
            case Message.AppendReject m -> {
                return role.handleAppendReject(m);
            }
            case Message.VoteRequest m -> succession.handleVoteRequest(m);
            case Message.VoteResponse m -> succession.handleVoteResponse(m);
            case Message.PreVoteRequest m -> succession.handlePreVoteRequest(m);
            case Message.PreVoteResponse m -> role.handleVote(VoteKind.PRE_VOTE, m.from(),
                    m.granted());
            case Message.InstallSnapshot m -> {
                return role.handleSnapshot(m);
            }
            case Message.Heartbeat m -> {
                return role.handleHeartbeat(m);
            }
            case Message.HeartbeatResponse m -> {
                return role.handleHeartbeatResponse(m);
            }
            case Message.ReadIndexRequest m -> {
                return handleReadIndexRequest(m);
            }
            case Message.ReadIndexResponse m -> {
                return role.handleReadIndexResponse(m);
            }
            case Message.TransferLeader m -> {
                return stepOutcome(role.transferTo(m.from()));
            }
            case Message.TimeoutNow m -> {
                return role.handleTimeoutNow(m);
            }
        }
        return StepOutcome.ACCEPTED;
    }

    /**
     * The request may be this member's own: another member that was the leader may now follow this
     * one, and send it back. That read ended when this member campaigned.
     */
    private StepOutcome handleReadIndexRequest(Message.ReadIndexRequest message) {
        return message.from() == id()
                ? new StepOutcome.Dropped(DropReason.LEADER_CHANGED)
                : stepOutcome(role.readIndex(message.from(), message.context()));
    }

    private static StepOutcome stepOutcome(ProposeOutcome outcome) {
        return switch (outcome) {
            case ProposeOutcome.Appended _ -> StepOutcome.ACCEPTED;
            case ProposeOutcome.Forwarded _ -> StepOutcome.ACCEPTED;
            case ProposeOutcome.Dropped dropped -> new StepOutcome.Dropped(dropped.reason());
        };
    }

    private static StepOutcome stepOutcome(ReadOutcome outcome) {
        return switch (outcome) {
            case ReadOutcome.Accepted _ -> StepOutcome.ACCEPTED;
            case ReadOutcome.Dropped dropped -> new StepOutcome.Dropped(dropped.reason());
        };
    }

    private static StepOutcome stepOutcome(TransferOutcome outcome) {
        return switch (outcome) {
            case TransferOutcome.Accepted _ -> StepOutcome.ACCEPTED;
            case TransferOutcome.Dropped dropped -> new StepOutcome.Dropped(dropped.reason());
        };
    }

    /** Handles an event from this process. */
    void step(LocalEvent event) {
        switch (event) {
            case LocalEvent.Released released -> {
                var _ = step(released.response());
            }
            case LocalEvent.StorageAppended appended -> storageEvents.handleAppended(appended);
            case LocalEvent.StorageApplied applied -> storageEvents
                    .handleApplied(applied.entries());
            case LocalEvent.Unreachable unreachable -> role.handleUnreachable(unreachable.peer());
            case LocalEvent.SnapshotReport report -> role.handleSnapshotReport(report.peer(),
                    report.delivered());
            case LocalEvent.Campaign _ -> election.start(Election.Cause.TIMEOUT);
            case LocalEvent.ForgetLeader _ -> role.forgetLeader();
            case LocalEvent.Abstain(boolean now) -> abstain(now);
            case LocalEvent.PeerForgot(long peer) -> role.handlePeerForgot(peer);
            case LocalEvent.PeerFull(long peer, boolean full) -> role.handlePeerFull(peer, full);
        }
    }

    ProposeOutcome propose(Message.Propose proposal) {
        return role.propose(proposal);
    }

    ProposeOutcome dropProposal(DropReason reason) {
        tracer().proposalDropped(reason, leader, term);
        return new ProposeOutcome.Dropped(reason, leader);
    }

    StepOutcome malformed(Message message, String flaw) {
        tracer().malformedDropped(message, flaw);
        return new StepOutcome.Malformed(flaw);
    }

    StepOutcome progressMissing(long from) {
        tracer().progressMissing(from);
        return StepOutcome.ACCEPTED;
    }

    VoteResult countVote(VoteKind kind, long from, boolean granted) {
        tracker.recordVote(from, granted);
        var tally = tracker.tally();
        tracer().votesCounted(kind, tally.granted(), tally.rejected());
        return tally.result();
    }

    void addReadState(ReadState state) {
        readStates.add(state);
    }

    void addDroppedRead(DroppedRead read) {
        droppedReads.add(read);
    }

    HardState hardState() {
        return new HardState(term, vote, log.committed());
    }

    /**
     * The last entry of the log if the log has unstable entries, otherwise {@link EntryId#ZERO}.
     */
    EntryId lastIfUnstable() {
        return log.unstable().count() > 0 ? log.last() : EntryId.ZERO;
    }
}
