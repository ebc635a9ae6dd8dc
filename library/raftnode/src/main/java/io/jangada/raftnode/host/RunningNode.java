// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.BasicStatus;
import io.jangada.raft.ConfChangeRefusal;
import io.jangada.raft.DropReason;
import io.jangada.raft.LocalEvent;
import io.jangada.raft.RaftTracer;
import io.jangada.raft.RawNode;
import io.jangada.raft.ReadState;
import io.jangada.raft.Ready;
import io.jangada.raft.SoftState;
import io.jangada.raft.Status;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raft.model.Message;
import io.jangada.raft.node.Channels;
import io.jangada.raft.node.Node;
import io.jangada.raft.node.NodeLimits;
import io.jangada.raft.node.ReadyHandler;
import io.jangada.raft.tracker.TrackerConfig;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupDetails;
import io.jangada.raftnode.GroupExport;
import io.jangada.raftnode.GroupProblem;
import io.jangada.raftnode.MembershipResult;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.ReadResult;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.SupersededException;
import io.jangada.raftnode.agreement.Agreement;
import io.jangada.raftnode.apply.ApplyAnswers;
import io.jangada.raftnode.apply.ChangeEndings;
import io.jangada.raftnode.apply.EntryApplier;
import io.jangada.raftnode.apply.LazyApplies;
import io.jangada.raftnode.apply.Proposer;
import io.jangada.raftnode.checks.Comparisons;
import io.jangada.raftnode.checks.Diagnosis;
import io.jangada.raftnode.checks.OwnChecksum;
import io.jangada.raftnode.gossip.GossipGroup;
import io.jangada.raftnode.gossip.SkippedEntries;
import io.jangada.raftnode.group.Fence;
import io.jangada.raftnode.group.Group;
import io.jangada.raftnode.group.GroupEffect;
import io.jangada.raftnode.group.GroupEvent;
import io.jangada.raftnode.group.GroupLoop;
import io.jangada.raftnode.group.GroupPart;
import io.jangada.raftnode.group.GroupStatus;
import io.jangada.raftnode.group.Laziness;
import io.jangada.raftnode.group.Observers;
import io.jangada.raftnode.group.Sleep;
import io.jangada.raftnode.leadership.Leadership;
import io.jangada.raftnode.leadership.NextLeader;
import io.jangada.raftnode.log.CatchUps;
import io.jangada.raftnode.log.GroupLog;
import io.jangada.raftnode.log.GroupRecovery;
import io.jangada.raftnode.log.ReplayGuard;
import io.jangada.raftnode.loops.ApplyLoop;
import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.loops.GuardedMachine;
import io.jangada.raftnode.loops.Loggers;
import io.jangada.raftnode.membership.KnownVersions;
import io.jangada.raftnode.membership.MembershipCalls;
import io.jangada.raftnode.messages.Inbox;
import io.jangada.raftnode.messages.Outbox;
import io.jangada.raftnode.peers.FormerGroups;
import io.jangada.raftnode.peers.GroupPeers;
import io.jangada.raftnode.peers.PeerHealth;
import io.jangada.raftnode.protocol.internal.AppliedMembership;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.reads.LocalReads;
import io.jangada.raftnode.recovery.Acknowledgements;
import io.jangada.raftnode.recovery.Rejoin;
import io.jangada.raftnode.recovery.VotingGroup;
import io.jangada.raftnode.recovery.VotingRight;
import io.jangada.raftnode.sessions.CommandGate;
import io.jangada.raftnode.sessions.SessionClock;
import io.jangada.raftnode.sessions.SessionSetup;
import io.jangada.raftnode.sessions.UnmarkedMachine;
import io.jangada.raftnode.snapshots.Snapshots;
import io.jangada.raftnode.status.internal.MemberDetails;
import io.jangada.raftnode.storage.GroupStorage;
import io.jangada.raftnode.trace.Inspection;
import io.jangada.raftnode.trace.Timeline;
import io.jangada.raftnode.trace.internal.Inside;
import io.jangada.raftnode.trace.internal.LogListener;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A group that has started on this member. It connects the parts, and performs the effects of the two state machines among them:
 * {@link #handle} those of the core, and {@link #perform} those of the {@link Group}.
 *
 * <p>The public methods are thread-safe; {@code RaftNode} describes them. Private ones run on the node loop.
 *
 * @param <R> the state machine's result for a command
 */
public final class RunningNode<R> {
    private static final Logger LOGGER = Loggers.named("RaftNode");

    private final OpenHost host;
    private final StateMachine<R> machine;
    private final GroupLoop loop;
    private final ApplyLoop applyLoop;
    private final Group group;
    private final Observers observers;
    private final Timeline timeline;
    private final GroupPeers peers;
    private final Snapshots snapshots;
    private final GroupStorage storage;
    /** For the node loop; other threads use {@link #node}. */
    private final RawNode core;
    private final Node node;
    private final Proposer<R> proposer;
    private final VotingGroup voting;
    private final GossipGroup gossip;
    private final EntryApplier<R> applier;
    private final LazyApplies applies;
    private final Outbox outbox;
    private final Inbox inbox;
    private final GroupLog log;
    private final LogListeners logListeners = new LogListeners();
    private final LocalReads reads;
    private final Sleep sleep;
    private final Leadership leadership;
    private final MembershipCalls membership;
    private final KnownVersions versions;
    private final CommandGate<R> commands;
    private final PeerHealth health;
    private final Comparisons comparisons;
    private final Diagnosis diagnosis;
    private final boolean isComparable;
    private final List<GroupPart> parts;
    private final CompletableFuture<Void> ended = new GuardedFuture<>();
    /** Whether the peers may send messages. Written by the thread that starts the group, read by the network's threads. */
    private volatile boolean isOpen;
    /** Written by the thread that stops the group, read by any thread. */
    private volatile String failedEntries = "";

    /**
     * Recovers a group, which does nothing before {@link #start}. Blocks while it reads the disk.
     *
     * @param mayGoBack whether this member may join an earlier generation: see {@link Fence}
     */
    RunningNode(OpenHost host, GroupConfig config, StateMachine<R> machine, Agreement agreement,
            GroupRecovery.LogWriter marks, boolean mayGoBack) throws IOException {
        this.host = host;
        this.machine = machine;
        long id = config.group();
        long memberId = host.settings.memberId();
        RandomGenerator random = host.settings.random();
        SessionSetup sessions = host.settings.sessions(machine);
        // An observer or a state machine may start a group, so this may be a shared thread.
        StateMachine<R> guarded = new GuardedMachine<>(UnmarkedMachine.of(machine, sessions));
        Driver driver = new Driver();
        loop = new GroupLoop(host.nodeLoop, host.clock, host.ticks, config.tick(), driver);
        timeline = new Timeline(host.settings.tracing(), memberId, host.clock);

        // What the disk has.
        peers = new GroupPeers(id, host.peers, host.storedMembers, host.fileWork);
        snapshots = new Snapshots(config, loop, guarded, peers, host.snapshots, host.snapshotSlots,
                host.network(), host.nodeLoop, host.settings.loops().background(), host.bursts,
                random, agreement);
        storage = new GroupStorage(snapshots, host.slabs, config.limits().logBytesMax(),
                host.logMemory, host.scheduler.newFlow());
        var recovered = new GroupRecovery(config, guarded, host.snapshots.store(), marks,
                memberId, host.writer, host.memberFile, host.bursts)
                .recover(storage, snapshots);
        AppliedState applied = recovered.applied();
        EntryId end = new EntryId(storage.durable().term(), storage.lastIndex());
        if (mayGoBack && end.index() == 0) {
            storage.setHardState(HardState.EMPTY); // The disk keeps its term until a peer has told another one.
        }

        // The two state machines.
        Acknowledgements acknowledgements = new Acknowledgements();
        health = new PeerHealth(id, host.peers, host.heartbeats,
                peer -> acknowledgements.isIntact(peer, host.ledger.lastReport(peer, id)));
        group = new Group(config, memberId, storage.durable().term(),
                AppliedMembership.of(applied.index(), applied.confState()), health, host.bursts);
        observers = new Observers(group);
        core = new RawNode(
                CoreConfig.of(group, recovered, random.nextLong(), timeline.tracer(driver)));
        core.step(new LocalEvent.Abstain(true));
        node = new Node(core, loop.outlivingStop(), NodeLimits.DEFAULT, host.suspendableClock,
                driver);

        // Proposals, and who may vote on them.
        proposer = new Proposer<>(group, loop, node, core, host.network(), host.instruments,
                random);
        var start = new VotingRight.Start(config, memberId, end, recovered.lastChange(),
                random.nextLong());
        voting = host.recovery.newGroup(group, loop, node, storage, start, acknowledgements,
                new Rejoin(group, loop, health, node, proposer::propose));
        gossip = new GossipGroup(voting, new Laziness(this::lazinessChanged), this::wasRemoved,
                new SkippedEntries(config.skippedEntries(), host.settings.standIn(machine),
                        applied.index()));
        versions = new KnownVersions(loop,
                () -> Math.max(agreement.version(), host.introductions.versions().lowest(group)));
        commands = new CommandGate<>(group, proposer, versions, agreement,
                new SessionClock(id, memberId,
                        limit -> host.introductions.clocks().isOwnAhead(group, limit),
                        sessions == null ? Duration.ZERO : sessions.limits().idleMax(),
                        host.bursts),
                sessions);

        // Applying, sending, saving and reading.
        applyLoop = host.applyPool.newLoop(loop::isStopped, loop::fail);
        applier = new EntryApplier<>(guarded, applyLoop, config.limits(), applied.index(),
                gossip.skipped(), agreement,
                new ApplyAnswers<>(group, loop, applyLoop, observers, storage,
                        snapshots, host.writer, voting, node, proposer),
                timeline);
        applies = new LazyApplies(gossip.laziness(), memberId, applier);
        sleep = new Sleep(group, loop, health, host.heartbeats, core, node);
        outbox = new Outbox(group, loop, gossip.laziness(), host.network(), voting.fence(),
                snapshots, timeline, health::isLazy,
                message -> host.recovery.withholds(voting, message));
        inbox = new Inbox(group, loop, peers, snapshots, host.writer, timeline, node, voting,
                proposer, applier, sleep, NextLeader.electionOrder(id, health));
        log = new GroupLog(group, loop, observers, storage, snapshots, host.writer, timeline,
                new CatchUps(config, host.clock, health::isReachable), node, applier,
                outbox::respond);
        reads = new LocalReads(group, loop, applyLoop, node, storage, applier,
                host.suspendableClock, random.nextLong());

        // Leaders and members.
        leadership = new Leadership(group, loop, node, core, health, sleep);
        membership = new MembershipCalls(group, loop, node, health, proposer,
                leadership.handOver());

        // Checks of the program.
        isComparable = guarded.isComparable();
        comparisons = new Comparisons(group, loop, core, host.questions, observers,
                new OwnChecksum(guarded, sessions, applier, applyLoop), host.settings.version());
        diagnosis = new Diagnosis(voting, core, health, host.peers, comparisons);
        var replays = new ReplayGuard(group, loop, log, gossip.skipped(),
                () -> sessions == null ? 0 : sessions.configuredToIndex());

        List<GroupPart> all = new ArrayList<>(
                List.of(sleep, outbox, applies, commands, proposer, reads, voting.rejoin(),
                        membership, versions, log, replays, comparisons, diagnosis));
        leadership.parts().forEach(all::add);
        parts = List.copyOf(all);
        peers.start(applied.confState(), group.members(), storage.durable().index());
        snapshots.countFrom(applied.index());
        snapshots.attach(log);
        LOGGER.log(group.level(Level.INFO, "group started"),
                "group started group={0,number,#} member={1} applied={2} last={3}", id,
                Long.toHexString(memberId), applied.last(), end.index());
    }

    /** Lets the group run. The host's registry must have it. */
    void start() {
        lineageChanged();
        host.writer.serve(log);
        host.introductions.groupStarted(gossip);
        loop.execute(this::begin);
        isOpen = true;
    }

    /** Gives the {@link Fence} the host's record of this group. Any thread. */
    void lineageChanged() {
        voting.fence().follow(host.generations.of(group.id()));
        maybeFence();
    }

    private void maybeFence() {
        voting.fence().verdict(node.status().last()).ifPresent(loop::fail);
    }

    /** Whether the {@link Fence} has stopped the group. Any thread. */
    boolean isFenced() {
        return group.status().failure().filter(SupersededException.class::isInstance).isPresent();
    }

    private void begin() {
        observers.add(host.instruments.observer(group.id()));
        if (isComparable) {
            observers.add(comparisons.afterSnapshots());
        }
        voting.votingRight().checkAnswers();
        host.groupBegins();
        loop.start();
        node.start();
        parts.forEach(GroupPart::start);
    }

    /** Takes the output of the core and of the group's loop. */
    private final class Driver implements ReadyHandler, RaftTracer, GroupLoop.Driver {
        @Override
        public void handle(Ready ready) {
            RunningNode.this.handle(ready);
        }

        @Override
        public void handle(GroupEvent event) {
            group.step(event).forEach(RunningNode.this::perform);
        }

        @Override
        public void tick(long nowTick) {
            RunningNode.this.tick(nowTick);
        }

        @Override
        public void dropped(Message.Propose proposed, DropReason reason) {
            proposer.forwarded().dropped(proposed, reason);
        }

        @Override
        public void confChangeRefused(ConfChange change, TrackerConfig inForce,
                ConfChangeRefusal refusal) {
            new ChangeEndings.Refusals(group, host.network(), proposer.changes()).refused(change,
                    refusal);
        }

        @Override
        public void uncommittedLimitReached() {
            handle(new GroupEvent.Overloaded());
        }

        /* The node first refuses the calls that still wait in it. All other open calls then end as unknown. */
        @Override
        public void stopping(@Nullable Throwable failure) {
            if (failure != null) {
                FailureLog line = new FailureLog(group, machine, applier.failed().orElse(null));
                failedEntries = line.entries();
                line.log(failure);
            }
            loop.executeAlways(() -> {
                node.stop();
                loop.executeAlways(() -> end(failure));
            });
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
        timeline.ready(ready, core.term());
        logListeners.handle(ready);
        if (core.term() != group.status().term()) {
            loop.handle(new GroupEvent.TermChanged(core.term()));
        }
        List<Message> voteRequests = outbox.send(ready.messages());
        ready.storageAppend().ifPresent(append -> {
            log.submit(append.withResponses(voteRequests));
            host.nodeLoop.dealtWith(append.entries().size());
        });
        ready.storageApply().ifPresent(apply -> {
            storage.applying(apply.entries());
            applies.submit(apply);
            membership.advance(); // A change of members may wait for these entries.
        });
        ready.softState().map(GroupEvent.RoleChanged::new).ifPresent(loop::handle);
        ready.droppedReads().forEach(reads::dropped);
        ready.readStates().forEach(this::confirmed);
    }

    private void perform(GroupEffect effect) {
        switch (effect) {
            case GroupEffect.StepCore(LocalEvent event) -> node.step(event);
            case GroupEffect.FollowLeader(long leader) ->
                parts.forEach(part -> part.leaderChanged(leader));
            case GroupEffect.GiveUpLeadership(boolean lags) -> leadership.handOver().giveUp(lags);
            case GroupEffect.Rebalance ignored -> host.balancer.changed(leadership.next());
            case GroupEffect.UpdatePeers update -> updatePeers(update.change(), update.movesAway());
            case GroupEffect.Introduce ignored -> host.introductions.announceChange(group.id());
            case GroupEffect.SendReport ignored -> host.introductions.changed(group.id());
            case GroupEffect.Notify(Consumer<RaftObserver> news) -> {
                membership.advance(); // A call that removes this member ends before an observer stops the group.
                observers.tell(news);
            }
        }
    }

    private void tick(long now) {
        // This call notices a suspension of the machine before somebody can set the wall clock.
        long unusedNow = host.suspendableClock.nanos();
        loop.handle(new GroupEvent.Tick(now, node.status(), log.isOverLimit()));
        parts.forEach(part -> part.tick(now));
        host.introductions.touch(group.id());
        sleep.sleepOrTick(host.memberFile.isQueued(group.id()),
                group.isIdle() && parts.stream().allMatch(GroupPart::isIdle));
        maybeFence(); // The first entries may have been under way when the lineage changed.
    }

    private void end(@Nullable Throwable failure) {
        parts.forEach(GroupPart::stop);
        long servedTerm = group.status().servedTerm();
        loop.handle(new GroupEvent.Stopped(failure));
        observers.tellStopped(servedTerm, () -> ended.complete(null));
    }

    private void updatePeers(GroupEvent.MembershipChanged change, boolean movesAway) {
        Set<Long> removed = peers.changed(change.confState(), change.told(),
                !change.isSnapshot() && peers.isNews(change.index()));
        if (!removed.isEmpty()) { // They get an election timeout to learn of their removal.
            loop.schedule(() -> peers.release(removed),
                    group.config().tick().toNanos() * group.config().electionTimeoutTicks());
        }
        if (movesAway) {
            host.formerGroups.add(new FormerGroups.LastMembers(group.id(),
                    new EntryId(core.term(), change.index()), peers.present()));
        }
    }

    private void confirmed(ReadState read) {
        timeline.readIndexKnown(read.context(), read.index());
        reads.indexKnown(read);
    }

    /* The application's thread. */
    private void lazinessChanged() {
        loop.execute(() -> {
            applies.flush();
            host.introductions.announceChange(group.id());
        });
    }

    private CompletableFuture<Boolean> wasRemoved(long peer) {
        return reads.read(Consistency.LINEARIZABLE)
                .thenApply(read -> read instanceof ReadResult.Ready
                        && group.status().membership().lacks(peer));
    }

    public CompletableFuture<MembershipResult> changeMembership(ConfChange change) {
        return proposer.propose(change);
    }

    public CompletableFuture<GroupExport> export(Path file) {
        ExportFile target = new ExportFile(host.settings.disk(), requireNonNull(file, "file"));
        if (loop.isStopped()) {
            return ended.thenCompose(ignored -> group.status().failure().isPresent()
                    ? host.failedGroups.export(this, target)
                    : export(target));
        }
        return export(target);
    }

    private CompletableFuture<GroupExport> export(ExportFile target) {
        return new Exporter(host.settings.clusterId(), group, loop, applyLoop, storage, this,
                new GuardedMachine<>(machine))
                .export(target, ended);
    }

    public CompletableFuture<RecoveryPlanner.Plan> planRecovery() {
        return new RecoveryPlanner(this, health).plan(ended);
    }

    public void addLogListener(LogListener listener) {
        loop.execute(() -> logListeners.add(listener, core.basicStatus().last().index()));
    }

    public GroupDetails details() {
        RaftStatus status = status();
        List<GroupProblem> problems = new ArrayList<>(diagnosis.problems(status, failedEntries));
        host.writer.unreadable(group.id()).ifPresent(
                why -> problems.add(new MemberDetails.Problem(GroupProblem.LOG_UNREADABLE, why)));
        return new MemberDetails(group.id(), Generations.of(status.last().term()),
                host.settings.version(), status, diagnosis.followers(), problems);
    }

    public RaftStatus status() {
        BasicStatus basic = node.status();
        GroupStatus own = group.status();
        // A core that has stopped keeps its last role.
        SoftState soft = basic.softState();
        return new RaftStatus(group.memberId(),
                own.isStopped() ? own.leader() : soft.leader(),
                basic.hardState().term(), own.isStopped() ? own.role() : soft.role(),
                basic.hardState().commit(),
                applier.index(), basic.last(), log.firstIndex(), own.confState(),
                proposer.commands().count(), reads.count(), own.votes(), loop.isStopped());
    }

    public CompletableFuture<Status> coreStatus() {
        return GuardedFuture.of(node.fullStatus());
    }

    /** The group's internal state, even if it has stopped. */
    public CompletableFuture<Inside> inside() {
        Channels channels = node.channels();
        return CompletableFuture.supplyAsync(() -> new Inspection(timeline, core).inside(channels,
                log.firstIndex(), log.durableStateIndex(), log.openCount()), loop.outlivingStop());
    }

    public void addObserver(RaftObserver observer) {
        loop.outlivingStop().execute(() -> observers.add(observer));
    }

    public CompletableFuture<Void> stop() {
        loop.stop();
        return ended;
    }

    /** Completes when the group has stopped and the last call of its state machine is over. Does not stop the group. */
    CompletableFuture<Void> released() {
        return ended.thenCompose(ignored -> applyLoop.close());
    }

    public OpenHost host() {
        return host;
    }

    public Group group() {
        return group;
    }

    public GroupLoop loop() {
        return loop;
    }

    public GroupPeers peers() {
        return peers;
    }

    public Snapshots snapshots() {
        return snapshots;
    }

    public Timeline timeline() {
        return timeline;
    }

    public LocalReads reads() {
        return reads;
    }

    public Leadership leadership() {
        return leadership;
    }

    public MembershipCalls membership() {
        return membership;
    }

    public KnownVersions versions() {
        return versions;
    }

    public CommandGate<R> commands() {
        return commands;
    }

    public Comparisons comparisons() {
        return comparisons;
    }

    StateMachine<R> machine() {
        return machine;
    }

    public VotingGroup voting() {
        return voting;
    }

    public GossipGroup gossip() {
        return gossip;
    }

    public Inbox inbox() {
        return inbox;
    }

    Observers observers() {
        return observers;
    }

    ApplyLoop applyLoop() {
        return applyLoop;
    }

    Sleep sleep() {
        return sleep;
    }

    boolean isApplyingOnThisThread() {
        return applier.isApplyingOnThisThread();
    }

    boolean isOpen() {
        return isOpen;
    }
}
