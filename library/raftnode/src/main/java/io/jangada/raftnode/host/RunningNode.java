// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.BasicStatus;
import io.jangada.raft.RawNode;
import io.jangada.raft.SoftState;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raft.node.Node;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupDetails;
import io.jangada.raftnode.GroupExport;
import io.jangada.raftnode.GroupProblem;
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
import io.jangada.raftnode.reads.Reads;
import io.jangada.raftnode.repair.Fence;
import io.jangada.raftnode.repair.FounderCheck;
import io.jangada.raftnode.repair.GroupRepair;
import io.jangada.raftnode.repair.ReportedGroup;
import io.jangada.raftnode.repair.VotingRight;
import io.jangada.raftnode.sessions.GuardedMachine;
import io.jangada.raftnode.sessions.SessionSearch;
import io.jangada.raftnode.sessions.SessionSetup;
import io.jangada.raftnode.snapshots.FileSets;
import io.jangada.raftnode.snapshots.OldData;
import io.jangada.raftnode.snapshots.Saves;
import io.jangada.raftnode.snapshots.Snapshots;
import io.jangada.raftnode.snapshots.StartCheck;
import io.jangada.raftnode.snapshots.WorkingState;
import io.jangada.raftnode.state.Agreement;
import io.jangada.raftnode.state.Bindings;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEffect;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.state.GroupStatus;
import io.jangada.raftnode.state.Inbox;
import io.jangada.raftnode.state.OwnHistory;
import io.jangada.raftnode.state.Sleep;
import io.jangada.raftnode.status.internal.MemberDetails;
import io.jangada.raftnode.storage.GroupStorage;
import io.jangada.raftnode.trace.Timeline;
import io.jangada.raftnode.trace.internal.Inside;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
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

    final OpenHost host;
    final StateMachine<R> machine;
    final Timeline timeline;
    final GroupPeers peers;
    final GroupStorage storage;
    final RawNode core;
    final Node node;
    final Group group;
    final GroupLoop loop;
    final ApplyLoop applyLoop;
    final EntryApplier<R> applier;

    final Proposals<R> proposals;
    final Reads reads;
    final GroupLog log;
    final Snapshots snapshots;
    final MembershipCalls membership;
    final Leadership leadership;
    final GroupRepair repair;
    final DataReplacement replacement;
    private final ReportedGroup reported;
    /** The end of the stored log, if this start has left it out. */
    private final EntryId leftOut;

    final SessionProposals<R> sessions;
    final OwnSession ownSession;
    final Sleep sleep;
    final Outbox outbox;
    final LazyApplies applies;
    final Comparisons comparisons;
    /** Empty unless this member is one of several founders with a first state. */
    final Optional<FirstStates> firstStates;
    final Diagnosis diagnosis;
    private final CommitWatch commitWatch;
    private final MessageGate gate;
    final FounderCheck founderCheck;
    /** The parts, in the order in which they tick and stop. */
    final List<GroupPart> all;
    /** Completes when the group has stopped. */
    final CompletableFuture<Void> ended = new GuardedFuture<>();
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
        storage = new GroupStorage(() -> snapshots().snapshot(), host.slabs,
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
        GroupEngine engine = new GroupEngine(host, this);
        Consumer<GroupEffect> effects = engine::perform;
        timeline = new Timeline(host.settings.tracing(), memberId, host.clock);
        core = new RawNode(CoreConfig.of(config, memberId, loaded, random.nextLong(),
                timeline.tracer(engine)));
        int skippedTerms = check.hasUnmarkedState() && !Generations.isPastStart(end)
                ? LogMatching.termsToSkip(random)
                : 0;
        var health = new PeerHealth(id, host.peers, host.heartbeats,
                peer -> host.ledger.log(peer, reported()).isIntact(group().status().membership())
                        && !reported().otherHistories().includes(peer));
        group = new Group(config, memberId, engine, applied, health, history,
                SessionSearch.standIn(machine), host.clock, host.bursts, effects);
        loop = new GroupLoop(group, host.nodeLoop, host.ticks, engine);
        node = engine.newNode(skippedTerms);
        applyLoop = host.applyPool.newLoop(group::isStopped, loop::fail, saves != null);
        sleep = new Sleep(group, effects, host.heartbeats);

        // The parts of the Raft thesis.
        proposals = new Proposals<>(group, loop, applyLoop, agreement,
                host.introductions.versions(), setup, host.network(), host.instruments, random);
        applier = new EntryApplier<>(group, loop, guarded, applyLoop, applied.index(), agreement,
                host.writer, proposals, timeline);
        var start = new VotingRight.Start(config, memberId, end, loaded.lastChange(),
                random.nextLong(), loaded.isMismatched(), loaded.mayHaveLed(memberId));
        reported = host.lossDetection.newGroup(group, loop, loop::handle, effects, storage, start,
                bindings, node::status);
        repair = reported.repair();
        BooleanSupplier keepsData = () -> repair.votingRight().step().hasOldLog();
        reads = new Reads(group, loop, effects, applyLoop, storage, applier, host.suspendableClock,
                random.nextLong(), repair.votingRight()::hasLoss);
        log = new GroupLog(group, loop, effects, storage, host.writer, applier, timeline,
                () -> setup == null ? 0 : setup.configuredToIndex(), keepsData);
        snapshots = new Snapshots(group, loop, effects, host.sharedSnapshots, sets, working,
                guarded.isPersistent(), applier, peers, agreement, bindings, keepsData);
        var oldData = new OldData(host.snapshots, host.writer.stored(id), host.settings.identity(),
                host.settings.wal(), working, group::isStopped);
        boolean hasOwnStorage = guarded.isPersistent() && working == null;
        boolean hasUnusedState = check.hasUnusedState();
        firstStates = firstChecksum.stream()
                .mapToObj(checksum -> new FirstStates(group, host.questions, checksum)).findAny();
        replacement = new DataReplacement(repair, log, snapshots, applier, applyLoop,
                new DataReplacement.Files(oldData,
                        () -> hasOwnStorage && (applier.index() > 0 || hasUnusedState),
                        firstStates, host.volumes, host.memberFile, host.fileTasks));
        membership = new MembershipCalls(group, loop, effects, host.peers, host.questions,
                reads::readIndex, snapshots::obstacleToSending);
        leadership = new Leadership(group, loop, effects, sleep);
        sessions = new SessionProposals<>(group, proposals, setup, host.introductions.clocks(),
                host.bursts);
        ownSession = new OwnSession(group, loop, sessions, host.clock);

        // Work that may wait, and checks of the program.
        outbox = new Outbox(group, effects, host.network(), repair.fence(), timeline,
                message -> host.lossDetection.withholds(reported, message));
        applies = new LazyApplies(group.laziness(), memberId, applier);
        comparisons = new Comparisons(group, loop, effects, host.questions,
                new OwnChecksum(saves == null || guarded.isComparable(), setup, applier),
                host.settings.version(), guarded.isComparable());
        diagnosis = new Diagnosis(group, storage, repair.fence(), repair.votingRight(),
                reported.firstEntries(), host.peers, host.volumes);
        commitWatch = new CommitWatch(group, host.ledger, this::mayStayBehind);
        founderCheck = new FounderCheck(group, loop, repair.fence(), repair.votingRight(),
                host.ledger, choice);
        gate = new MessageGate(reported,
                new Situations(reported, node::status, host.lossDetection, host.ledger,
                        host.writer),
                new Drops(reported, proposals.forwarded(), host.peers, host.lossDetection,
                        host.recoveries, host.instruments),
                timeline, sleep, peers, leadership.handOver(), applier, snapshots);
        all = Stream.concat(
                Stream.of(sleep, outbox, applies, sessions, ownSession, proposals, reads, repair,
                        replacement, membership, log, snapshots, comparisons, diagnosis,
                        commitWatch, leadership, founderCheck),
                firstStates.stream()).toList();

        storage.flow().wakeWith(() -> loop.handle(new GroupEvent.TurnBegan()));
        snapshots.firstIndex(storage.firstIndex());
        peers.start(applied.confState(), group.members(), storage.durable().index());
        LOGGER.log(group.level(Level.INFO, "group started"),
                "group started group={0,number,#} member={1} applied={2} last={3}", id,
                Long.toHexString(memberId), applied.last(), end.index());
    }

    /** Lets the group run. The host's registry must have it. */
    void start() {
        lineageChanged();
        host.writer.serve(log);
        host.introductions.groupStarted(reported);
        loop.post(new GroupEvent.Start());
        isOpen = true;
    }

    /** Gives the {@link Fence} the host's record of this group. */
    void lineageChanged() {
        repair.fence().follow(host.generations.of(group.id()));
        maybeFence();
    }

    void maybeFence() {
        repair.fence().verdict(node.status().last()).ifPresent(loop::fail);
    }

    /** Posts the event that {@code call} makes for a new future, and returns that future. */
    public <T> CompletableFuture<T> call(Function<CompletableFuture<T>, GroupEvent> call) {
        CompletableFuture<T> result = new GuardedFuture<>();
        loop.post(call.apply(result));
        return result;
    }

    public CompletableFuture<GroupExport> export(Path file) {
        ExportTarget target = exportTarget(requireNonNull(file, "file"));
        if (group.isStopped()) {
            return ended.thenCompose(_ -> group.status().failure().isPresent()
                    ? host.lifeCycle().atRest(this,
                            () -> new FailedExport(target, host.data, machine, status().commit())
                                    .write())
                    : CompletableFuture.failedFuture(target.refusal("the group has stopped")));
        }
        CompletableFuture<GroupExport> done = call(end -> new GroupEvent.Export(file, end));
        CompletableFuture<?> _ = ended
                .thenRun(() -> done.completeExceptionally(target.refusal("the group has stopped")));
        return done;
    }

    RunningExport runningExport(Path file) {
        return new RunningExport(exportTarget(file), this::status, storage, applyLoop, applier,
                reads, repair.votingRight().hasLoss());
    }

    private ExportTarget exportTarget(Path file) {
        return new ExportTarget(group, host.settings.clusterId(), host.settings.disk(), file);
    }

    public CompletableFuture<RecoveryPlanner.Plan> planRecovery() {
        return new RecoveryPlanner(survivor(), host.data, host.peers, host.questions, host.nodeLoop,
                change -> host.lifeCycle().atRest(this, change)).plan(ended, host.closed);
    }

    OwnSurvivor survivor() {
        return new OwnSurvivor(group, this::status, storage, reads, snapshots,
                repair.votingRight(), leftOut);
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
                || snapshots.progress().stream().map(SnapshotProgress::step)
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
            problems.addAll(snapshots.problems());
            replacement.problem().ifPresent(problems::add);
            firstStates.flatMap(FirstStates::problem).ifPresent(problems::add);
        }
        return problems;
    }

    FailureLog failureLog() {
        return new FailureLog(group, machine, applier.failed().orElse(null));
    }

    public RaftStatus status() {
        BasicStatus basic = node.status();
        GroupStatus own = group.status(); // A core that has stopped keeps its last role.
        SoftState soft = basic.softState();
        return new RaftStatus(group.memberId(), own.isStopped() ? own.leader() : soft.leader(),
                basic.hardState().term(), own.isStopped() ? own.role() : soft.role(),
                basic.hardState().commit(), applier.index(), basic.last(), own.firstIndex(),
                own.confState(), proposals.count(), reads.count(),
                own.votes() && !repair.votingRight().isUnderRepair(own.membership()),
                group.isStopped());
    }

    /** The group's internal state, even if it has stopped. */
    public CompletableFuture<Inside> inside() {
        return call(result -> new GroupEvent.Inspect(node.channels(), result));
    }

    public CompletableFuture<Void> stop() {
        loop.post(new GroupEvent.Stop(null));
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
        return reads;
    }

    public Snapshots snapshots() {
        return snapshots;
    }

    public Optional<WorkingState<?>> directoryState() {
        return Optional.ofNullable(working);
    }

    public MembershipCalls membership() {
        return membership;
    }

    public ReportedGroup reported() {
        return reported;
    }

    NewGroups.Founder founder() {
        return new NewGroups.Founder(group, status(), isOpen, repair.fence(), repair.votingRight());
    }

    boolean isOpen() {
        return isOpen;
    }
}
