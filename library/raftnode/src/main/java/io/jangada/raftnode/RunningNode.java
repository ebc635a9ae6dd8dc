// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.BasicStatus;
import io.jangada.raft.DropReason;
import io.jangada.raft.DroppedRead;
import io.jangada.raft.LocalEvent;
import io.jangada.raft.RawNode;
import io.jangada.raft.ReadState;
import io.jangada.raft.Ready;
import io.jangada.raft.SoftState;
import io.jangada.raft.Status;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raft.node.Channels;
import io.jangada.raft.node.Node;
import io.jangada.raft.node.NodeLimits;
import io.jangada.raft.node.ReadyHandler;
import io.jangada.raftnode.apply.ApplyAnswers;
import io.jangada.raftnode.apply.ChangeEndings;
import io.jangada.raftnode.apply.EntryApplier;
import io.jangada.raftnode.apply.Forwarded;
import io.jangada.raftnode.apply.LazyApplies;
import io.jangada.raftnode.apply.LostProposals;
import io.jangada.raftnode.apply.Proposer;
import io.jangada.raftnode.gossip.GossipGroup;
import io.jangada.raftnode.gossip.Introductions;
import io.jangada.raftnode.gossip.SkippedEntries;
import io.jangada.raftnode.group.GroupParts;
import io.jangada.raftnode.group.Laziness;
import io.jangada.raftnode.host.HostParts;
import io.jangada.raftnode.internal.RemoteSessions;
import io.jangada.raftnode.leadership.ApplyLag;
import io.jangada.raftnode.leadership.FirstElection;
import io.jangada.raftnode.leadership.HandOver;
import io.jangada.raftnode.leadership.Transfers;
import io.jangada.raftnode.liveness.Liveness;
import io.jangada.raftnode.liveness.Sleep;
import io.jangada.raftnode.log.FullDisks;
import io.jangada.raftnode.log.GroupLog;
import io.jangada.raftnode.log.GroupRecovery;
import io.jangada.raftnode.loops.GroupClock;
import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.loops.GuardedLoop;
import io.jangada.raftnode.loops.GuardedMachine;
import io.jangada.raftnode.loops.Ticker;
import io.jangada.raftnode.membership.Fence;
import io.jangada.raftnode.membership.GroupPeers;
import io.jangada.raftnode.membership.KnownVersions;
import io.jangada.raftnode.membership.Standing;
import io.jangada.raftnode.messages.Inbox;
import io.jangada.raftnode.messages.Outbox;
import io.jangada.raftnode.placement.Seat;
import io.jangada.raftnode.reads.LocalReads;
import io.jangada.raftnode.reads.ReadRounds;
import io.jangada.raftnode.recovery.Acknowledgements;
import io.jangada.raftnode.recovery.GroupReader;
import io.jangada.raftnode.recovery.Rejoin;
import io.jangada.raftnode.recovery.VotingGroup;
import io.jangada.raftnode.recovery.VotingRight;
import io.jangada.raftnode.sessions.SessionClock;
import io.jangada.raftnode.snapshots.Snapshots;
import io.jangada.raftnode.trace.Inspection;
import io.jangada.raftnode.trace.Timeline;
import io.jangada.raftnode.trace.internal.Inside;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A group that has started on this member: it wires the core to the log, the network and the state machine. {@link RaftNode} describes the
 * methods that it forwards to this class; any thread may call those.
 *
 * <p>{@link #handle} has the order of all effects. Private methods run on the node loop, unless
 * their comment names another thread.
 *
 * @param <R> the state machine's result for a command
 */
final class RunningNode<R> {
    private static final Logger LOGGER = System.getLogger(RaftNode.class.getName());
    private static final long READ_RETRY_NANOS = Duration.ofMillis(500).toNanos();

    private final GroupParts parts;
    private final Ticker ticker;
    private final Sleep sleep;
    private final GroupClock clock;
    /** For the node loop; other threads use {@link #node}. */
    private final RawNode core;
    private final Node node;
    private final GroupLog log;
    private final Outbox outbox;
    private final Inbox inbox;
    private final EntryApplier<R> applier;
    private final LazyApplies applies;
    private final ReadRounds rounds;
    private final LocalReads reads;
    private final Transfers transfers = new Transfers();
    private final HandOver handOver;
    private final Seat seat;
    private final ApplyLag applyLag;
    private final FullDisks fullDisks;
    private final FirstElection firstElection;
    private final VotingGroup votingGroup;
    private final GossipGroup gossipGroup;
    /** Lets the introductions look at this group again. */
    private final Runnable touch;
    private final Membership membership;
    private final Proposer<R> proposer;
    private final Forwarded forwarded;
    private final KnownVersions versions;
    private final SessionClock sessionClock;
    private final Exporter exporter;
    /** Whether an exception of the state machine is always that of a batch's first command. */
    private final boolean appliesOneByOne;
    private final AtomicBoolean stopped = new AtomicBoolean();
    /**
     * The node loop. In contrast to {@code parts.nodeLoop()}, it still runs tasks after the group
     * has stopped.
     */
    private final Executor front;
    private final CompletableFuture<Void> ended = new GuardedFuture<>();

    private RunningNode(GroupConfig config, HostParts host, StateMachine<R> machine,
            GroupRecovery.Recovered recovered, Snapshots snapshots, GroupPeers peers,
            Introductions introductions, Liveness liveness) {
        AppliedState applied = recovered.applied();
        Standing standing = new Standing(config.group(), host.memberId(),
                recovered.storage().initialState().hardState().term(), applied.index(),
                applied.confState(), host.instruments().levels());
        parts = new GroupParts(config, host, recovered.storage(), snapshots, peers, standing,
                new Fence(config.group(), recovered.storage().initialState().hardState().term(),
                        standing),
                new Timeline(host.instruments().tracing(), host.memberId(), host.loops().clock()),
                new Laziness(() -> lazinessChanged(introductions)),
                new GuardedLoop(host.nodeLoop()::executeInPlace, stopped::get, this::fail,
                        this::wake),
                host.applyPool().newLoop(stopped::get, this::fail), this::fail);
        ticker = new Ticker(host.nodeLoop(), host.loops().clock(),
                new GuardedLoop(liveness.ticks(), stopped::get, this::fail), config.tick(),
                this::ticked);
        proposer = new Proposer<>(parts, this::coreTerm, ticker, stopped::get);
        forwarded = new Forwarded(config.group(), host.memberId(), host.network(), parts.nodeLoop(),
                proposer.commands(), proposer.changes());
        /* After a stop, the node still has to answer the calls that wait in it. */
        front = new GuardedLoop(host.nodeLoop()::executeInPlace, () -> false, this::fail,
                this::wake);
        core = new RawNode(parts.coreConfig(applied.index(),
                new ChangeEndings.Refusals(parts, proposer.changes(), this::refusedAtLimit)));
        // Abstain first, because messages from peers may arrive before {@link #begin}.
        core.step(new LocalEvent.Abstain(true));
        clock = liveness.clock();
        node = new Node(core, front, NodeLimits.DEFAULT, clock, new Output());
        sleep = new Sleep(parts, liveness, ticker, core, node);
        VotingRight.Start start = new VotingRight.Start(config, host.memberId(),
                new EntryId(recovered.storage().initialState().hardState().term(),
                        recovered.storage().lastIndex()),
                recovered.lastChange(), host.random().nextLong());
        SkippedEntries skipped = new SkippedEntries(config.skippedEntries(), applied.index());
        votingGroup = new VotingGroup(parts,
                new VotingRight(start, standing, node::step, host.losses(),
                        introductions.recovery()::knowsMissingRun),
                new Acknowledgements(standing),
                new Rejoin(parts, node, this::changeMembership));
        gossipGroup = new GossipGroup(votingGroup, this::wasRemoved, skipped);
        touch = () -> introductions.touch(config.group());
        versions = new KnownVersions(() -> introductions.versions().lowest(parts));
        sessionClock = new SessionClock(config.group(), host.memberId(),
                limit -> introductions.clocks().isOwnAhead(parts, limit),
                machine instanceof SessionStateMachine<?> sessions
                        ? sessions.idleMax()
                        : Duration.ZERO,
                host.instruments().levels());
        appliesOneByOne = machine instanceof MemoryStateMachine<?>
                || (machine instanceof SessionStateMachine<?> && !machine.isPersistent());
        outbox = new Outbox(parts, introductions.pace()::isLazy,
                message -> introductions.recovery().withholds(votingGroup, message));
        LostProposals lost = new LostProposals(core, ticker::now, config.electionTimeoutTicks(),
                List.of(proposer.commands(), proposer.changes()));
        StateMachine<R> guarded = new GuardedMachine<>(machine);
        applier = new EntryApplier<>(guarded, parts.applyLoop(), config.limits(), applied.index(),
                skipped,
                new ApplyAnswers<>(parts, votingGroup, node, proposer, lost),
                parts.timeline());
        applies = new LazyApplies(parts.laziness(), host.memberId(), applier);
        inbox = new Inbox(parts, node, votingGroup, forwarded, lost, applier, sleep, stopped::get);
        LongPredicate isFull = peer -> introductions.disks().isFull(config.group(), peer);
        handOver = new HandOver(parts, node, isFull);
        applyLag = new ApplyLag(standing, ticker, handOver, introductions.pace()::keepsUp);
        fullDisks = new FullDisks(parts, handOver, node::step, isFull,
                () -> introductions.announceChange(config.group()));
        log = new GroupLog(parts, node, applier, fullDisks, outbox::respond);
        rounds = new ReadRounds(node, parts.nodeLoop(), applier, host.random().nextLong(),
                config.limits().pendingReadsMax(), ticker.in(READ_RETRY_NANOS));
        reads = new LocalReads(parts, rounds, applier, ticker, clock, stopped::get);
        LongPredicate counts = peer -> host.network().isConnected(peer)
                && introductions.recovery().isIntact(votingGroup, peer);
        firstElection = new FirstElection(config, host.memberId(),
                peer -> sleep.isPossible()
                        ? sleep.isPresent(peer) && counts.test(peer)
                        : host.network().isConnected(peer),
                FirstElection.Core.of(node));
        membership = new Membership(parts, node, ticker, counts, this::changeMembership,
                this::transferLeadership, stopped::get);
        seat = new Seat(parts, core, votingGroup.votingRight()::votes, this::transferLeadership);
        exporter = new Exporter(parts, this, guarded);
        peers.start(applied.confState());
        snapshots.countFrom(applied.index());
        snapshots.attach(log);
        host.writer().serve(log);
    }

    /**
     * Recovers and starts a group. Blocks while it reads the disk.
     *
     * @param introductions has the information that peers have sent about themselves
     */
    static <R> RunningNode<R> start(GroupConfig config, StateMachine<R> machine, HostParts host,
            GroupRecovery.LogWriter marks,
            Introductions introductions, Liveness liveness) throws IOException {
        GroupPeers peers = new GroupPeers(config, host.peers(), host.nodeLoop(), host.fileWork());
        // An observer or a state machine may start a group, so this may be a shared thread.
        StateMachine<R> guarded = new GuardedMachine<>(machine);
        Snapshots snapshots = new Snapshots(config, host, peers, guarded);
        GroupRecovery.Recovered recovered = new GroupRecovery(config, guarded, host,
                marks).recover(snapshots);
        RunningNode<R> started = new RunningNode<>(config, host, machine, recovered, snapshots,
                peers, introductions, liveness);
        LOGGER.log(started.parts.standing().level(Level.INFO, "group started"),
                "group started group={0,number,#} member={1} applied={2} last={3}",
                config.group(), Long.toHexString(host.memberId()), recovered.applied().last(),
                recovered.storage().lastIndex());
        started.parts.nodeLoop().execute(started::begin);
        introductions.addGroup(started.gossipGroup);
        return started;
    }

    void stateFull(boolean full) {
        parts.nodeLoop().execute(() -> fullDisks.stateFull(full));
    }

    CompletableFuture<ProposalResult<R>> propose(Bytes command) {
        return proposer.propose(node, command, parts.standing().refusal());
    }

    CompletableFuture<ProposalResult<R>> propose(Bytes command, int version) {
        return proposer.propose(node, command, versions.areKnown(version)
                ? parts.standing().refusal()
                : Optional.of(DropReason.OLDER_VERSION));
    }

    CompletableFuture<Boolean> whenAllKnow(int version) {
        CompletableFuture<Boolean> known = versions.await(version);
        parts.nodeLoop().execute(versions::look);
        if (stopped.get()) {
            versions.stop();
        }
        return known;
    }

    /** Proposes a command that carries this member's time of day. */
    CompletableFuture<ProposalResult<R>> proposeTimed(Bytes command) {
        return proposer.propose(node, command, sessionClock.isFarAhead()
                ? Optional.of(DropReason.CLOCK_AHEAD)
                : parts.standing().refusal());
    }

    CompletableFuture<ReadResult> readIndex() {
        return reads.read(Consistency.LINEARIZABLE);
    }

    CompletableFuture<ReadResult> readIndex(Executor reader) {
        return reads.readIndex().thenApplyAsync(result -> result, reader);
    }

    CompletableFuture<ReadResult> read(Consistency how) {
        return reads.read(requireNonNull(how, "how"));
    }

    <T extends @Nullable Object> CompletableFuture<QueryResult<T>> read(Consistency how,
            Supplier<? extends T> query) {
        return reads.read(requireNonNull(how, "how"), requireNonNull(query, "query"));
    }

    CompletableFuture<MembershipResult> changeMembership(ConfChange change) {
        return proposer.propose(node, change);
    }

    Seat seat() {
        return seat;
    }

    Membership membership() {
        return membership;
    }

    CompletableFuture<TransferResult> transferLeadership(long to) {
        CompletableFuture<TransferResult> future = new GuardedFuture<>();
        transfers.expect(future);
        parts.nodeLoop().execute(() -> {
            transfers.begin(node, to, ticker.now() + 2L * parts.config().electionTimeoutTicks(),
                    future);
            transfers.leaderChanged(parts.standing().leader());
        });
        if (stopped.get()) {
            future.complete(new TransferResult.Refused(DropReason.STOPPED, 0));
        }
        return future;
    }

    CompletableFuture<GroupExport> export(Path file) {
        return exporter.export(new ExportFile(parts.host().disk(), requireNonNull(file, "file")),
                ended);
    }

    CompletableFuture<AppliedState> takeSnapshot() {
        return parts.snapshots().request();
    }

    List<SnapshotProgress> snapshotProgress() {
        return stopped.get() ? List.of() : parts.snapshots().progress();
    }

    RaftStatus status() {
        BasicStatus basic = node.status();
        return new RaftStatus(parts.memberId(), basic.softState().leader(),
                basic.hardState().term(), basic.softState().role(), basic.hardState().commit(),
                applier.index(), basic.last(), log.firstIndex(), parts.standing().confState(),
                proposer.commands().count(), reads.count(), votingGroup.votingRight().votes(),
                stopped.get());
    }

    List<TraceStep> traceEntry(long index, long sinceNanos) {
        return parts.timeline().entry(index, sinceNanos);
    }

    List<TraceStep> traceRead(long index, long sinceNanos) {
        return parts.timeline().read(index, sinceNanos);
    }

    List<TraceStep> traceReadOf(long reader, long number, long sinceNanos) {
        return parts.timeline().readOf(reader, number, sinceNanos);
    }

    CompletableFuture<Status> coreStatus() {
        return GuardedFuture.of(node.fullStatus());
    }

    void addObserver(RaftObserver observer) {
        if (observer instanceof RemoteSessions.Receiver receiver) {
            receiver.receive(new RemoteSessions(parts, sessionClock));
            return;
        }
        if (observer instanceof GroupReader reader) {
            reader.reads(votingGroup, this::inside);
        }
        front.execute(() -> parts.standing().add(observer));
    }

    /** Any thread. */
    private CompletableFuture<Inside> inside() {
        Channels channels = node.channels();
        return CompletableFuture.supplyAsync(() -> new Inspection(parts.timeline(), core).inside(
                channels, log.firstIndex(), log.durableStateIndex(), log.openCount()), front);
    }

    CompletableFuture<Void> stop() {
        end(Optional.empty());
        return ended;
    }

    /** Completes when the group has stopped and the last call of its state machine is over. Does not stop the group. */
    CompletableFuture<Void> released() {
        return ended.thenCompose(ignored -> parts.applyLoop().close());
    }

    private void begin() {
        parts.standing().add(parts.host().instruments().observer(parts.config().group()));
        votingGroup.votingRight().checkAnswers();
        sleep.start();
        ticker.start();
        node.start();
        lookForFirstElection(0);
    }

    private void ticked(long now) {
        long leader = parts.standing().leader();
        outbox.tick();
        applies.flush();
        lookForFirstElection(now);
        rounds.tick(now, leader);
        reads.tick(now);
        transfers.tick(now, leader);
        handOver.look();
        applyLag.look(now, node.status());
        log.tick(now, applyLag.lags());
        fullDisks.look();
        // This call notices a suspension of the machine before somebody can set the wall clock.
        long unusedNow = clock.nanos();
        membership.look();
        proposer.expire(now);
        versions.look();
        touch.run();
        sleep.tick(votingGroup.votingRight().votes(), isIdle());
    }

    /** Whether nothing in {@link #ticked} waits for a later tick. */
    private boolean isIdle() {
        return proposer.commands().count() == 0 && proposer.changes().count() == 0
                && reads.count() == 0 && transfers.isIdle() && handOver.isIdle()
                && !parts.standing().lags() && log.isIdle() && fullDisks.isIdle()
                && membership.isIdle()
                && versions.isIdle();
    }

    private void wake() {
        sleep.wake();
    }

    /** Any thread. */
    private void lazinessChanged(Introductions introductions) {
        parts.nodeLoop().execute(() -> {
            applies.flush();
            introductions.announceChange(parts.config().group());
        });
    }

    private long coreTerm() {
        return core.term();
    }

    private void refusedAtLimit() {
        applyLag.refused();
    }

    private void lookForFirstElection(long now) {
        if (votingGroup.votingRight().votes()) {
            if (sleep.isPossible()) {
                firstElection.skipNoTicks();
            }
            firstElection.look(now, sleep.likelyLeader(), parts.standing().confState());
        }
    }

    /** Handles the core's output, and the proposals that the core drops. */
    private final class Output implements ReadyHandler {
        @Override
        public void handle(Ready ready) {
            RunningNode.this.handle(ready);
        }

        @Override
        public void dropped(Message.Propose proposed, DropReason reason) {
            forwarded.dropped(proposed, reason);
        }
    }

    /**
     * Performs all effects of one {@link Ready}, in this order:
     * <ol>
     * <li><b>Send.</b> Messages leave at once: a leader sends entries while its own disk writes
     * them (Raft thesis 10.2.1). Vote requests wait for the disk: otherwise, a candidate that
     * crashes before its own vote is durable could be elected twice in one term.
     * <li><b>Save.</b> The WAL loop writes and forces the entries. Then {@link GroupLog} sends the
     * messages that had to wait for it, and reports to the core.
     * <li><b>Apply.</b> The apply loop gives the committed entries to the state machine. Then
     * {@link ApplyAnswers} completes the proposals, and reports to the core.
     * <li><b>Notify.</b> Observers learn the leader, and reads learn the index that they wait for.
     * </ol>
     */
    private void handle(Ready ready) {
        parts.timeline().ready(ready, core.term());
        if (!ready.hardState().isEmpty()) {
            parts.standing().term(ready.hardState().term());
        }
        List<Message> voteRequests = outbox.send(ready.messages());
        ready.storageAppend().ifPresent(append -> {
            log.submit(append.withResponses(voteRequests));
            parts.host().nodeLoop().dealtWith(append.entries().size());
        });
        ready.storageApply().ifPresent(apply -> {
            parts.storage().applying(apply.entries());
            applies.submit(apply);
        });
        ready.softState().ifPresent(this::observe);
        ready.droppedReads().forEach(this::dropped);
        ready.readStates().forEach(this::confirmed);
    }

    private void confirmed(ReadState read) {
        parts.timeline().readIndexKnown(read.context(), read.index());
        rounds.confirmed(read);
    }

    private void dropped(DroppedRead read) {
        if (read.reason() == DropReason.ANOTHER_LOG) {
            fail(new IllegalStateException("member " + Long.toHexString(parts.memberId())
                    + " has committed more of group " + parts.config().group()
                    + " than its leader: it has the log of another cluster, such as one that was"
                    + " restored from a backup on this member alone"));
        }
        rounds.dropped(read.context());
    }

    private void observe(SoftState state) {
        if (state.leader() != parts.standing().leader()) {
            transfers.leaderChanged(state.leader());
            votingGroup.rejoin().leaderChanged();
            if (state.leader() != 0) {
                rounds.leaderKnown();
                compareLogs();
            }
            parts.standing().leader(state.leader());
            handOver.look();
            fullDisks.look();
        }
        parts.standing().role(state.role());
    }

    /**
     * A short log may come from a backup that only this member has restored, and so contradict the
     * other members' logs. A read discovers this. It must happen early: later, the leader's log is
     * longer than the commit index of this member, and the leader counts its acknowledgements.
     */
    private void compareLogs() {
        long last = parts.storage().lastIndex();
        if (last > GroupParts.BOOTSTRAP.index() && parts.storage().firstIndex() > last) {
            CompletableFuture<?> unusedEnd = readIndex();
        }
    }

    /** This group's recovery; any thread. */
    VotingGroup votingGroup() {
        return votingGroup;
    }

    /*
     * Whether the peer was removed. The core's configuration is as recent as the applied entries;
     * Standing's follows a moment later.
     */
    private CompletableFuture<Boolean> wasRemoved(long peer) {
        return readIndex().thenCompose(read -> read instanceof ReadResult.Ready
                ? node.fullStatus().thenApply(status -> !GroupPeers
                        .ids(status.config().toConfState()).contains(peer))
                : CompletableFuture.completedFuture(false));
    }

    /** Receives the network's messages for this group; any thread. */
    Inbox inbox() {
        return inbox;
    }

    /** The current members with their addresses; any thread. */
    List<Member> roster() {
        return parts.peers().roster();
    }

    /** Records that {@code peer} has reported this member as removed; any thread. */
    void removedBy(long peer) {
        parts.nodeLoop().execute(() -> {
            parts.standing().removedBy(peer);
            membership.look();
        });
    }

    /**
     * If this member leads and another one can take over, transfers leadership. Called before a
     * stop.
     */
    CompletableFuture<Void> handOver() {
        if (parts.standing().leader() != parts.memberId()) { // A follower may sleep on.
            return CompletableFuture.completedFuture(null);
        }
        parts.nodeLoop().execute(handOver::begin);
        CompletableFuture<?> unusedEnd = ended.thenRun(handOver::end);
        return handOver.over();
    }

    /** Tells the observers of a slow force, without waking the group. Node loop. */
    void diskSlow(long forceNanos) {
        new GuardedLoop(Runnable::run, stopped::get, this::fail)
                .execute(() -> parts.standing().diskSlow(forceNanos));
    }

    /** Whether the group has stopped, or is stopping; any thread. */
    boolean isStopped() {
        return stopped.get();
    }

    /** Stops the group because of {@code failure}; any thread. */
    void fail(Throwable failure) {
        end(Optional.of(failure));
    }

    private void end(Optional<Throwable> failure) {
        if (!stopped.compareAndSet(false, true)) {
            return;
        }
        failure.ifPresent(cause -> LOGGER.log(levelOf(cause),
                "group stopped group=" + parts.config().group() + " member="
                        + Long.toHexString(parts.memberId()) + failedEntries()
                        + ", its data is intact",
                cause));
        /*
         * The guarded loop no longer runs tasks. The node first refuses the calls that still wait
         * in it; all other open calls then end as unknown.
         */
        parts.host().nodeLoop().execute(() -> {
            node.stop();
            parts.host().nodeLoop().execute(() -> answerAll(failure));
        });
    }

    /** A failed log stops all groups, and needs few lines. A failed entry always has its line: the operator needs its index. */
    private Level levelOf(Throwable failure) {
        return applier.failed().isEmpty()
                ? parts.standing().level(Level.ERROR,
                        "group stopped by " + failure.getClass().getName())
                : Level.ERROR;
    }

    /** For the log: the entry that the state machine could not apply, or the batch that has it. */
    private String failedEntries() {
        List<Command> batch = applier.failed();
        if (batch.isEmpty()) {
            return "";
        }
        return " index=" + batch.getFirst().index() + " term=" + batch.getFirst().term()
                + (appliesOneByOne || batch.size() == 1
                        ? ""
                        : " lastIndex=" + batch.getLast().index());
    }

    private void answerAll(Optional<Throwable> failure) {
        sleep.stop();
        proposer.stop();
        rounds.stop();
        reads.stop();
        transfers.stop();
        membership.stop();
        versions.stop();
        touch.run();
        parts.storage().release();
        parts.snapshots().stop();
        ended.complete(null);
        parts.standing().stopped(failure);
    }
}
