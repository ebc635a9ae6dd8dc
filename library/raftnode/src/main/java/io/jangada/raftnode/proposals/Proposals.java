// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.proposals;

import static java.util.Objects.requireNonNull;

import io.jangada.network.Network;
import io.jangada.raft.DropReason;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.MembershipResult;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.apply.EntryApplier;
import io.jangada.raftnode.loops.ApplyLoop;
import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.peers.PeerVersions;
import io.jangada.raftnode.protocol.internal.ConfChangeEntries;
import io.jangada.raftnode.protocol.internal.Envelope;
import io.jangada.raftnode.protocol.internal.HistoryId;
import io.jangada.raftnode.sessions.SessionCommand;
import io.jangada.raftnode.sessions.SessionSearch;
import io.jangada.raftnode.sessions.SessionSetup;
import io.jangada.raftnode.state.Agreement;
import io.jangada.raftnode.state.Core;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.state.Inbox;
import io.jangada.raftnode.trace.Instruments;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * This member's commands and changes of membership, from the call to its result. The caller's thread checks a proposal, numbers it, and posts
 * it. The apply loop completes its future, unless the node loop has refused it or given it up.
 *
 * <p>Thread-safe without locks, except the methods of a {@link GroupPart}, which belong to the node loop.
 *
 * @param <R> the result of a command
 */
public final class Proposals<R> implements GroupPart, EntryApplier.Answers<R> {
    /** 2^64 divided by the golden ratio. Its multiples are far apart. */
    private static final long SPREAD = 0x9e37_79b9_7f4a_7c15L;
    /** After this many answers, the node loop gets the proposals that their callbacks made. So it does not idle during a large batch. */
    private static final int ANSWERS_MAX = 256;

    private record VersionWait(int version, CompletableFuture<Boolean> result) {
        void refuse() {
            result.complete(false);
        }
    }

    private final Group group;
    private final Inbox inbox;
    private final ApplyLoop applyLoop;
    private final Agreement agreement;
    private final PeerVersions versions;
    private final @Nullable SessionSetup sessions;
    private final Instruments instruments;
    private final long timeoutTicks;
    private final PendingProposals<ProposalResult<R>> commands;
    private final PendingProposals<MembershipResult> changes;
    private final Forwarded forwarded;
    private final LostProposals lost;
    private final List<VersionWait> awaited = new ArrayList<>(0);
    /**
     * The thread on which the apply loop completes futures of this group now. Any thread reads it, but only to compare it with itself, so
     * an outdated value does no harm.
     */
    private @Nullable Thread answering;
    /** Whether the callbacks of these futures have made proposals. Apply loop. */
    private boolean owesFlush;

    /** @param sessions null if the state machine has none */
    public Proposals(Group group, Inbox inbox, ApplyLoop applyLoop, Agreement agreement,
            PeerVersions versions, @Nullable SessionSetup sessions, Network network,
            Instruments instruments, RandomGenerator random) {
        this.group = group;
        this.inbox = inbox;
        this.applyLoop = applyLoop;
        this.agreement = agreement;
        this.versions = versions;
        this.sessions = sessions;
        this.instruments = instruments;
        timeoutTicks = group.ticksIn(group.config().proposalTimeout().toNanos());
        // A stamped command names no proposer. So the members' numbers must differ, even if their generators have the same seed.
        commands = pending(group, random.nextLong() + SPREAD * group.memberId(),
                new PendingProposals.CommandEndings<>(), group.core()::term);
        changes = pending(group, random.nextLong(), new PendingProposals.ChangeEndings(),
                () -> group.status().membership().index());
        forwarded = new Forwarded(group.id(), group.memberId(), network, inbox, commands, changes);
        lost = new LostProposals(group, List.of(commands, changes));
    }

    private static <T> PendingProposals<T> pending(Group group, long firstSequence,
            PendingProposals.Endings<T> endings, LongSupplier premise) {
        Core core = group.core();
        return new PendingProposals<>(firstSequence, group.config().limits().pendingProposalsMax(),
                endings, () -> group.status().leader(), core::term,
                assumed -> premise.getAsLong() == assumed && core.leader() == group.memberId());
    }

    /**
     * Proposes a command that needs {@code version} of the program.
     *
     * @param term the term in which this member must lead; 0 for any leader
     * @throws IllegalArgumentException if the command is too large, or the schema cannot decode it
     */
    public CompletableFuture<ProposalResult<R>> propose(Bytes command, int version, long term) {
        requireNonNull(command, "command");
        if (sessions != null) {
            SessionCommand.Plain plain = SessionSetup.plain(command);
            return proposeToSessions(plain.encode(), neededVersion(plain.body(), version), term);
        }
        SessionSetup.requireUnmarked(command);
        return proposeLogged(command, version, term);
    }

    /**
     * The version that an application's {@code command} needs, by its caller and by the schema. A command for a later program than this one is
     * not decoded, because the group refuses it anyway.
     *
     * @throws IllegalArgumentException if the schema cannot decode the command
     */
    public int neededVersion(Bytes command, int version) {
        return sessions == null || version > versions.own()
                ? version
                : Math.max(version, sessions.versionOf(command));
    }

    /** Like {@link #propose(Bytes, int, long)}, for an encoded {@link SessionCommand}. */
    CompletableFuture<ProposalResult<R>> proposeToSessions(Bytes command, int version, long term) {
        if (sessions == null) {
            return CompletableFuture.failedFuture(SessionSearch.hidden());
        }
        Bytes logged = sessions.toLog(command);
        // After the first session, a member that is down must not hold up the others.
        boolean beginsSessions = SessionSetup.isMarked(logged) && !sessions.isUsed();
        return proposeLogged(logged,
                beginsSessions ? Math.max(version, sessions.addedVersion()) : version, term);
    }

    private CompletableFuture<ProposalResult<R>> proposeLogged(Bytes logged, int needed,
            long term) {
        long proposer = agreement.proposer(group.memberId(), needed, SessionSetup.isMarked(logged));
        Optional<DropReason> refusal = refusal(needed, term);
        if (refusal.isPresent()) {
            return refuse(logged, refusal.get());
        }
        CompletableFuture<ProposalResult<R>> result = begin(logged);
        long sequence = maybeTag(commands.nextSequence());
        if (!maybePost(commands.command(Envelope.seal(proposer, sequence, logged), sequence, result,
                deadlineTick()), term)) {
            result.complete(refused(DropReason.OVERLOADED));
        }
        return result;
    }

    /** Whether a member is known to run a release without timers, or may lack the sessions that keep them. */
    public boolean isAnyTooOldForClock() {
        int needed = requireNonNull(sessions).addedVersion();
        return versions.hasOlderRelease(group.members()) || needed > lowestVersion();
    }

    /** The data of an entry of the group's clock. The leader appends it itself, and nobody waits for its result. */
    public Bytes sealForClock(SessionCommand command) {
        Bytes logged = requireNonNull(sessions).toLog(command.encode());
        return Envelope.sealForClock(
                agreement.proposer(group.memberId(), sessions.addedVersion(), sessions.isAdded()),
                maybeTag(commands.nextSequence()), logged);
    }

    /** Proposes {@code change}, and completes {@code result}. */
    public void propose(ConfChange change, CompletableFuture<MembershipResult> result) {
        if (group.isRemovalConfirmed()) {
            result.complete(
                    new MembershipResult.Refused(DropReason.NOT_A_MEMBER, group.status().leader()));
            return;
        }
        propose(change, 0, result);
    }

    /**
     * Proposes a change that this leader has checked against its present members. If it no longer leads when the core gets the change, or the
     * members have changed, the result is {@link DropReason#LEADER_CHANGED}. The core itself refuses the change while another one is unapplied.
     */
    public void proposeAsLeader(ConfChange change, CompletableFuture<MembershipResult> result) {
        propose(change, group.status().membership().index(), result);
    }

    private void propose(ConfChange change, long membershipIndex,
            CompletableFuture<MembershipResult> result) {
        long sequence = maybeTag(changes.nextSequence());
        if (!maybePost(changes.change(ConfChangeEntries.seal(change, group.memberId(), sequence),
                sequence, result, deadlineTick()), membershipIndex)) {
            result.complete(
                    new MembershipResult.Refused(DropReason.OVERLOADED, group.status().leader()));
        }
    }

    /* This proposal may become the first entry with data. Beside release 0.7.0, a new group gets no ID, which that member could lose. */
    private long maybeTag(long sequence) {
        return group.history().id().isCommitted() || versions.hasOlderRelease(group.members())
                ? sequence
                : HistoryId.tagged(sequence);
    }

    private Optional<DropReason> refusal(int version, long term) {
        if (term != 0 && (!group.leads() || group.status().term() != term)) {
            return Optional.of(DropReason.LEADER_CHANGED);
        }
        if (group.isRemovalConfirmed()) { // Its last leader would still take the command, and never tell the result.
            return Optional.of(DropReason.NOT_A_MEMBER);
        }
        return version > agreement.version() && version > lowestVersion()
                ? Optional.of(DropReason.OLDER_VERSION)
                : group.status().refusal();
    }

    CompletableFuture<ProposalResult<R>> refuse(Bytes command, DropReason reason) {
        CompletableFuture<ProposalResult<R>> result = begin(command);
        result.complete(refused(reason));
        return result;
    }

    private ProposalResult<R> refused(DropReason reason) {
        return new ProposalResult.Refused<>(reason, true, group.status().leader());
    }

    private CompletableFuture<ProposalResult<R>> begin(Bytes command) {
        if (command.size() > group.config().limits().proposalBytesMax()) {
            throw new IllegalArgumentException("the command has " + command.size()
                    + " bytes, more than GroupLimits.proposalBytesMax, which is "
                    + group.config().limits().proposalBytesMax());
        }
        CompletableFuture<ProposalResult<R>> result = new GuardedFuture<>();
        instruments.proposed(group.id(), result);
        return result;
    }

    private long deadlineTick() {
        return group.status().requestTick() + timeoutTicks;
    }

    private boolean maybePost(PendingProposals<?>.@Nullable Pending proposal, long premise) {
        if (proposal == null) {
            return false;
        }
        boolean isFromCallback = Thread.currentThread() == answering;
        if (isFromCallback) {
            owesFlush = true;
        }
        proposal.post(inbox, premise, isFromCallback);
        if (group.isStopped()) { // The group may have ended its open proposals before this one came.
            giveUpAll();
        }
        return true;
    }

    /* The futures' callbacks often propose again. If each of these proposals woke the node loop, each would get messages of its own. */
    @Override
    public void applied(List<Entry> entries, List<R> results) {
        for (int from = 0; from < entries.size(); from += ANSWERS_MAX) {
            int to = Math.min(entries.size(), from + ANSWERS_MAX);
            answering = Thread.currentThread();
            try {
                for (int i = from; i < to; i++) {
                    applyLoop.progressed();
                    answer(entries.get(i), results.get(i));
                }
            } finally {
                answering = null;
                if (owesFlush) {
                    owesFlush = false;
                    inbox.post(new GroupEvent.FlushProposals());
                }
            }
        }
    }

    private void answer(Entry entry, R result) {
        Bytes sealed = entry.data();
        if (Envelope.mayBeOf(Envelope.proposer(sealed), group.memberId())) {
            commands.end(Envelope.sequence(sealed),
                    new ProposalResult.Applied<>(entry.id(), result));
        }
    }

    @Override
    public void changed(EntryId id, ConfChange change, ConfState result) {
        ConfChangeEntries.envelope(change)
                .filter(envelope -> envelope.proposer() == group.memberId())
                .ifPresent(envelope -> changes.end(envelope.sequence(),
                        new MembershipResult.Changed(id, result)));
    }

    @Override
    public void skipped(long index) {
        inbox.post(() -> lost.unseenTo(index));
    }

    /** See {@code RaftHost.lowestVersion}. */
    public int lowestVersion() {
        return Math.max(agreement.version(), versions.lowest(group.members()));
    }

    /** See {@code RaftNode.whenAllKnow}. */
    public CompletableFuture<Boolean> whenAllKnow(int version) {
        var call = new VersionWait(version, new GuardedFuture<>());
        inbox.post(new GroupEvent.Call(() -> {
            if (!maybeAnswer(call)) {
                awaited.add(call);
            }
        }, call::refuse));
        return call.result();
    }

    private boolean maybeAnswer(VersionWait call) {
        if (call.version() <= lowestVersion()) {
            call.result().complete(true);
        }
        return call.result().isDone();
    }

    public Forwarded forwarded() {
        return forwarded;
    }

    public LostProposals lost() {
        return lost;
    }

    /** The number of commands without a result. */
    public int count() {
        return commands.count();
    }

    long nextSequence() {
        return commands.nextSequence();
    }

    /** Frees the memory that earlier proposals have needed. */
    public void trim() {
        commands.trim();
        changes.trim();
    }

    @Override
    public void tick(long nowTick) {
        commands.expire(group.status().requestTick());
        changes.expire(group.status().requestTick());
        awaited.removeIf(this::maybeAnswer);
    }

    @Override
    public boolean isIdle() {
        return commands.count() == 0 && changes.count() == 0 && awaited.isEmpty();
    }

    @Override
    public void stop() {
        giveUpAll();
        awaited.forEach(VersionWait::refuse);
        awaited.clear();
    }

    private void giveUpAll() {
        commands.stop();
        changes.stop();
    }
}
