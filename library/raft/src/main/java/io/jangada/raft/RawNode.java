// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import io.jangada.raft.confchange.ConfChangeCodec;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.HardState;
import io.jangada.raft.model.InvariantViolation;
import io.jangada.raft.model.Message;
import io.jangada.raft.model.Snapshot;
import io.jangada.raft.model.internal.FrozenList;
import io.jangada.raft.tracker.Progress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The core for callers with a single thread (etcd raft: RawNode). Pass ticks, messages, events and
 * proposals to it. While {@link #hasReady} is true, take a {@link Ready} and perform it; in
 * synchronous mode, then call {@link #advance}.
 *
 * <p>Belongs to one thread. Messages from peers never make it throw. After an
 * {@link InvariantViolation}, the member must stop.
 */
public final class RawNode {
    private final Raft raft;
    private final boolean async;
    private SoftState previousSoft;
    private HardState previousHard;
    private final List<Message> selfOnAdvance = new ArrayList<>();
    private LocalEvent.@Nullable StorageAppended appendedOnAdvance;
    private LocalEvent.@Nullable StorageApplied appliedOnAdvance;
    private boolean awaitsAdvance;

    /**
     * Continues from the state in {@code config.storage()}, which must have everything that a member
     * with this ID has ever made durable. <b>Never start a member under its old ID after it has lost
     * its data, or from an old copy.</b> The core cannot detect that: the member would vote, and
     * could elect a leader that overwrites committed entries. Remove the member, and add one with a
     * new ID.
     *
     * @throws InvariantViolation if the stored state contradicts itself
     */
    public RawNode(RaftConfig config) {
        raft = new Raft(config);
        async = config.asyncStorageWrites();
        previousSoft = softState();
        // If appliedIndex has raised the commit index, the first Ready saves it.
        HardState saved = config.storage().initialState().hardState();
        previousHard = saved.isEmpty() ? raft.hardState() : saved;
    }

    /**
     * Begins a new group. The additions of {@code peers} become the first entries, and are
     * committed at once. All members must get the same peers in the same order.
     *
     * <p>Save and {@linkplain #applyConfChange apply} these entries like any others. Otherwise the
     * group works until it restarts, and then has no members. Empty storage does not prove that the
     * group is new, because a lost disk is empty too: call this only on the operator's request.
     *
     * @throws IllegalStateException if this member has an entry, a snapshot or a term
     * @throws IllegalArgumentException if there are no peers
     */
    public void bootstrap(List<Peer> peers) {
        if (peers.isEmpty()) {
            throw new IllegalArgumentException(
                    "the list of peers is empty; bootstrap needs at least one");
        }
        if (raft.log().lastIndex() != 0) {
            throw new IllegalStateException(
                    "cannot bootstrap: storage is not empty, its last index is "
                            + raft.log().lastIndex());
        }
        if (raft.term() != 0) { // It may have voted in that term.
            throw new IllegalStateException(
                    "cannot bootstrap: this member is already in term " + raft.term());
        }
        raft.becomeFollower(1, 0);
        var changes = new ArrayList<ConfChange>(peers.size());
        var entries = new ArrayList<Entry>(peers.size());
        for (Peer peer : peers) {
            var change = new ConfChange.V1(0,
                    new ConfChangeSingle(ConfChangeType.ADD_NODE, peer.id()), peer.context());
            changes.add(change);
            entries.add(new Entry(1, entries.size() + 1L, change.entryType(), encode(change)));
        }
        raft.log().append(entries);
        raft.log().commitTo(entries.size());
        // The core applies these changes now, so that the member can campaign. The application gets
        // them too.
        for (ConfChange change : changes) {
            raft.membership().apply(change);
        }
    }

    private static Bytes encode(ConfChange change) {
        return ConfChangeCodec.encode(change);
    }

    /** Advances the core's time by one tick, the unit of all timeouts. */
    public void tick() {
        raft.tick();
    }

    /**
     * Proposes commands. They become consecutive entries, and the leader sends them together.
     *
     * @param data at least one command
     * @throws IllegalArgumentException if there is none
     */
    public ProposeOutcome propose(List<Bytes> data) {
        if (data.isEmpty()) {
            throw new IllegalArgumentException("the list of proposals is empty; pass at least one");
        }
        return raft.propose(proposal(entries(data)));
    }

    /**
     * A leader assigns term and index right away, so that it need not allocate each entry twice.
     */
    private List<Entry> entries(List<Bytes> data) {
        if (raft.roleName() != RoleName.LEADER) {
            return FrozenList.of(data.size(), i -> Entry.proposed(EntryType.NORMAL, data.get(i)));
        }
        long first = raft.log().lastIndex() + 1;
        return FrozenList.of(data.size(),
                i -> new Entry(raft.term(), first + i, EntryType.NORMAL, data.get(i)));
    }

    /**
     * Proposes a change of membership. If the leader cannot make it now, it appends an empty entry
     * instead.
     */
    public ProposeOutcome proposeConfChange(ConfChange change) {
        return raft.propose(
                proposal(List.of(Entry.proposed(change.entryType(), encode(change)))));
    }

    private Message.Propose proposal(List<Entry> entries) {
        return new Message.Propose(raft.id(), raft.id(), entries);
    }

    /**
     * Puts a committed change into force. Call this when you apply the change's entry; to reject
     * the change, do not call this. All members must decide alike. If a leader's snapshot has
     * overtaken the change, the snapshot's membership stays in force.
     *
     * @param change from {@link ConfChangeCodec#decode}
     * @return the membership that results from the change
     * @throws IllegalArgumentException if the change does not fit. That is so on every member,
     *     and the membership is then unchanged
     */
    public ConfState applyConfChange(ConfChange change) {
        return raft.membership().apply(change);
    }

    /**
     * Handles a message from a peer. Storage responses to this member itself are events, not
     * messages.
     */
    public StepOutcome step(Message message) {
        if (MessageCheck.isOwnResponse(message, raft.id())) {
            return raft.malformed(message, "the message names this member as its sender");
        }
        return stepChecked(message);
    }

    private StepOutcome stepChecked(Message message) {
        if (isResponse(message) && raft.progress(message.from()) == null) {
            return new StepOutcome.PeerNotFound(message.from());
        }
        return raft.step(message);
    }

    private static boolean isResponse(Message message) {
        return switch (message) {
            case Message.AppendResponse _ -> true;
            case Message.AppendReject _ -> true;
            case Message.VoteResponse _ -> true;
            case Message.PreVoteResponse _ -> true;
            case Message.HeartbeatResponse _ -> true;
            case Message.ReadIndexResponse _ -> true;
            case Message.Propose _ -> false;
            case Message.AppendRequest _ -> false;
            case Message.VoteRequest _ -> false;
            case Message.PreVoteRequest _ -> false;
            case Message.InstallSnapshot _ -> false;
            case Message.Heartbeat _ -> false;
            case Message.ReadIndexRequest _ -> false;
            case Message.TransferLeader _ -> false;
            case Message.TimeoutNow _ -> false;
        };
    }

    /**
     * Handles an event from this process. The core accepts every event, except invalid
     * {@link LocalEvent.Released} responses.
     */
    public StepOutcome step(LocalEvent event) {
        if (event instanceof LocalEvent.Released released) {
            return stepChecked(released.response());
        }
        raft.step(event);
        return StepOutcome.ACCEPTED;
    }

    /**
     * Sets the time, for lease reads. Call this before you step anything, with a time that you read
     * after it had arrived. In safe mode, this does nothing.
     *
     * @param nanos the time of a monotonic clock that continues while the machine is suspended,
     *     from any origin; a time before the last one is ignored
     */
    public void timeIs(long nanos) {
        raft.lease().timeIs(nanos);
    }

    /**
     * Sets the time as above, from a clock that may stand still while the machine is suspended.
     *
     * @param suspensions the number of possible suspensions so far, read after {@code nanos};
     *     each ends the lease
     */
    public void timeIs(long nanos, long suspensions) {
        raft.lease().timeIs(nanos, suspensions);
    }

    /** Whether this core needs the time. It does in lease mode, if the promise is above 0. */
    public boolean needsTime() {
        return raft.lease().isUsed();
    }

    /** Starts a campaign. */
    public void campaign() {
        raft.step(new LocalEvent.Campaign());
    }

    /**
     * Lets this member's next election leave out {@code count} terms, unless its term changes first. That is safe, because the other
     * members cannot tell it from that many elections whose messages were lost.
     *
     * @throws IllegalArgumentException if {@code count} is negative
     */
    public void skipTerms(int count) {
        if (count < 0) {
            throw new IllegalArgumentException("count is " + count + ", must be at least 0");
        }
        raft.skipTerms(count);
    }

    /** Forgets the leader, so that this member can vote before the election timeout has passed. */
    public void forgetLeader() {
        raft.step(new LocalEvent.ForgetLeader());
    }

    /**
     * Reports that messages do not reach {@code peer}. A leader then probes the peer before it
     * sends more.
     */
    public void reportUnreachable(long peer) {
        raft.step(new LocalEvent.Unreachable(peer));
    }

    /**
     * Reports that the process of {@code peer} has ended. If the peer is the leader, this member
     * asks for pre-votes at once. A wrong report is safe: it deposes the leader only if a majority
     * gets one. Has no effect with lease reads, or without {@code preVote} and {@code checkQuorum}.
     *
     * @param precedence orders the IDs of members with equal logs; the first one should lead. It
     *     must be the same on all members
     */
    public void reportGone(long peer, Comparator<Long> precedence) {
        raft.succession().gone(peer, precedence);
    }

    /** Reports the end of a snapshot's transfer to {@code peer}. */
    public void reportSnapshot(long peer, boolean delivered) {
        raft.step(new LocalEvent.SnapshotReport(peer, delivered));
    }

    /** Reports that the storage has {@linkplain io.jangada.raft.storage.Storage#maybeLoad loaded} entries. The core then sends or applies them. */
    public void entriesLoaded() {
        if (raft.roleName() == RoleName.LEADER) {
            raft.replicator().broadcastAll();
        }
    }

    /**
     * Reports that the storage has removed the whole log, and has kept only the term and the vote. The member then needs a snapshot. It has
     * lost its promises, so it must {@linkplain LocalEvent.Abstain abstain} until the group no longer depends on them.
     *
     * @throws IllegalStateException if the member does not abstain, the storage has a log, or a write or an apply is in progress
     */
    public void logCleared() {
        LogPositions at = raft.log().positions();
        if (!raft.abstains() || !raft.log().maybeClear()) {
            throw new IllegalStateException(
                    "only an abstaining member with an empty storage and no work in progress can give up its log: "
                            + at);
        }
    }

    /** Asks the leader, which may be this member, to transfer leadership to {@code target}. */
    public TransferOutcome transferLeader(long target) {
        return raft.transferRequests().begin(target);
    }

    /** The results of accepted {@link #transferLeader} calls since the last call of this method. */
    public List<TransferEnd> takeTransferEnds() {
        return raft.transferRequests().takeEnded();
    }

    /**
     * Requests an index for a linearizable read: the read is linearizable once that index is
     * applied (Raft thesis 6.4).
     *
     * @param context identifies the read in {@link Ready#readStates} or
     *     {@link Ready#droppedReads}. <b>It must be unique, also across restarts</b>, like a random
     *     UUID. If it is the key, or a counter that restarts, a late response to an earlier read
     *     makes this read stale
     */
    public ReadOutcome readIndex(Bytes context) {
        return raft.role().readIndex(raft.id(), context);
    }

    /** Whether the core has work for the caller. */
    public boolean hasReady() {
        return !raft.outbox().isEmpty()
                || softChanged() || hardChanged()
                || raft.log().unstable().hasNextEntries()
                || !raft.log().unstable().nextSnapshot().isEmpty()
                || raft.log().hasNextCommitted(!async)
                || !raft.readStates().isEmpty()
                || !raft.droppedReads().isEmpty();
    }

    /**
     * Takes the core's work for the caller, who must perform it.
     *
     * @throws IllegalStateException in synchronous mode, if the caller has not advanced the
     *     last one
     */
    public Ready ready() {
        if (awaitsAdvance) {
            throw new IllegalStateException(
                    "the last Ready was not advanced: call advance() before the next ready()");
        }
        SoftState soft = softChanged() ? softState() : null;
        HardState hard = hardChanged() ? raft.hardState() : HardState.EMPTY;
        Unstable unstable = raft.log().unstable();
        List<Entry> entries = unstable.nextEntries();
        Snapshot snapshot = unstable.nextSnapshot();
        List<Entry> committed = raft.log().nextCommitted(!async);
        boolean mustSync = mustSync(entries, snapshot);
        if (!async) {
            raft.outbox().release(selfOnAdvance);
        }
        List<Message> messages = raft.outbox().takeImmediate();
        List<Message> afterAppend = raft.outbox().takeAfterAppend();
        LocalEvent.StorageAppended appended = appended(snapshot);
        StorageAppend append = null;
        StorageApply apply = null;
        if (async) {
            append = storageAppend(hard, entries, snapshot, afterAppend, appended);
            apply = committed.isEmpty() ? null : new StorageApply(committed);
        } else {
            keepForAdvance(appended, committed);
        }
        var ready = new Ready(soft, hard, List.copyOf(raft.readStates()),
                List.copyOf(raft.droppedReads()), entries, snapshot, committed, messages, mustSync,
                append, apply);
        accept(ready);
        return ready;
    }

    private static @Nullable StorageAppend storageAppend(HardState hard, List<Entry> entries,
            Snapshot snapshot, List<Message> responses,
            LocalEvent.@Nullable StorageAppended appended) {
        boolean nothing = hard.isEmpty() && entries.isEmpty() && snapshot.isEmpty()
                && responses.isEmpty();
        return nothing
                ? null
                : new StorageAppend(hard, entries, snapshot, responses, appended);
    }

    /**
     * The acknowledgement that storage must return later; null if none is needed. It names the last
     * entry even if this append has no entries, because the core may have ignored an
     * acknowledgement of an earlier term.
     */
    private LocalEvent.@Nullable StorageAppended appended(Snapshot snapshot) {
        EntryId last = raft.lastIfUnstable();
        return last.index() == 0 && snapshot.isEmpty()
                ? null
                : new LocalEvent.StorageAppended(raft.term(), last, snapshot.id());
    }

    private void keepForAdvance(LocalEvent.@Nullable StorageAppended appended,
            List<Entry> committed) {
        appendedOnAdvance = appended;
        appliedOnAdvance = committed.isEmpty() ? null : new LocalEvent.StorageApplied(committed);
        awaitsAdvance = true;
    }

    private void accept(Ready ready) {
        previousSoft = ready.softState().orElse(previousSoft);
        if (!ready.hardState().isEmpty()) {
            previousHard = ready.hardState();
        }
        raft.readStates().clear();
        raft.droppedReads().clear();
        raft.log().unstable().acceptInProgress();
        List<Entry> committed = ready.committedEntries();
        if (!committed.isEmpty()) {
            raft.log().acceptApplying(committed.getLast().index(), Entry.encodedBytes(committed),
                    !async);
        }
    }

    /**
     * In synchronous mode, reports that the last Ready is saved, sent and applied.
     *
     * @throws IllegalStateException in asynchronous mode
     */
    public void advance() {
        if (async) {
            throw new IllegalStateException(
                    "advance() must not be called with asynchronous storage writes");
        }
        awaitsAdvance = false;
        for (int i = 0; i < selfOnAdvance.size(); i++) {
            raft.step(selfOnAdvance.get(i));
        }
        selfOnAdvance.clear();
        if (appendedOnAdvance != null) {
            raft.step(appendedOnAdvance);
            appendedOnAdvance = null;
        }
        if (appliedOnAdvance != null) {
            raft.step(appliedOnAdvance);
            appliedOnAdvance = null;
        }
    }

    private SoftState softState() {
        return new SoftState(raft.leader(), raft.roleName());
    }

    private boolean softChanged() {
        return previousSoft.leader() != raft.leader() || previousSoft.role() != raft.roleName();
    }

    private boolean hardChanged() {
        return voteOrTermChanged() || previousHard.commit() != raft.log().committed();
    }

    private boolean voteOrTermChanged() {
        return previousHard.term() != raft.term() || previousHard.vote() != raft.vote();
    }

    /** A commit index alone need not be durable, because no message promises it. */
    private boolean mustSync(List<Entry> entries, Snapshot snapshot) {
        return !entries.isEmpty() || !snapshot.isEmpty() || voteOrTermChanged();
    }

    /** The leader's ID; 0 if this member knows no leader. */
    public long leader() {
        return raft.leader();
    }

    /** This member's current term. */
    public long term() {
        return raft.term();
    }

    /** The term of the entry at {@code index}, stable or not; 0 if the log does not know it. */
    public long termAt(long index) {
        return raft.log().termOrZero(index);
    }

    /** The watermarks of the log. */
    public LogPositions logPositions() {
        return raft.log().positions();
    }

    /** Whether the caller writes through {@link Ready#storageAppend}, and need not advance. */
    public boolean asyncStorageWrites() {
        return async;
    }

    /** The member's state in a few numbers. */
    public BasicStatus basicStatus() {
        // A node asks after each step, so this reuses the parts that are as in the last Ready.
        return new BasicStatus(raft.id(), hardChanged() ? raft.hardState() : previousHard,
                softChanged() ? softState() : previousSoft, raft.log().applied(), raft.log().last(),
                raft.transferTarget());
    }

    /** The complete state, with a copy of all progress. */
    public Status status() {
        SortedMap<Long, Progress> progress = new TreeMap<>();
        if (raft.roleName() == RoleName.LEADER) {
            for (long id : raft.tracker().ids()) {
                raft.tracker().progress(id).ifPresent(known -> progress.put(id, known.copy()));
            }
        }
        return new Status(basicStatus(), raft.tracker().config(), progress);
    }

    /** The core itself, for tests in this package. */
    Raft raft() {
        return raft;
    }

    /**
     * Replaces the current election timeout, until the core draws the next one. For recorded
     * traces.
     *
     * @param ticks at least 1
     */
    public void setRandomizedElectionTimeoutTicks(int ticks) {
        if (ticks < 1) {
            throw new IllegalArgumentException("ticks is " + ticks + ", must be at least 1");
        }
        raft.election().setRandomizedTimeoutTicks(ticks);
    }
}
