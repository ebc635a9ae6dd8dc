// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.GroupReport;
import io.jangada.raftnode.protocol.internal.PeerMessage.ReportAnswer;
import io.jangada.raftnode.protocol.internal.Report;
import io.jangada.raftnode.protocol.internal.Run;
import io.jangada.raftnode.repair.VotingRight.State;
import io.jangada.raftnode.state.Groups;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * Finds out from a peer's {@link ReportAnswer} whether this member has lost data, and records that for all groups. There are two proofs:
 * a run that the directory lacks, as {@link Witnesses} judges it, and a promise that one group's log lacks. Belongs to the node loop.
 */
public final class LossCheck {
    /** How long a peer may hear another process with this member's ID before this one stops. The other process may just have ended. */
    private static final long CONFLICT_NANOS = Duration.ofSeconds(6).toNanos();
    /** How long a peer's claim may stay undecided before this member warns of it, and how often it repeats that. */
    private static final long DISPUTE_NANOS = Duration.ofSeconds(30).toNanos();
    private static final Logger LOGGER = System.getLogger(LossCheck.class.getName());

    private final MemberFile file;
    private final Groups<ReportedGroup> groups;
    private final PromiseLedger ledger;
    private final Witnesses witnesses;
    private final LossScope scope;
    private final Clock clock;
    /** By peer, when it first said that an unknown run of this member is alive. */
    private final Map<Long, Long> conflictSinceNanos = new HashMap<>();
    /** The groups that only wait for the voters beyond a majority. */
    private final Set<Long> waiting = new TreeSet<>();
    /** By peer, since when its claim is undecided without a warning. */
    private final Map<Long, Long> disputeSinceNanos = new HashMap<>();

    public LossCheck(MemberFile file, Groups<ReportedGroup> groups, PromiseLedger ledger,
            Witnesses witnesses, LossScope scope, Clock clock) {
        this.file = file;
        this.groups = groups;
        this.ledger = ledger;
        this.witnesses = witnesses;
        this.scope = scope;
        this.clock = clock;
    }

    /** Lets a group that may have changed check its answers. */
    public void update(long group) {
        check(group, 0);
    }

    /** Lets 100 ms pass. */
    public void tick() {
        if (waiting.isEmpty() && disputeSinceNanos.isEmpty()) {
            return;
        }
        List.copyOf(waiting).forEach(group -> check(group, 1));
        disputeSinceNanos.keySet().removeIf(peer -> !witnesses.knowsMissingRun(peer));
        List.copyOf(disputeSinceNanos.keySet()).forEach(this::warnIfDisputeLasts);
    }

    private void check(long id, int ticks) {
        waiting.remove(id);
        ReportedGroup group = groups.get(id);
        if (group != null) {
            group.votingRight().checkAnswers(ticks);
            if (group.votingRight().needsTicks()) {
                waiting.add(id);
            }
        }
    }

    /** Whether {@code peer} has not reported yet, or names a run that the directory lacks. Any thread. */
    public boolean mayProveLoss(long peer) {
        Run named = ledger.namedBy(peer);
        return named == null || !witnesses.mayFollow(peer, named);
    }

    /** Takes the runs and the logs in the report of {@code peer}. */
    public void receiveReport(long peer, Report report) {
        witnesses.receiveReport(peer, report);
        forEach(report.durable(), (group, _) -> group.otherHistories().reportedBy(peer));
    }

    /**
     * Takes the one fact that counts from a peer whose release is too old: the run of this member that it has recorded. If the directory
     * lacks that run, an only voter stops as it would after an answer. Other members wait for that peer in any case.
     */
    public void receiveOlderReport(long peer, Report report) {
        if (file.saved().remembers(report.known()) || !report.losses().isEmpty()) {
            return;
        }
        for (ReportedGroup group : groups.stream().toList()) {
            // The pages of such a peer are dropped, so it may have any group.
            boolean isReported = report.isPaged() || report.groups().contains(group.id());
            if (group.votingRight().isAlone()
                    && stopsOnlyVoter(group, isReported, report.about(group.id()))) {
                group.votingRight().lost(lostRun(peer, report.known()));
            }
        }
    }

    /**
     * Handles the answer of {@code peer}.
     *
     * @throws IOException if another process runs as this member
     */
    public void receiveAnswer(long peer, ReportAnswer answer) throws IOException {
        Witnesses.Verdict verdict = witnesses.receiveAnswer(peer, answer);
        if (verdict != Witnesses.Verdict.SECOND_PROCESS) {
            conflictSinceNanos.remove(peer);
        }
        if (verdict != Witnesses.Verdict.UNDECIDED) {
            disputeSinceNanos.remove(peer);
        }
        switch (verdict) {
            case NO_LOSS -> passToGroups(peer, answer);
            case UNDECIDED -> disputeSinceNanos.putIfAbsent(peer, clock.nanos());
            case SECOND_PROCESS -> failIfConflictLasts(peer, answer.known());
            case LOST_RUN -> recordLostRun(peer, answer.known());
            case SUCCESSOR -> {
                scope.superseded();
                groups.stream().forEach(group -> group.votingRight().superseded());
                recordLostRun(peer, answer.known());
            }
        }
    }

    private void failIfConflictLasts(long peer, Run other) throws IOException {
        if (hasLasted(conflictSinceNanos, peer, CONFLICT_NANOS)) {
            throw new IOException(
                    ("another process runs as member %x (start number %s of that member), and is sending messages"
                            + " to peer %x. Two copies of one data directory must not run at the same time; stop one of them")
                            .formatted(file.saved().identity.memberId(), other.number(), peer));
        }
    }

    /* The warning repeats while the peer answers, or a group waits for it. */
    private void warnIfDisputeLasts(long peer) {
        if (!hasLasted(disputeSinceNanos, peer, DISPUTE_NANOS)) {
            return;
        }
        String dispute = ("this member or its peer runs on the wrong data directory: peer %x saw member %x start,"
                + " but this data directory has no record of that start. Keep all directories. Find out which of"
                + " the two members has the wrong one. Restart that member on its correct directory, or on a new"
                + " directory if the correct one is lost. If the peer was on the wrong directory and stays down,"
                + " restart this host")
                .formatted(peer, file.saved().identity.memberId());
        LOGGER.log(Level.WARNING, dispute);
        disputeSinceNanos.remove(peer);
        for (ReportedGroup group : groups.stream().toList()) {
            if (group.votingRight().state() == State.ASKING && group.members().contains(peer)) {
                group.votingRight().disputed(dispute);
                disputeSinceNanos.put(peer, clock.nanos());
            }
        }
    }

    private boolean hasLasted(Map<Long, Long> sinceNanos, long peer, long spanNanos) {
        long nowNanos = clock.nanos();
        return nowNanos - sinceNanos.computeIfAbsent(peer, _ -> nowNanos) >= spanNanos;
    }

    private void passToGroups(long peer, ReportAnswer answer) {
        // The peer's report may have come before the group's start.
        forEach(answer.promises(), (group, _) -> group.otherHistories().reportedBy(peer));
        forEach(answer.promises(), (group, _) -> group.firstEntries().peerNames(peer,
                answer.electorates().get(group.id())));
        if (witnesses.counts(peer, answer)) {
            ReportAnswer proof = witnesses.isExcused(peer) ? withoutPromises(answer) : answer;
            forEach(answer.promises(), (group, _) -> {
                if (group.votingRight().receiveAnswer(peer, proof)) {
                    recordOlderCopy(group);
                }
            });
        }
        forEach(answer.bindings(), (group, binding) -> {
            if (!group.otherHistories().isApart(peer)) {
                group.repair().peerBinds(peer, binding,
                        ledger.lastReport(peer, group.id()).durable());
            }
        });
    }

    /* Those promises belong to the excused run. */
    private static ReportAnswer withoutPromises(ReportAnswer answer) {
        Map<Long, EntryId> none = new HashMap<>(answer.promises());
        none.replaceAll((_, _) -> EntryId.ZERO);
        return new ReportAnswer(answer.known(), answer.isAlive(), none, answer.strangerIn(),
                answer.electorates(), answer.bindings(), answer.sender(), answer.usedGroups());
    }

    private <T> void forEach(Map<Long, T> byGroup, BiConsumer<ReportedGroup, T> action) {
        new TreeMap<>(byGroup).forEach((id, value) -> {
            ReportedGroup group = groups.get(id);
            if (group != null) {
                action.accept(group, value);
            }
        });
    }

    /* The current run stands for the lost part of the run before it. A group that does not know its members yet counts as a stored one. */
    private void recordOlderCopy(ReportedGroup proof) {
        if (scope.hasFoundLoss()) {
            return; // That promise belongs to the known loss. A group that it has spared may have grown since.
        }
        scope.coverAllGroups();
        Set<Long> decided = new HashSet<>();
        for (ReportedGroup group : groups.stream().toList()) {
            VotingRight right = group.votingRight();
            if (right.knowsMembers()) {
                decided.add(group.id());
                if (scope.covers(group.id()) && !right.isAlone()) {
                    right.lost("group " + proof.id()
                            + " is missing data that a peer saw on this member earlier, so the host assumes that"
                            + " its whole data directory is an old copy");
                }
            }
        }
        record(file.saved().run(), decided);
    }

    private void record(Run lost, Set<Long> started) {
        scope.record(lost, started,
                groups.stream().noneMatch(group -> group.votingRight().mayVoteBesidePeer()));
    }

    /*
     * Every group must record its loss first. Once the directory remembers the lost run, the peer accepts the current run, and no longer
     * reveals the loss.
     */
    private void recordLostRun(long peer, Run run) {
        scope.coverAllGroups();
        boolean isRecorded = true;
        Set<Long> started = new HashSet<>();
        for (ReportedGroup group : groups.stream().toList()) {
            started.add(group.id());
            isRecorded &= !scope.covers(group.id()) || recordLoss(group, peer, run);
        }
        if (isRecorded && !file.isFull()) {
            record(run, started);
        }
    }

    /* Returns false if the group cannot tell yet whether it has lost data. */
    private boolean recordLoss(ReportedGroup group, long peer, Run run) {
        VotingRight right = group.votingRight();
        PeerReports shared = ledger.of(peer);
        if (!right.knowsMembers() || (right.isAlone() && !shared.hasReportedAll())) {
            return false;
        }
        if (!right.isAlone()
                || stopsOnlyVoter(group, shared.reports(group.id()), shared.about(group.id()))) {
            right.lost(lostRun(peer, run));
        }
        return true;
    }

    /*
     * A group's only voter continues in two cases. If the peer lacks the group, or has it from before a recovery, its record says nothing. And
     * if this member has recorded a lost run before, a peer that has left may know an even earlier run; no other voter could repair
     * this member again.
     */
    private boolean stopsOnlyVoter(ReportedGroup group, boolean isReported, GroupReport report) {
        return isReported
                && !Generations.isRecoveredAfter(group.status().term(), report.durable().index())
                && file.saved().lostRuns.isEmpty();
    }

    private String lostRun(long peer, Run run) {
        return ("the data directory was emptied or replaced. Peer %x saw this member start before (start"
                + " number %s), but the directory has no record of that start. According to the"
                + " directory, this is start number %s")
                .formatted(peer, run.number(), file.saved().run().number());
    }
}
