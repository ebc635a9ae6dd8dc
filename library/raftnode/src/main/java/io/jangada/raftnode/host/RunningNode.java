// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raft.BasicStatus;
import io.jangada.raft.ConfChangeRefusal;
import io.jangada.raft.DropReason;
import io.jangada.raft.RaftTracer;
import io.jangada.raft.Ready;
import io.jangada.raft.SoftState;
import io.jangada.raft.Status;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.Message;
import io.jangada.raft.node.Channels;
import io.jangada.raft.node.InputHandler;
import io.jangada.raft.node.NodeStoppedException;
import io.jangada.raft.tracker.TrackerConfig;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.apply.EntryApplier;
import io.jangada.raftnode.apply.LazyApplies;
import io.jangada.raftnode.checks.CommitWatch;
import io.jangada.raftnode.checks.Comparisons;
import io.jangada.raftnode.checks.Diagnosis;
import io.jangada.raftnode.checks.FailureLog;
import io.jangada.raftnode.checks.FirstStates;
import io.jangada.raftnode.checks.OwnChecksum;
import io.jangada.raftnode.checks.Watchdog;
import io.jangada.raftnode.creation.NewGroups;
import io.jangada.raftnode.filter.Drops;
import io.jangada.raftnode.filter.MessageGate;
import io.jangada.raftnode.filter.Situations;
import io.jangada.raftnode.leadership.Leadership;
import io.jangada.raftnode.log.GroupLog;
import io.jangada.raftnode.loops.ApplyLoop;
import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.membership.MembershipCalls;
import io.jangada.raftnode.peers.GroupPeers;
import io.jangada.raftnode.peers.PeerHealth;
import io.jangada.raftnode.proposals.OwnSession;
import io.jangada.raftnode.proposals.Proposals;
import io.jangada.raftnode.proposals.SessionProposals;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.reads.KeyWaits;
import io.jangada.raftnode.reads.Reads;
import io.jangada.raftnode.repair.Fence;
import io.jangada.raftnode.repair.FounderCheck;
import io.jangada.raftnode.repair.GroupRepair;
import io.jangada.raftnode.repair.ReportedGroup;
import io.jangada.raftnode.repair.VotingRight;
import io.jangada.raftnode.sessions.GuardedMachine;
import io.jangada.raftnode.sessions.SessionSearch;
import io.jangada.raftnode.sessions.SessionSetup;
import io.jangada.raftnode.snapshots.Compaction;
import io.jangada.raftnode.snapshots.OldData;
import io.jangada.raftnode.snapshots.Snapshots;
import io.jangada.raftnode.snapshots.StartCheck;
import io.jangada.raftnode.snapshots.WorkingState;
import io.jangada.raftnode.state.Agreement;
import io.jangada.raftnode.state.Core;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.state.GroupStatus;
import io.jangada.raftnode.state.Inbox;
import io.jangada.raftnode.state.Sleep;
import io.jangada.raftnode.storage.GroupStorage;
import io.jangada.raftnode.timers.Timekeeper;
import io.jangada.raftnode.trace.Timeline;
import io.jangada.raftnode.trace.internal.Inside;
import io.jangada.raftnode.trace.internal.LogListener;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A group that has started on this member: its core, its parts, and the {@link Inbox} that brings events to its {@link GroupEngine}.
 * Thread-safe; {@code RaftNode} describes the public methods.
 *
 * @param <R> the state machine's result for a command
 */
public final class RunningNode<R> {
    private static final Logger LOGGER = System.getLogger(RunningNode.class.getName());

    private final OpenHost host;
    private final Group group;
    private final Inbox inbox;
    private final GroupEngine engine;
    private final GroupParts parts;
    private final MessageGate gate;
    private final ApplyLoop applyLoop;
    private final EntryApplier<R> applier;
    private final ReportedGroup reported;
    private final Proposals<R> proposals;
    private final SessionProposals<R> sessions;
    private final OwnSession ownSession;
    /** Null unless the state machine has sessions. */
    private final @Nullable KeyWaits waits;
    private final Comparisons comparisons;
    private final GroupProblems problems;
    private final GroupRecovery recovery;
    /** Empty unless this member is one of several founders with a first state. */
    private final Optional<FirstStates> firstStates;
    /** Null unless the state is a {@code DirectoryState}. */
    private final @Nullable WorkingState<?> working;
    /** Whether the peers may send messages. Written by the thread that starts the group, read by the network's threads. */
    private volatile boolean isOpen;

    /**
     * Loads a group, which does nothing before {@link #start}. Blocks while it reads the disk.
     *
     * @param choice the generation that this start has chosen
     * @param isStateInSnapshot see {@link StartCheck.Host}
     */
    RunningNode(OpenHost host, GroupConfig config, StateMachine<R> machine, Agreement agreement,
            FounderCheck.Choice choice, boolean isStateInSnapshot) throws IOException {
        this.host = host;
        HostSettings settings = host.settings();
        HostLoops loops = host.loops();
        HostDisk disk = host.disk();
        HostPeers others = host.peers();
        HostRepair losses = host.repair();
        long id = config.group();
        long memberId = settings.memberId();
        SessionSetup setup = SessionSearch.in(machine).orElse(null);
        // An observer or a state machine may start a group, so this may be a shared thread.
        StateMachine<R> guarded = GuardedMachine.of(machine, setup);
        var peers = new GroupPeers(id, others.known(), others.storedMembers(), loops.fileWork());
        var loaded = LoadedGroup.load(host, config, guarded, agreement, isStateInSnapshot,
                () -> compaction().snapshot());
        GroupStorage storage = loaded.log().storage();
        AppliedState applied = loaded.log().applied();
        working = loaded.working();

        // The core, the shared state, and the way in.
        var output = new CoreOutput();
        var timeline = settings.tracing() ? new Timeline(memberId, loops.clock()) : Timeline.OFF;
        var core = new Core(loaded.newCore(config, settings, timeline.tracer(output)), output,
                loops.suspendableClock(), output);
        var health = new PeerHealth(id, others.known(), others.heartbeats(),
                peer -> losses.ledger().log(peer, reported())
                        .isIntact(group().status().membership())
                        && !reported().otherHistories().includes(peer));
        group = new Group(config, memberId, core, core.term(), applied, health, loaded.history(),
                SessionSearch.standIn(machine), loops.clock(), loops.bursts(), this::parts);
        inbox = new Inbox(group, loops.node(), loops.ticks(), this::engine, this::parts);
        applyLoop = loops.apply().newLoop(group::isStopped, inbox::fail, working != null);
        var sleep = new Sleep(group, others.heartbeats(), () -> losses.memberFile().isQueued(id));

        // The parts of the Raft thesis.
        proposals = new Proposals<>(group, inbox, applyLoop, agreement,
                others.versions(), setup, others.network(), loops.instruments(),
                settings.random());
        applier = new EntryApplier<>(group, inbox, guarded, applyLoop, applied.index(), agreement,
                disk.writer(), proposals, timeline);
        reported = losses.lossDetection().newGroup(group, inbox, proposals, storage,
                new VotingRight.Start(config, memberId, loaded.end(), loaded.log().lastChange(),
                        settings.random().nextLong(), loaded.log().isMismatched(),
                        loaded.log().mayHaveLed(memberId)),
                loaded.bindings());
        GroupRepair repair = reported.repair();
        var reads = new Reads(group, inbox, applyLoop, storage, applier, loops.suspendableClock(),
                settings.random().nextLong(), repair.votingRight()::hasLoss);
        var log = new GroupLog(group, inbox, storage, disk.writer(), applier, timeline);
        var snapshots = new Snapshots(group, inbox, disk.snapshots(), loaded.sets(), working,
                loaded.check().restoreMarks(),
                guarded.isPersistent(), applier, log.retention(), peers, agreement,
                loaded.bindings(), repair);
        comparisons = new Comparisons(group, inbox, others.questions(),
                new OwnChecksum(working == null || guarded.isComparable(), setup, applier),
                settings.version(), guarded.isComparable());
        var compaction = new Compaction(group, inbox, log, snapshots, applier,
                disk.snapshots().slots(), () -> setup == null ? 0 : setup.configuredToIndex(),
                comparisons::snapshotTaken);
        var leadership = new Leadership(group, inbox, sleep);
        var membership = new MembershipCalls(group, inbox, proposals, leadership.handOver(),
                others.known(), others.questions(), reads, compaction);
        sessions = new SessionProposals<>(group, proposals, setup, others.clocks(),
                loops.bursts());
        ownSession = new OwnSession(group, inbox, sessions);
        waits = setup == null ? null : new KeyWaits(group, inbox, reads, setup.signals());
        Timekeeper timekeeper = setup == null
                ? null
                : new Timekeeper(group, inbox, setup, proposals, applier, loops.runningClock(),
                        others.heartbeats());

        // Lost data, and checks of the program.
        var oldData = new OldData(disk.snapshots().directory(), disk.writer().stored(id),
                settings.identity(), settings.wal(), working, group::isStopped);
        boolean hasOwnStorage = guarded.isPersistent() && working == null;
        boolean hasUnusedState = loaded.check().hasUnusedState();
        firstStates = loaded.firstChecksum().stream()
                .mapToObj(checksum -> new FirstStates(group, others.questions(), checksum))
                .findAny();
        var replacement = new DataReplacement(repair, log, snapshots, compaction, peers, applier,
                applyLoop, new DataReplacement.Files(oldData,
                        () -> hasOwnStorage && (applier.index() > 0 || hasUnusedState),
                        firstStates, losses.volumes(), losses.memberFile(), loops.fileTasks()));
        var diagnosis = new Diagnosis(reported, others.known(), losses.volumes());
        var founderCheck = new FounderCheck(group, inbox, repair.fence(), repair.votingRight(),
                losses.ledger(), choice);
        var failureLog = new FailureLog(group, machine, applier);
        var commitWatch = new CommitWatch(group, losses.ledger(), () -> problems().mayStayBehind());
        problems = new GroupProblems(group, settings.version(), this::status, failureLog, diagnosis,
                commitWatch,
                founderCheck, disk.writer(), reported.otherHistories(), snapshots, replacement,
                firstStates);
        recovery = new GroupRecovery(this, machine, applyLoop, applier, loaded.leftOut());

        // The ways from and to the peers, and the engine.
        gate = new MessageGate(reported,
                new Situations(reported, core.node()::status, losses.lossDetection(),
                        losses.ledger(), disk.writer()),
                new Drops(reported, proposals.forwarded(), others.known(), losses.lossDetection(),
                        losses.recoveries(), loops.instruments()),
                timeline, sleep, peers, leadership.handOver(), applier, snapshots);
        var outbox = new Outbox(group, inbox, others.network(), snapshots, repair.fence(), timeline,
                message -> losses.lossDetection().withholds(reported, message));
        var applies = new LazyApplies(group.laziness(), memberId, applier);
        var news = new HostNews(group, inbox, sleep, proposals.lost(), repair, replacement,
                diagnosis, snapshots, timeline);
        List<GroupPart> all = Stream
                .<GroupPart>of(news, sleep, outbox, applies, sessions, ownSession, proposals, reads,
                        repair, replacement, membership, log,
                        new IdleMemory(inbox, log, compaction, applier, proposals), compaction,
                        snapshots, comparisons, diagnosis, commitWatch, leadership,
                        founderCheck, firstStates.orElse(null), waits, timekeeper)
                .filter(Objects::nonNull).toList();
        parts = new GroupParts(group, all, log, sleep, repair, leadership, membership,
                losses.introductions(), others.balancer(), failureLog, new GuardedFuture<>());
        engine = new GroupEngine(group, proposals, reads, membership, outbox, log, applies,
                new ConfChanges(group, inbox, applier, peers, repair, others.formerGroups()),
                snapshots, compaction, timekeeper, news, timeline, new LogListeners(),
                loops.node());

        storage.flow().wakeWith(() -> inbox.handle(new GroupEvent.TurnBegan()));
        snapshots.dropBefore(storage.firstIndex());
        peers.start(applied.confState(), group.members(), storage.durable().index());
        LOGGER.log(group.level(Level.INFO, "group started"),
                "group started group={0,number,#} member={1} applied={2} last={3}", id,
                Long.toHexString(memberId), applied.last(), loaded.end().index());
    }

    /** Lets the group run. The host's registry must have it. */
    void start() {
        lineageChanged();
        host.writer().serve(engine.log());
        host.repair().introductions().groupStarted(reported);
        inbox.post(() -> {
            group.observers().add(host.loops().instruments().observer(group.id()));
            reported.votingRight().advance();
            host.groupBegins();
            inbox.start();
            parts.start();
        });
        isOpen = true;
    }

    /** Gives the {@link Fence} the host's record of this group. */
    void lineageChanged() {
        reported.fence().follow(host.repair().generations().of(group.id()));
        reported.repair().maybeFence();
    }

    /** Tells the group that the host of {@code peer} reports another row. Node loop. */
    void rowChanged(long peer) {
        if (!parts.sleep().isFellowFollower(peer)) {
            inbox.handle(new GroupEvent.RowChanged(peer));
        }
    }

    public void stateFull(boolean isFull) {
        inbox.post(() -> group.stateFull(isFull));
    }

    public void leaderPriorities(Map<Long, Integer> byMember) {
        inbox.postQuietly(() -> group.prioritiesSet(byMember));
    }

    /** See {@code Laziness.lazy}. */
    public void lazy(boolean isNow) {
        if (group.laziness().lazy(isNow)) {
            inbox.post(() -> {
                engine.applies().flush();
                group.announce();
            });
        }
    }

    public void addObserver(RaftObserver observer) {
        inbox.post(new GroupEvent.Inspect(() -> group.observers().add(observer)));
    }

    public void addLogListener(LogListener listener) {
        inbox.post(() -> engine.logListeners().add(listener,
                group.core().basicStatus().last().index()));
    }

    public CompletableFuture<Status> coreStatus() {
        CompletableFuture<Status> result = new GuardedFuture<>();
        inbox.post(new GroupEvent.Call(() -> {
            var _ = group.node().fullStatus().handle((status, stopped) -> stopped == null
                    ? result.complete(status)
                    : result.completeExceptionally(stopped));
        }, () -> result.completeExceptionally(new NodeStoppedException())));
        return result;
    }

    /** The checksum for which a peer has {@code asked}; no bytes if this member has none. */
    CompletableFuture<Bytes> checksum(PeerMessage.ChecksumWanted asked) {
        return asked.index() == FirstStates.INDEX
                ? CompletableFuture
                        .completedFuture(firstStates.map(FirstStates::answer).orElse(Bytes.EMPTY))
                : comparisons.answer(asked.index(), asked.programVersion());
    }

    public GroupProblems problems() {
        return problems;
    }

    public RaftStatus status() {
        BasicStatus basic = group.node().status();
        GroupStatus own = group.status(); // A core that has stopped keeps its last role.
        SoftState soft = basic.softState();
        return new RaftStatus(group.memberId(), own.isStopped() ? own.leader() : soft.leader(),
                basic.hardState().term(), own.isStopped() ? own.role() : soft.role(),
                basic.hardState().commit(), applier.index(), basic.last(), own.firstIndex(),
                own.confState(), proposals.count(), reads().count(),
                own.votes() && !reported.votingRight().isUnderRepair(own.membership()),
                group.isStopped());
    }

    /** The group's internal state, even if it has stopped. */
    public CompletableFuture<Inside> inside() {
        Channels channels = group.node().channels(); // The node loop would see them empty.
        CompletableFuture<Inside> result = new GuardedFuture<>();
        inbox.post(new GroupEvent.Inspect(() -> { // A fault in here fails the call, and not the group.
            var _ = result.completeAsync(() -> group.core().inspection(timeline()).inside(channels,
                    group.status().firstIndex(), engine.log().durableStateIndex(),
                    engine.log().openCount()), Runnable::run);
        }));
        return result;
    }

    public CompletableFuture<Void> stop() {
        inbox.stop(null);
        return ended();
    }

    /** Completes when the group has stopped. */
    CompletableFuture<Void> ended() {
        return parts.ended();
    }

    /** Completes when the group has stopped and the last call of its state machine is over. Does not stop the group. */
    CompletableFuture<Void> released() {
        return ended().thenCompose(_ -> applyLoop.close());
    }

    public Inbox inbox() {
        return inbox;
    }

    public MessageGate gate() {
        return gate;
    }

    public OpenHost host() {
        return host;
    }

    public Group group() {
        return group;
    }

    public GroupPeers peers() {
        return gate.peers();
    }

    public Timeline timeline() {
        return engine.timeline();
    }

    public Proposals<R> proposals() {
        return proposals;
    }

    /** Throws unless the state machine has sessions. */
    public KeyWaits waits() {
        if (waits == null) {
            throw SessionSearch.hidden();
        }
        return waits;
    }

    public SessionProposals<R> sessions() {
        return sessions;
    }

    public OwnSession ownSession() {
        return ownSession;
    }

    public Reads reads() {
        return engine.reads();
    }

    public Snapshots snapshots() {
        return engine.snapshots();
    }

    public Compaction compaction() {
        return engine.compaction();
    }

    public Leadership leadership() {
        return parts.leadership();
    }

    public Comparisons comparisons() {
        return comparisons;
    }

    public Optional<WorkingState<?>> directoryState() {
        return Optional.ofNullable(working);
    }

    public MembershipCalls membership() {
        return engine.membership();
    }

    public GroupRecovery recovery() {
        return recovery;
    }

    public ReportedGroup reported() {
        return reported;
    }

    NewGroups.Founder founder() {
        return new NewGroups.Founder(group, status(), isOpen, reported.fence(),
                reported.votingRight());
    }

    boolean isOpen() {
        return isOpen;
    }

    Watchdog.Watched watched() {
        return new Watchdog.Watched(group, inbox, applyLoop, leadership().handOver());
    }

    boolean isApplyingOnThisThread() {
        return applier.isApplyingOnThisThread();
    }

    private GroupEngine engine() {
        return engine;
    }

    private GroupParts parts() {
        return parts;
    }

    /** Connects the core with the parts that are made after it. */
    private final class CoreOutput implements Executor, InputHandler, RaftTracer {
        @Override
        public void execute(Runnable run) {
            inbox.queueCoreRun(run);
        }

        @Override
        public void handle(Ready ready) {
            engine.handle(ready);
        }

        @Override
        public void received(Message message) {
            if (engine.timekeeper() != null) {
                engine.timekeeper().received(message);
            }
        }

        @Override
        public void beforeProposals() {
            if (engine.timekeeper() != null) {
                engine.timekeeper().beforeProposals();
            }
        }

        @Override
        public void dropped(Message.Propose proposed, DropReason reason) {
            proposals.forwarded().dropped(proposed, reason);
        }

        /* The core reports such a refusal only to its tracer. */
        @Override
        public void confChangeRefused(ConfChange change, TrackerConfig inForce,
                ConfChangeRefusal refusal) {
            proposals.forwarded().changeRefused(change, refusal);
        }

        @Override
        public void uncommittedLimitReached() {
            group.overloaded();
        }
    }
}
