// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.recovery;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.GroupReport;
import io.jangada.raftnode.protocol.internal.GroupSet;
import io.jangada.raftnode.protocol.internal.PeerMessage.RecoveryAnswer;
import io.jangada.raftnode.protocol.internal.Report;
import io.jangada.raftnode.protocol.internal.Run;
import io.jangada.raftnode.recovery.VotingRight.State;
import io.jangada.raftnode.state.Groups;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether this member has lost data. It makes a {@link Report} for each peer, and compares the peer's {@link RecoveryAnswer}
 * with the data directory.
 *
 * <pre>
 * the run that the peer has recorded   this member
 * the current run                      passes the answer to each group's VotingRight
 * an earlier run of this directory     reports that it follows that run; the peer then records the current run
 * a run elsewhere that is still alive  waits, and stops after 6 s: it is a second process with the same ID
 * an unknown run, in a doubtful record waits, or follows it without a loss: the peer may have lost data itself
 * any other unknown run                records a loss in all groups, and then follows that run
 * </pre>
 *
 * <p>A promise that one group lacks proves that the whole disk is an older copy. That too is a loss in all groups.
 *
 * <p>Belongs to the node loop, unless a method says otherwise.
 */
public final class LossCheck {
    /** How long a peer may hear another process with this member's ID before this one stops. The other process may just have ended. */
    private static final long CONFLICT_NANOS = Duration.ofSeconds(6).toNanos();

    /** How many ticks of 100 ms a leader has to show that the members in a configuration are outdated. */
    private static final int NO_DATA_TICKS = 100;

    private final MemberFile file;
    private final Groups<Recovery> groups;
    private final PromiseLedger ledger;
    private final LossScope scope;
    private final Clock clock;
    /** By peer, this member's run that the peer has recorded. */
    private final Map<Long, Run> known = new ConcurrentHashMap<>();
    /** The peers that have recorded the current run. If one of them names an unknown run later, that run has taken this one's place. */
    private final Set<Long> acceptedBy = new HashSet<>();
    /** The peers that this directory has met in an earlier run, or that have accepted the current one. */
    private final Set<Long> acquainted;
    /** The peers that have named a run of another directory. */
    private final Set<Long> witnesses = ConcurrentHashMap.newKeySet();
    /** By peer, the unknown run that it named while it had lost data itself. */
    private final Map<Long, Run> excused = new ConcurrentHashMap<>();
    /** Those of them that a peer named from a directory whose runs this member had not accepted. */
    private final Set<Run> disowned = ConcurrentHashMap.newKeySet();
    /** By peer, when it first said that an unknown run of this member is alive. */
    private final Map<Long, Long> conflictSinceNanos = new HashMap<>();
    /** The groups that only wait for the voters beyond a majority. */
    private final Set<Long> waiting = new TreeSet<>();
    /** By group, for how many ticks none of its members has had data. */
    private final Map<Long, Integer> withoutDataTicks = new HashMap<>();
    /** By group, the term and the commit index on the disk. Written by the node loop, read by any thread. */
    private volatile Map<Long, EntryId> durable = Map.of();

    public LossCheck(MemberFile file, Groups<Recovery> groups, PromiseLedger ledger,
            LossScope scope, Clock clock) {
        this.file = file;
        this.groups = groups;
        this.ledger = ledger;
        this.scope = scope;
        this.clock = clock;
        acquainted = new HashSet<>(file.saved().peers.keySet());
    }

    /** Lets a group that may have changed check its answers. */
    public void update(long group) {
        check(group, 0);
    }

    /** Lets 100 ms pass. */
    public void tick() {
        List.copyOf(waiting).forEach(group -> check(group, 1));
        Set<Long> lost = file.saved().losses.keySet();
        withoutDataTicks.keySet().retainAll(lost);
        lost.stream().map(groups::get).filter(Objects::nonNull)
                .forEach(this::failIfNobodyHasData);
    }

    /*
     * Only a leader ends a loss, and only members without one elect it. A start with NEW has no log only after a discard. Any other member
     * waits, because its group may have moved to hosts that it does not know.
     */
    private void failIfNobodyHasData(Recovery group) {
        boolean isHopeless = group.group().config().start() == GroupStart.NEW
                && !group.status().isStopped() && group.status().leader() == 0
                && group.storage().lastIndex() == 0
                && group.members().stream().filter(id -> id != group.group().memberId())
                        .map(peer -> ledger.lastReport(peer, group.id()))
                        .allMatch(report -> report.loss() != null
                                && !Generations.isPastStart(report.durable()))
                && group.members().size() > 1 && !group.fence().followsRecovery();
        if (!isHopeless) {
            withoutDataTicks.remove(group.id());
        } else if (withoutDataTicks.merge(group.id(), 1, Integer::sum) >= NO_DATA_TICKS) {
            group.inbox().fail(new IllegalStateException("group " + group.id()
                    + " can never elect a leader among the configured members: all have discarded or lost"
                    + " its data. If only the states are missing, put them back, and export the group."
                    + " If it has moved to other hosts, start it with GroupStart.JOIN. To begin it"
                    + " again, empty, destroy it on each host, and then start it with GroupStart.NEW"));
        }
    }

    private void check(long id, int ticks) {
        waiting.remove(id);
        Recovery group = groups.get(id);
        if (group != null) {
            group.votingRight().checkAnswers(ticks);
            if (group.votingRight().needsTicks()) {
                waiting.add(id);
            }
        }
    }

    /** Reads the durable terms and commit indexes for {@link #wholeReport}. */
    public void refresh() {
        durable = groups.stream().sorted(Comparator.comparingLong(Recovery::id))
                .limit(GroupSet.COUNT_MAX)
                .collect(Collectors.toMap(Recovery::id, group -> group.storage().durable()));
    }

    /** The report about all groups, for a peer that gets no pages. Any thread. */
    public Report wholeReport(long peer) {
        MemberRecord record = file.saved();
        Set<Long> asks = new TreeSet<>();
        Map<Long, Report.Loss> losses = new TreeMap<>();
        Map<Long, Long> logIds = new TreeMap<>();
        for (Recovery group : groups.stream().toList()) {
            Report.Loss loss = loss(group, record);
            if (loss != null) {
                losses.put(group.id(), loss);
            }
            if (asks(group.votingRight(), peer, loss)) {
                asks.add(group.id());
            }
            long logId = group.votingRight().logId();
            if (logId != 0 && !ledger.lacksBindings(peer)) {
                logIds.put(group.id(), logId);
            }
        }
        return report(peer, record, GroupSet.of(asks), durable, losses, logIds);
    }

    /** The report that names only the runs, and leaves the groups to pages. Any thread. */
    public Report pagedReport(long peer) {
        return report(peer, file.saved(), GroupSet.ANY, Map.of(), Map.of(), Map.of());
    }

    private Report report(long peer, MemberRecord record, GroupSet asks, Map<Long, EntryId> logs,
            Map<Long, Report.Loss> losses, Map<Long, Long> logIds) {
        Run follows = known.getOrDefault(peer, Run.NONE);
        return new Report(record.run(), mayFollow(peer, follows) ? follows : Run.NONE,
                record.peers.getOrDefault(peer, Run.NONE), asks, logs, losses, logIds,
                record.ranElsewhere(follows) && (groups.isEmpty() || hasLostAll()),
                disowned.contains(follows));
    }

    /* An only voter promises nothing to its peers. */
    private boolean hasLostAll() {
        return !file.saved().losses.isEmpty() && groups.stream().map(Recovery::votingRight)
                .allMatch(right -> right.state() == State.LOST_DATA || right.isAlone());
    }

    /** The current report about {@code group}, for a page to {@code peer}. */
    GroupReport report(long peer, Recovery group) {
        Report.Loss loss = loss(group, file.saved());
        return new GroupReport(group.storage().durable(), asks(group.votingRight(), peer, loss),
                loss, group.votingRight().logId());
    }

    /** A report names a loss only once that is on the disk; until then it keeps asking about the group. */
    static Report.@Nullable Loss loss(Recovery group, MemberRecord record) {
        VotingRight right = group.votingRight();
        boolean isReported = right.state() == State.LOST_DATA
                && (record.losses.containsKey(group.id()) || right.onlyLacksState());
        return isReported
                ? new Report.Loss(right.token(), record.losses.getOrDefault(group.id(), false))
                : null;
    }

    private static boolean asks(VotingRight right, long peer, Report.@Nullable Loss loss) {
        return !right.hasAnswerOf(peer) || (!right.votes() && loss == null);
    }

    /** Whether the peer has recorded the current run, or has no room to record this member. */
    public boolean counts(RecoveryAnswer answer) {
        return answer.known().equals(file.saved().run()) || answer.known().equals(Run.NONE);
    }

    /**
     * Takes the run of this member that {@code report} names. A peer that has itself lost data proves nothing by it. Its directory may be
     * an older copy, or may have met this member while both lacked their volumes. It has been in no quorum since.
     */
    public void receiveReport(long peer, Report report) {
        if (ledger.admitsLoss(peer, report) && !file.saved().remembers(report.known())) {
            if (!scope.hasFoundLoss()) { // Otherwise it is just an earlier run of this member's lost directory.
                disowned.add(report.known());
            }
            excused.put(peer, report.known());
        }
        peerKnows(peer, report.known());
    }

    private void peerKnows(long peer, Run run) {
        known.put(peer, run);
        if (run.equals(file.saved().run())) {
            acceptedBy.add(peer);
            acquainted.add(peer);
        } else if (file.saved().ranElsewhere(run)) {
            witnesses.add(peer);
        }
    }

    /** Whether {@code peer} has named a run of this member that ran on another directory. Any thread. */
    public boolean knewLostRun(long peer) {
        return witnesses.contains(peer);
    }

    /** Whether {@code peer} has recorded a run of this member that the data directory does not remember. Any thread. */
    public boolean knowsMissingRun(long peer) {
        return !mayFollow(peer, known.getOrDefault(peer, Run.NONE));
    }

    private boolean mayFollow(long peer, Run run) {
        return file.saved().remembers(run) || run.equals(excused.get(peer));
    }

    /**
     * Handles the answer of {@code peer}, as the table above says.
     *
     * @throws IOException if another process runs as this member
     */
    public void receiveAnswer(long peer, RecoveryAnswer answer) throws IOException {
        Run run = answer.known();
        peerKnows(peer, run);
        if (knowsMissingRun(peer) && !answer.isAlive() && ledger.doubts(peer) && !hasLostAll()) {
            return; // Each doubts the other. This member asks again, until a third one has settled that.
        }
        if (knowsMissingRun(peer) && !answer.isAlive() && mayHaveGoneBack(peer)) {
            if (ledger.of(peer).anyReport(report -> report.loss() != null)) {
                excused.put(peer, run);
            }
            return;
        }
        if (file.saved().ranElsewhere(run) && answer.isAlive()) {
            long nowNanos = clock.nanos();
            if (nowNanos - conflictSinceNanos.computeIfAbsent(peer,
                    ignored -> nowNanos) >= CONFLICT_NANOS) {
                throw new IOException(
                        ("another process runs as member %x (run %s): peer %x hears it."
                                + " Two copies of one data directory must not run; stop one of them")
                                .formatted(file.saved().identity.memberId(), run.number(), peer));
            }
            return;
        }
        conflictSinceNanos.remove(peer);
        if (knowsMissingRun(peer)) {
            recordLostRun(peer, run);
            return;
        }
        forEach(answer.electorates(), (group, voters) -> group.firstEntries().peerNames(voters));
        if (counts(answer)) {
            RecoveryAnswer proof = excused.containsKey(peer) ? withoutPromises(answer) : answer;
            forEach(answer.promises(), (group, promise) -> {
                if (group.votingRight().receiveAnswer(peer, proof)) {
                    recordOlderCopy(group);
                }
            });
        }
        forEach(answer.bindings(), Recovery::peerBinds);
        answer.voterIn().stream().sorted().map(groups::get).filter(Objects::nonNull)
                .filter(group -> group.votingRight().state() == State.LOST_DATA && !file.isFull())
                .forEach(group -> OlderRepair.storeRole(file, group.id()));
    }

    /* The peer had accepted this run. Either another process has followed, or the peer is an older copy. Its own check tells which. */
    private boolean mayHaveGoneBack(long peer) {
        return acceptedBy.contains(peer) && !ledger.of(peer).anyReport(GroupReport::votes);
    }

    /* Those promises belong to the excused run. */
    private static RecoveryAnswer withoutPromises(RecoveryAnswer answer) {
        Map<Long, EntryId> none = new HashMap<>(answer.promises());
        none.replaceAll((group, promise) -> EntryId.ZERO);
        return new RecoveryAnswer(answer.known(), answer.isAlive(), none, answer.voterIn(),
                answer.strangerIn(), answer.electorates(), answer.bindings());
    }

    private <T> void forEach(Map<Long, T> byGroup, BiConsumer<Recovery, T> action) {
        new TreeMap<>(byGroup).forEach((id, value) -> {
            Recovery group = groups.get(id);
            if (group != null) {
                action.accept(group, value);
            }
        });
    }

    /* The current run stands for the lost part of the run before it. A group that does not know its members yet counts as a stored one. */
    private void recordOlderCopy(Recovery proof) {
        scope.coverAllGroups();
        Set<Long> decided = new HashSet<>();
        for (Recovery group : groups.stream().toList()) {
            VotingRight right = group.votingRight();
            if (right.knowsMembers()) {
                decided.add(group.id());
                if (scope.covers(group.id()) && !right.isAlone()) {
                    right.lost("group " + proof.id() + " shows that the disk is an older copy");
                }
            }
        }
        scope.record(file.saved().run(), decided);
    }

    /*
     * Every group must record its loss first. Once the directory remembers the lost run, the peer accepts the current run, and no longer
     * reveals the loss.
     */
    private void recordLostRun(long peer, Run run) {
        if (acceptedBy.remove(peer)) {
            scope.superseded();
            groups.stream().forEach(group -> group.votingRight().superseded());
        }
        scope.coverAllGroups();
        boolean isRecorded = true;
        Set<Long> started = new HashSet<>();
        for (Recovery group : groups.stream().toList()) {
            started.add(group.id());
            isRecorded &= !scope.covers(group.id()) || recordLoss(group, peer, run);
        }
        StrayLogs strays = ledger.strays();
        if (mayHaveBegunAgain(peer, run) && !strays.areMarked()) {
            strays.mark();
        } else if (isRecorded && !file.isFull()) {
            scope.record(run, started);
        }
    }

    /*
     * A directory that was repaired before, or is a copy of the lost one, has its entries from the true group. So does one that no peer has
     * ever accepted: it has only lost its record, and kept a log or a snapshot.
     */
    private boolean mayHaveBegunAgain(long witness, Run lost) {
        MemberRecord record = file.saved();
        return !acquainted.isEmpty() && !acquainted.contains(witness) && record.lostRuns.isEmpty()
                && !lost.sharesDirectory(record.run());
    }

    /* Returns false if the group cannot tell yet whether it has lost data. */
    private boolean recordLoss(Recovery group, long peer, Run run) {
        VotingRight right = group.votingRight();
        PeerReports shared = ledger.of(peer);
        if (!right.knowsMembers() || (right.isAlone() && !shared.hasReportedAll())) {
            return false;
        }
        /*
         * A group's only voter continues in two cases. If the peer lacks the group, or has it from before a recovery, its record says nothing. And
         * if this member has recorded a lost run before, a peer that has left may know an even earlier run; no other voter could repair
         * this member again.
         */
        boolean hasGroup = shared.reports(group.id()) && !Generations
                .isRecoveredAfter(group.status().term(),
                        shared.about(group.id()).durable().index());
        if (!right.isAlone() || (hasGroup && file.saved().lostRuns.isEmpty())) {
            right.lost(
                    "peer %x knows run %s of this member, which the data directory, in run %s, does not remember"
                            .formatted(peer, run.number(), file.saved().run().number()));
        }
        return true;
    }
}
