// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.raft.BasicStatus;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.proposals.Proposals;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.protocol.internal.PeerMessage.Introduction;
import io.jangada.raftnode.protocol.internal.PeerMessage.PageAnswer;
import io.jangada.raftnode.protocol.internal.PeerMessage.ReportAnswer;
import io.jangada.raftnode.protocol.internal.PeerMessage.ReportPage;
import io.jangada.raftnode.protocol.internal.Report;
import io.jangada.raftnode.protocol.internal.Run;
import io.jangada.raftnode.repair.Acknowledgements;
import io.jangada.raftnode.repair.Admission;
import io.jangada.raftnode.repair.Fence;
import io.jangada.raftnode.repair.FirstEntries;
import io.jangada.raftnode.repair.GroupRepair;
import io.jangada.raftnode.repair.GroupsWithoutData;
import io.jangada.raftnode.repair.LossCheck;
import io.jangada.raftnode.repair.LossScope;
import io.jangada.raftnode.repair.Losses;
import io.jangada.raftnode.repair.MemberFile;
import io.jangada.raftnode.repair.NewDirectory;
import io.jangada.raftnode.repair.OtherHistories;
import io.jangada.raftnode.repair.OwnReports;
import io.jangada.raftnode.repair.PagedReports;
import io.jangada.raftnode.repair.PromiseLedger;
import io.jangada.raftnode.repair.Rejoin;
import io.jangada.raftnode.repair.ReportedGroup;
import io.jangada.raftnode.repair.VotingRight;
import io.jangada.raftnode.repair.Witnesses;
import io.jangada.raftnode.state.Bindings;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.Groups;
import io.jangada.raftnode.state.HistoryFile;
import io.jangada.raftnode.state.Inbox;
import io.jangada.raftnode.storage.GroupStorage;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Detects lost data with the reports of the introductions. A member plays both parts: its {@link LossCheck} asks whether it has lost data, and its
 * {@link PromiseLedger} answers the same question for the peers. Belongs to the node loop, unless a method says otherwise.
 */
public final class LossDetection {
    /** The ticks of 100 ms between two saves of the peers' terms and commit indexes. */
    private static final int SAVE_TICKS = 100;
    /** New groups share this save. It comes early, because a snapshot on a full disk could not make it. */
    private static final int HISTORY_SAVE_TICKS = 10;

    private final Peers peers;
    private final Groups<ReportedGroup> groups;
    private final PromiseLedger ledger;
    private final Losses losses;
    private final LossScope scope;
    private final NewDirectory directory;
    private final Witnesses witnesses;
    private final LossCheck check;
    private final GroupsWithoutData withoutData;
    private final OwnReports reports;
    private final PagedReports pages;
    private final HistoryFile histories;
    private final Run run;
    private final Executor fileWork;
    private final AtomicInteger startCount = new AtomicInteger();
    /** By peer, the last report that {@link #trackChange} has seen. */
    private final Map<Long, Report> tracked = new TreeMap<>();

    public LossDetection(Peers peers, Groups<ReportedGroup> groups, MemberFile file,
            PromiseLedger ledger,
            LossScope scope, NewDirectory directory, HistoryFile histories, Clock clock,
            Executor fileWork) {
        this.directory = directory;
        this.histories = histories;
        this.fileWork = fileWork;
        this.peers = peers;
        this.groups = groups;
        this.ledger = ledger;
        this.scope = scope;
        losses = file;
        witnesses = new Witnesses(file, ledger, scope);
        check = new LossCheck(file, groups, ledger, witnesses, scope, clock);
        withoutData = new GroupsWithoutData(file, groups, ledger);
        reports = new OwnReports(file, groups, witnesses);
        pages = new PagedReports(peers, file, groups, reports, witnesses, ledger);
        run = file.saved().run();
    }

    /** Creates the parts for a group that starts. For the thread that starts it. */
    public ReportedGroup newGroup(Group group, Inbox inbox, Proposals<?> proposals,
            GroupStorage storage, VotingRight.Start start, Bindings bindings) {
        Supplier<BasicStatus> core = group.node()::status;
        LongPredicate hasCommitted = peer -> Generations
                .isPastStart(ledger.lastReport(peer, group.id()).durable());
        VotingRight right = new VotingRight(start, () -> group.status().membership(), inbox::handle,
                (level, event, _) -> group.level(level, event), losses, bindings,
                peers::isAccepted, peer -> witnesses.knowsMissingRun(peer) || peers.isTooOld(peer),
                scope::covers, new Admission(directory, start, () -> group.status().membership(),
                        () -> core.get().hardState(), () -> core.get().applied(),
                        peers::isAccepted, hasCommitted));
        Fence fence = new Fence(group, start.log().term(),
                () -> right.state() == VotingRight.State.LOST_DATA
                        && Generations.isEmptyStart(core.get().last()));
        LongPredicate isCommitKnown = peer -> hasCommitted.test(peer)
                || Generations.isPastStart(
                        new EntryId(group.status().term(), core.get().hardState().commit()));
        var rejoin = new Rejoin(group, proposals, bindings);
        return new ReportedGroup(group, inbox, storage, new Acknowledgements(),
                new FirstEntries(group, inbox, right, isCommitKnown,
                        peer -> peers.isConnected(peer) && ledger.hasOwnLog(peer, group.id())),
                new OtherHistories(group, inbox, fence, right, bindings, ledger, witnesses, peers,
                        core),
                new GroupRepair(group, inbox, fence, right, rejoin, bindings, fileWork));
    }

    /** Counts a start of a group. Any thread. */
    void groupStarted() {
        startCount.incrementAndGet();
    }

    /** Whether this host reports its groups in pages. It does from the second start of a group on. Any thread. */
    boolean sendsPages() {
        return startCount.get() > 1;
    }

    PagedReports pages() {
        return pages;
    }

    /** Looks at a group that may have started, changed or gone. */
    void update(long group) {
        check.update(group);
        pages.update(group);
    }

    /** Lets 100 ms pass, and stops tracking the reports for all but {@code recipients}. */
    void tick(Set<Long> recipients) {
        check.tick();
        withoutData.tick();
        pages.tick();
        if (!sendsPages()) {
            reports.refresh();
        }
        tracked.keySet().retainAll(recipients);
    }

    /** Saves the peers' terms and commit indexes and the new history IDs, if that is due at {@code tick}. */
    void maybeSave(int tick) {
        if (tick % SAVE_TICKS == 0) {
            ledger.save(peers.members());
        }
        if (tick % HISTORY_SAVE_TICKS == 0 && !histories.isSaved()) {
            fileWork.execute(histories::maybeSave);
        }
    }

    /** This member's current report for {@code peer}. Any thread. */
    Report report(long peer) {
        return sendsPages() ? reports.pagedReport(peer) : reports.wholeReport(peer);
    }

    /**
     * Keeps {@code report}, and returns whether a part that {@code peer} waits for has changed since the last call. The peer needs these
     * parts to accept this run, to count its acknowledgements, and to repair its losses.
     */
    boolean trackChange(long peer, Report report) {
        Report before = tracked.put(peer, report);
        return before == null || !before.follows().equals(report.follows())
                || !before.asks().equals(report.asks()) || !before.losses().equals(report.losses())
                || !before.logIds().equals(report.logIds())
                || !before.histories().equals(report.histories())
                || before.isProvisional() != report.isProvisional();
    }

    void receiveReport(long peer, Report report, Consumer<PeerMessage> reply) {
        check.receiveReport(peer, report);
        ledger.receiveReport(peer, report, reply);
    }

    /** See {@link LossCheck#receiveOlderReport}. */
    void receiveOlderReport(long peer, Report report) {
        check.receiveOlderReport(peer, report);
    }

    /** Counts the answers that have overtaken the first introduction of {@code peer}. */
    void countEarlyAnswers(long peer) {
        groups.stream().filter(group -> group.votingRight().hasAnswerOf(peer))
                .map(ReportedGroup::id).sorted().forEach(check::update);
    }

    void receivePage(long peer, ReportPage page, Consumer<PeerMessage> reply) {
        check.receiveReport(peer, page.report());
        ledger.receivePage(peer, page, reply);
    }

    /** Whether {@code answer} is to a page of this run. Any thread. */
    boolean isOwn(PageAnswer answer) {
        return answer.run().equals(run);
    }

    /**
     * Compares the answer of {@code peer} with this member's groups and disk.
     *
     * @throws IOException if another process runs as this member
     */
    void receiveAnswer(long peer, ReportAnswer answer) throws IOException {
        check.receiveAnswer(peer, answer);
        if (witnesses.counts(peer, answer)) {
            answer.strangerIn().stream().sorted().map(groups::get).filter(Objects::nonNull)
                    .forEach(group -> group.begunWithout(peer));
        }
        if (!sendsPages()) {
            reports.refresh();
        }
    }

    /**
     * Whether this member must not send {@code message}. Pages may wait or get lost, so a peer may still believe that this member votes in
     * {@code group}. Until the peer confirms a newer report, it gets no acknowledgements.
     */
    public boolean withholds(ReportedGroup group, Message message) {
        return !group.votingRight().votes()
                && (message instanceof Message.AppendResponse
                        || message instanceof Message.HeartbeatResponse)
                && sendsPages() && !group.votingRight().isWarned(message.to());
    }

    /** Tells {@code group}, that it has dropped a message of {@code leader}, which may lead another history. Any thread. */
    public void rivalHeard(ReportedGroup group, long leader) {
        Introduction last = peers.introduction(leader);
        group.rivalHeard(new Member(leader, last == null ? List.of() : last.addresses()),
                witnesses.knewLostRun(leader));
    }

    /** See {@link LossCheck#mayProveLoss}. Any thread. */
    public boolean mayProveLoss(long peer) {
        return check.mayProveLoss(peer);
    }
}
