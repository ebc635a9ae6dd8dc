// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.BasicStatus;
import io.jangada.raft.ConfChangeRefusal;
import io.jangada.raft.DropReason;
import io.jangada.raft.RaftTracer;
import io.jangada.raft.RawNode;
import io.jangada.raft.Ready;
import io.jangada.raft.SoftState;
import io.jangada.raft.Status;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raft.model.Message;
import io.jangada.raft.node.Channels;
import io.jangada.raft.node.NodeStoppedException;
import io.jangada.raft.node.ReadyHandler;
import io.jangada.raft.tracker.TrackerConfig;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupDetails;
import io.jangada.raftnode.GroupExport;
import io.jangada.raftnode.GroupProblem;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.SnapshotProgress;
import io.jangada.raftnode.SnapshotProgress.Step;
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
import io.jangada.raftnode.creation.FirstTerm;
import io.jangada.raftnode.creation.NewGroups;
import io.jangada.raftnode.disaster.OwnSurvivor;
import io.jangada.raftnode.disaster.RecoveryPlanner;
import io.jangada.raftnode.export.ExportTarget;
import io.jangada.raftnode.export.FailedExport;
import io.jangada.raftnode.export.RunningExport;
import io.jangada.raftnode.filter.Drops;
import io.jangada.raftnode.filter.MessageGate;
import io.jangada.raftnode.filter.Situations;
import io.jangada.raftnode.leadership.Leadership;
import io.jangada.raftnode.log.GroupLoader;
import io.jangada.raftnode.log.GroupLog;
import io.jangada.raftnode.loops.ApplyLoop;
import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.membership.MembershipCalls;
import io.jangada.raftnode.peers.GroupPeers;
import io.jangada.raftnode.peers.PeerHealth;
import io.jangada.raftnode.proposals.OwnSession;
import io.jangada.raftnode.proposals.Proposals;
import io.jangada.raftnode.proposals.SessionProposals;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.LogMatching;
import io.jangada.raftnode.protocol.internal.PeerMessage;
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
import io.jangada.raftnode.snapshots.FileSets;
import io.jangada.raftnode.snapshots.OldData;
import io.jangada.raftnode.snapshots.Saves;
import io.jangada.raftnode.snapshots.Snapshots;
import io.jangada.raftnode.snapshots.StartCheck;
import io.jangada.raftnode.snapshots.WorkingState;
import io.jangada.raftnode.state.Agreement;
import io.jangada.raftnode.state.Bindings;
import io.jangada.raftnode.state.Core;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.state.GroupStatus;
import io.jangada.raftnode.state.Inbox;
import io.jangada.raftnode.state.OwnHistory;
import io.jangada.raftnode.state.Sleep;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A group that has started on this member: its core, its parts, and the {@link GroupLoop} that brings events to its {@link GroupEngine}.
 * Thread-safe; {@code RaftNode} describes the public methods.
 *
 * @param <R> the state machine's result for a command
 */
public final class RunningNode<R> {
    private static final Logger LOGGER = System.getLogger(RunningNode.class.getName());

    private final OpenHost host;
    private final StateMachine<R> machine;
    private final Timeline timeline;
    private final GroupPeers peers;
    private final GroupStorage storage;
    private final RawNode raw;
    private final Group group;
    private final GroupLoop loop;
    private final GroupEngine engine;
    private final GroupParts parts;
    private final ApplyLoop applyLoop;
    private final EntryApplier<R> applier;
    private final Proposals<R> proposals;
    private final DataReplacement replacement;
    private final ReportedGroup reported;
    /** The end of the stored log, if this start has left it out. */
    private final EntryId leftOut;
    private final SessionProposals<R> sessions;
    private final OwnSession ownSession;
    private final Comparisons comparisons;
    /** Empty unless this member is one of several founders with a first state. */
    private final Optional<FirstStates> firstStates;
    private final Diagnosis diagnosis;
    private final CommitWatch commitWatch;
    private final MessageGate gate;
    private final FounderCheck founderCheck;
    /** Completes when the group has stopped. */
    private final CompletableFuture<Void> ended = new GuardedFuture<>();
    /** Null unless the state is a {@code DirectoryState}. */
    private final @Nullable WorkingState<?> working;
    /** Whether the peers may send messages. Written by the thread that starts the group, read by the network's threads. */
    private volatile boolean isOpen;

    /**
     * Loads a group, which does nothing before {@link #start}. Blocks while it reads the disk.
     *
     * @param choice the generation that this start has chosen
     */
    RunningNode(OpenHost host, GroupConfig config, StateMachine<R> machine, Agreement agreement,
            FounderCheck.Choice choice) throws IOException {
        this.host = host;
        this.machine = machine;
        long id = config.group();
        long memberId = host.settings.memberId();
        RandomGenerator random = host.settings.random();
        SessionSetup setup = SessionSearch.in(machine).orElse(null);
        // An observer or a state machine may start a group, so this may be a shared thread.
        StateMachine<R> guarded = GuardedMachine.of(machine, setup);

        // What the disk has.
        peers = new GroupPeers(id, host.peers, host.storedMembers, host.fileWork);
        working = host.snapshots.maybeAttach(host.writer.stored(id), guarded, random);
        Saves saves = working == null ? null : working.saves();
        OptionalLong firstChecksum = host.snapshots.firstState(id)
                .read(host.writer.stored(id).hardState().term());
        FileSets sets = host.snapshots.setsFor(id, guarded, saves, random);
        var check = new StartCheck(config, host.writer.stored(id), host.snapshots, guarded, working,
                sets, new StartCheck.Host(memberId, host.lifeCycle().isDeclaredNew(id),
                        host.writer.hasGroups(), () -> host.lossScope.coversBeginning(id),
                        host.memberFile.has(id), !host.settings.stateDirectories().isEmpty()));
        storage = new GroupStorage(() -> compaction().snapshot(), host.slabs,
                config.limits().logBytesMax(), host.logMemory, host.scheduler.newFlow());
        Bindings bindings = new Bindings(id, host.bindings);
        GroupLoader.LogWriter marks = (resets, mark, state) -> host.data.writeNow(id, resets, mark,
                state);
        var loader = new GroupLoader(config, marks, memberId, host.writer,
                host.memberFile::add, host.storedMembers::hadOthers, host.bursts, bindings,
                saves != null);
        var loaded = host.volumes.separates(host.writer.stored(id))
                ? loader.loadNeither(check.withoutState(), storage, agreement)
                : loader.load(check.plan(), storage, agreement);
        AppliedState applied = loaded.applied();
        EntryId end = new EntryId(storage.durable().term(),
                loaded.isMismatched() ? host.writer.stored(id).lastIndex() : storage.lastIndex());
        leftOut = loaded.isMismatched() ? LogMatching.last(host.writer.stored(id)) : EntryId.ZERO;
        if (bindings.keepsStrayMark(end)) {
            host.memberFile.add(id); // An earlier release may have ended the loss, and kept the entries.
        }
        OwnHistory history = new OwnHistory(id, host.histories);
        history.load(host.writer.stored(id), applied.index());
        if (FirstTerm.mayGoBack(storage.initialState().hardState()) && end.index() == 0) {
            storage.setHardState(HardState.EMPTY); // The disk keeps its term until a peer has told another one.
        }

        // The core, the shared state, and the way in.
        CoreOutput output = new CoreOutput();
        timeline = new Timeline(host.settings.tracing(), memberId, host.clock);
        raw = new RawNode(CoreConfig.of(config, memberId, loaded, random.nextLong(),
                timeline.tracer(output)));
        if (check.hasUnmarkedState() && !Generations.isPastStart(end)) {
            raw.skipTerms(LogMatching.termsToSkip(random));
        }
        Core core = new Core(raw, output, host.suspendableClock, output);
        var health = new PeerHealth(id, host.peers, host.heartbeats,
                peer -> host.ledger.log(peer, reported()).isIntact(group().status().membership())
                        && !reported().otherHistories().includes(peer));
        group = new Group(config, memberId, core, core.term(), applied, health, history,
                SessionSearch.standIn(machine), host.clock, host.bursts, this::parts);
        loop = new GroupLoop(group, host.nodeLoop, host.ticks, this::engine, this::parts);
        applyLoop = host.applyPool.newLoop(group::isStopped, loop::fail, saves != null);
        Sleep sleep = new Sleep(group, host.heartbeats, () -> host.memberFile.isQueued(id));

        // The parts of the Raft thesis.
        proposals = new Proposals<>(group, loop, applyLoop, agreement,
                host.introductions.versions(), setup, host.network(), host.instruments, random);
        applier = new EntryApplier<>(group, loop, guarded, applyLoop, applied.index(), agreement,
                host.writer, proposals, timeline);
        var start = new VotingRight.Start(config, memberId, end, loaded.lastChange(),
                random.nextLong(), loaded.isMismatched(), loaded.mayHaveLed(memberId));
        reported = host.lossDetection.newGroup(group, loop, proposals, storage, start, bindings);
        GroupRepair repair = reported.repair();
        Reads reads = new Reads(group, loop, applyLoop, storage, applier, host.suspendableClock,
                random.nextLong(), repair.votingRight()::hasLoss);
        GroupLog log = new GroupLog(group, loop, storage, host.writer, applier, timeline);
        Snapshots snapshots = new Snapshots(group, loop, host.sharedSnapshots, sets, working,
                guarded.isPersistent(), applier, log.retention(), peers, agreement, bindings,
                repair);
        comparisons = new Comparisons(group, loop, host.questions,
                new OwnChecksum(saves == null || guarded.isComparable(), setup, applier),
                host.settings.version(), guarded.isComparable());
        Compaction compaction = new Compaction(group, loop, log, snapshots, applier,
                host.sharedSnapshots.slots(), () -> setup == null ? 0 : setup.configuredToIndex(),
                comparisons::snapshotTaken);
        var oldData = new OldData(host.snapshots, host.writer.stored(id), host.settings.identity(),
                host.settings.wal(), working, group::isStopped);
        boolean hasOwnStorage = guarded.isPersistent() && working == null;
        boolean hasUnusedState = check.hasUnusedState();
        firstStates = firstChecksum.stream()
                .mapToObj(checksum -> new FirstStates(group, host.questions, checksum)).findAny();
        replacement = new DataReplacement(repair, log, snapshots, compaction, peers, applier,
                applyLoop,
                new DataReplacement.Files(oldData,
                        () -> hasOwnStorage && (applier.index() > 0 || hasUnusedState),
                        firstStates, host.volumes, host.memberFile, host.fileTasks));
        Leadership leadership = new Leadership(group, loop, sleep);
        var membership = new MembershipCalls(group, loop, proposals, leadership.handOver(),
                host.peers, host.questions, reads::readIndex, compaction::obstacleToSending);
        sessions = new SessionProposals<>(group, proposals, setup, host.introductions.clocks(),
                host.bursts);
        ownSession = new OwnSession(group, loop, sessions, host.clock);

        // Work that may wait, and checks of the program.
        Outbox outbox = new Outbox(group, loop, host.network(), snapshots, repair.fence(), timeline,
                message -> host.lossDetection.withholds(reported, message));
        LazyApplies applies = new LazyApplies(group.laziness(), memberId, applier);
        diagnosis = new Diagnosis(group, storage, repair.fence(), repair.votingRight(),
                reported.firstEntries(), host.peers, host.volumes);
        commitWatch = new CommitWatch(group, host.ledger, this::mayStayBehind);
        founderCheck = new FounderCheck(group, loop, repair.fence(), repair.votingRight(),
                host.ledger, choice);
        gate = new MessageGate(reported,
                new Situations(reported, core.node()::status, host.lossDetection, host.ledger,
                        host.writer),
                new Drops(reported, proposals.forwarded(), host.peers, host.lossDetection,
                        host.recoveries, host.instruments),
                timeline, sleep, peers, leadership.handOver(), applier, snapshots);
        var news = new HostNews(group, loop, sleep, proposals.lost(), repair, replacement,
                diagnosis, snapshots, timeline);
        List<GroupPart> all = Stream.concat(
                Stream.of(news, sleep, outbox, applies, sessions, ownSession, proposals, reads,
                        repair, replacement, membership, log,
                        new IdleMemory(loop, log, compaction, applier, proposals), compaction,
                        snapshots, comparisons, diagnosis, commitWatch, leadership, founderCheck),
                firstStates.stream()).toList();
        parts = new GroupParts(group, all, log, sleep, repair, leadership, membership,
                host.introductions, host.balancer, this::failureLog, ended);
        engine = new GroupEngine(group, proposals, reads, membership, outbox, log, applies,
                new ConfChanges(group, loop, applier, peers, repair, host.formerGroups), snapshots,
                compaction, news, timeline, new LogListeners(), host.nodeLoop);

        storage.flow().wakeWith(() -> loop.handle(new GroupEvent.TurnBegan()));
        snapshots.dropBefore(storage.firstIndex());
        peers.start(applied.confState(), group.members(), storage.durable().index());
        LOGGER.log(group.level(Level.INFO, "group started"),
                "group started group={0,number,#} member={1} applied={2} last={3}", id,
                Long.toHexString(memberId), applied.last(), end.index());
    }

    /** Lets the group run. The host's registry must have it. */
    void start() {
        lineageChanged();
        host.writer.serve(engine.log());
        host.introductions.groupStarted(reported);
        loop.post(() -> {
            group.observers().add(host.instruments.observer(group.id()));
            reported.votingRight().advance();
            host.groupBegins();
            loop.start();
            parts.start();
        });
        isOpen = true;
    }

    /** Gives the {@link Fence} the host's record of this group. */
    void lineageChanged() {
        reported.fence().follow(host.generations.of(group.id()));
        reported.repair().maybeFence();
    }

    /** Tells the group that the host of {@code peer} reports another row. Node loop. */
    void rowChanged(long peer) {
        if (!parts.sleep().isFellowFollower(peer)) {
            loop.handle(new GroupEvent.RowChanged(peer));
        }
    }

    public void stateFull(boolean isFull) {
        loop.post(() -> group.stateFull(isFull));
    }

    public void leaderPriorities(Map<Long, Integer> byMember) {
        loop.postQuietly(() -> group.prioritiesSet(byMember));
    }

    /** See {@code Laziness.lazy}. */
    public void lazy(boolean isNow) {
        if (group.laziness().lazy(isNow)) {
            loop.post(() -> {
                engine.applies().flush();
                group.announce();
            });
        }
    }

    public void addObserver(RaftObserver observer) {
        loop.post(new GroupEvent.Inspect(() -> group.observers().add(observer)));
    }

    public void addLogListener(LogListener listener) {
        loop.post(() -> engine.logListeners().add(listener,
                group.core().basicStatus().last().index()));
    }

    public CompletableFuture<Status> coreStatus() {
        CompletableFuture<Status> result = new GuardedFuture<>();
        loop.post(new GroupEvent.Call(() -> {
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

    public CompletableFuture<GroupExport> export(Path file) {
        var target = new ExportTarget(group, host.settings.clusterId(), host.settings.disk(),
                requireNonNull(file, "file"));
        if (group.isStopped()) {
            return ended.thenCompose(_ -> group.status().failure().isPresent()
                    ? host.lifeCycle().atRest(this,
                            () -> new FailedExport(target, host.data, machine, status().commit())
                                    .write())
                    : CompletableFuture.failedFuture(target.refusal("the group has stopped")));
        }
        CompletableFuture<GroupExport> done = new GuardedFuture<>();
        loop.post(() -> new RunningExport(target, this::status, storage, applyLoop, applier,
                reads(), reported.votingRight().hasLoss()).begin(done));
        CompletableFuture<?> _ = ended
                .thenRun(() -> done.completeExceptionally(target.refusal("the group has stopped")));
        return done;
    }

    public CompletableFuture<RecoveryPlanner.Plan> planRecovery() {
        return new RecoveryPlanner(survivor(), host.data, host.peers, host.questions, host.nodeLoop,
                change -> host.lifeCycle().atRest(this, change)).plan(ended, host.closed);
    }

    OwnSurvivor survivor() {
        return new OwnSurvivor(group, this::status, storage, reads(), snapshots(),
                reported.votingRight(), leftOut);
    }

    public GroupDetails details() {
        RaftStatus status = status();
        List<GroupProblem> problems = causes(status);
        if (problems.isEmpty()) {
            commitWatch.problem().ifPresent(problems::add);
        }
        return new MemberDetails(group.id(), Generations.of(status.last().term()),
                host.settings.version(), status, diagnosis.followers(), problems);
    }

    private boolean mayStayBehind() {
        return !causes(status()).isEmpty()
                || snapshots().progress().stream().map(SnapshotProgress::step)
                        .anyMatch(step -> step == Step.RECEIVING || step == Step.RESTORING);
    }

    /* The problems whose cause this member knows. */
    private List<GroupProblem> causes(RaftStatus status) {
        List<GroupProblem> problems = new ArrayList<>(
                diagnosis.problems(status, failureLog().entries()));
        founderCheck.explainWait(status.last()).ifPresent(
                why -> problems.add(new MemberDetails.Problem(GroupProblem.OUTNUMBERED, why)));
        host.writer.unreadable(group.id()).ifPresent(
                why -> problems.add(new MemberDetails.Problem(GroupProblem.LOG_UNREADABLE, why)));
        if (!status.stopped()) {
            reported.otherHistories().explain().ifPresent(why -> problems
                    .addFirst(new MemberDetails.Problem(GroupProblem.OTHER_HISTORY, why)));
            problems.addAll(snapshots().problems());
            replacement.problem().ifPresent(problems::add);
            firstStates.flatMap(FirstStates::problem).ifPresent(problems::add);
        }
        return problems;
    }

    private FailureLog failureLog() {
        return new FailureLog(group, machine, applier.failed().orElse(null));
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
        loop.post(new GroupEvent.Inspect(() -> { // A fault in here fails the call, and not the group.
            var _ = result.completeAsync(() -> new Inspection(timeline, raw).inside(channels,
                    group.status().firstIndex(), engine.log().durableStateIndex(),
                    engine.log().openCount()), Runnable::run);
        }));
        return result;
    }

    public CompletableFuture<Void> stop() {
        loop.stop(null);
        return ended;
    }

    /** Completes when the group has stopped and the last call of its state machine is over. Does not stop the group. */
    CompletableFuture<Void> released() {
        return ended.thenCompose(_ -> applyLoop.close());
    }

    public Inbox inbox() {
        return loop;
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
        return peers;
    }

    public Timeline timeline() {
        return timeline;
    }

    public Proposals<R> proposals() {
        return proposals;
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
        return new Watchdog.Watched(group, loop, applyLoop, leadership().handOver());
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
    private final class CoreOutput implements Executor, ReadyHandler, RaftTracer {
        @Override
        public void execute(Runnable run) {
            loop.queueCoreRun(run);
        }

        @Override
        public void handle(Ready ready) {
            engine.handle(ready);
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
