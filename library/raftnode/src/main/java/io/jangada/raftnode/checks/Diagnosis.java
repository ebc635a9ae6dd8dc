// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.checks;

import io.jangada.raft.Status;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.FollowerDetails;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.peers.PeerHealth;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.Stalls;
import io.jangada.raftnode.repair.Fence;
import io.jangada.raftnode.repair.FirstEntries;
import io.jangada.raftnode.repair.LossScope;
import io.jangada.raftnode.repair.MixedVolumes;
import io.jangada.raftnode.repair.ReportedGroup;
import io.jangada.raftnode.repair.VotingRight;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.state.GroupStatus;
import io.jangada.raftnode.status.internal.MemberDetails;
import io.jangada.raftnode.status.internal.MemberFact;
import io.jangada.raftnode.status.internal.MemberProblem;
import io.jangada.raftnode.status.internal.MemberProblem.FoundersMissing;
import io.jangada.raftnode.status.internal.MemberProblem.Loss;
import io.jangada.raftnode.status.internal.MemberProblem.LostData;
import io.jangada.raftnode.storage.GroupStorage;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Describes a group for an operator. At each tick it copies what only the node loop may ask the core and {@link PeerHealth}. So a
 * description wakes no group, and waits for no loop. Belongs to the node loop, except {@link #followers}, {@link #facts} and {@link #problems}.
 */
public final class Diagnosis implements GroupPart {
    private static final Logger LOGGER = System.getLogger(Diagnosis.class.getName());

    private record Sample(List<Seen> followers, List<Long> missingVoters) {}

    private record Seen(long member, long match, long lagEntries, long lackedEntries,
            boolean isHeard, long heardNanos) {}

    private final Group group;
    private final PeerHealth health;
    private final Peers peers;
    private final GroupStorage storage;
    private final Fence fence;
    private final VotingRight votingRight;
    private final FirstEntries firstEntries;
    private final MixedVolumes volumes;
    private final MissingFounders missingFounders;
    /** Written by the node loop, read by any thread. */
    private volatile Sample last = new Sample(List.of(), List.of());

    public Diagnosis(ReportedGroup own, Peers peers, MixedVolumes volumes) {
        group = own.group();
        storage = own.storage();
        fence = own.fence();
        votingRight = own.votingRight();
        firstEntries = own.firstEntries();
        this.peers = peers;
        this.volumes = volumes;
        health = group.health();
        missingFounders = new MissingFounders(group, votingRight);
    }

    /** Gives the group what the host has measured of its apply loop, and logs when a hang begins or ends. */
    public void applyChecked(GroupEvent.ApplyChecked check, boolean isRestoring) {
        GroupStatus before = group.status();
        if (check.waited().checks() == 0 && before.apply().works()) {
            return;
        }
        Thread caller = check.waited().caller();
        group.applyChecked(check, caller != null && isRestoring);
        boolean hangs = group.status().hangs();
        if (hangs && !before.hangs() && caller != null) {
            Throwable where = new Throwable(
                    "stack trace of the hung state machine call, on thread " + caller.getName());
            where.setStackTrace(caller.getStackTrace());
            LOGGER.log(group.level(Level.WARNING, "the state machine hangs"),
                    "the state machine hangs: a call has not returned for 10 s" + group.logFields()
                            + " hint=\"the stack trace shows where the call is blocked\"",
                    where);
        } else if (!hangs && before.hangs()) {
            LOGGER.log(group.level(Level.INFO, "the state machine no longer hangs"),
                    "the state machine no longer hangs" + group.logFields());
        }
    }

    @Override
    public void tick(long nowTick) {
        List<Long> missing = group.status().leader() != 0
                ? List.of()
                : group.status().electorate().voters().stream()
                        .filter(voter -> !health.counts(voter)).sorted().toList();
        last = new Sample(group.leads() ? sample(group.core().status()) : List.of(), missing);
        missingFounders.tick();
    }

    @Override
    public boolean isIdle() {
        return missingFounders.isIdle();
    }

    private List<Seen> sample(Status leader) {
        List<Seen> now = new ArrayList<>(leader.progress().size());
        leader.progress().forEach((member, progress) -> {
            if (member != group.memberId()) {
                boolean isHeard = health.isHeard(member, leader);
                long lagEntries = leader.basic().last().index() - (progress.match() == 0
                        ? storage.firstIndex() - 1
                        : progress.match());
                // A new leader knows nothing of a follower's log until the follower has accepted entries, or needs a snapshot.
                long lackedEntries = progress.match() > 0 || progress.pendingSnapshot() > 0
                        ? leader.basic().hardState().commit() - progress.match()
                        : 0;
                now.add(new Seen(member, progress.match(), lagEntries, lackedEntries, isHeard,
                        isHeard ? group.nanos() : heardNanos(member)));
            }
        });
        return now;
    }

    /* If the member was heard at the last tick, the group may have slept until the member fell silent. */
    private long heardNanos(long member) {
        return last.followers().stream().filter(seen -> seen.member() == member && !seen.isHeard())
                .mapToLong(Seen::heardNanos).findFirst().orElse(group.nanos());
    }

    public List<FollowerDetails> followers() {
        boolean isAsleep = group.status().isAsleep();
        return last.followers().stream().filter(_ -> group.leads())
                .sorted(Comparator.comparingLong(Seen::member))
                .<FollowerDetails>map(seen -> new MemberDetails.Follower(seen.member(),
                        seen.match(), seen.lagEntries(),
                        Duration.ofNanos(Math.min(group.nanos() - seen.heardNanos(),
                                isAsleep && seen.isHeard()
                                        ? peers.introductionAgeNanos(seen.member())
                                        : Long.MAX_VALUE))))
                .toList();
    }

    /** The {@code problems}, followed by the facts that are none. */
    public List<MemberFact> facts(RaftStatus raft, List<MemberProblem> problems) {
        GroupStatus status = group.status();
        ConfState conf = raft.confState();
        List<MemberFact> facts = new ArrayList<>(problems);
        boolean isVoter = conf.voters().contains(raft.memberId())
                && (!conf.isJoint() || conf.votersOutgoing().contains(raft.memberId()));
        if (!(isVoter && raft.votes()) && problems.stream()
                .noneMatch(one -> one instanceof LostData || one instanceof FoundersMissing)) {
            facts.add(new MemberFact.NoVote(isVoter));
        }
        if (status.hasHeardRival() && conf.voters().size() == 1) {
            facts.add(new MemberFact.RivalHeard());
        }
        if (raft.applied() < raft.commit()) {
            facts.add(new MemberFact.Unapplied(raft.commit() - raft.applied()));
        }
        last.followers().stream()
                .filter(seen -> raft.isLeader() && seen.lackedEntries() > 0
                        && reaches(seen.member()))
                .forEach(seen -> facts
                        .add(new MemberFact.FollowerLags(seen.member(), seen.lackedEntries())));
        status.unreadableNanos().ifPresent(
                nanos -> facts
                        .add(new MemberFact.ReadFailed(Duration.ofNanos(group.nanos() - nanos))));
        return facts;
    }

    /** What is wrong now. {@code failedEntries} names the entries for which the state machine has thrown. */
    public List<MemberProblem> problems(RaftStatus raft, String failedEntries) {
        GroupStatus status = group.status();
        if (status.isStopped()) {
            return List.of(status.failure()
                    .map(cause -> new MemberProblem.Stopped(true,
                            "the group has failed" + failedEntries + ": " + cause))
                    .orElse(new MemberProblem.Stopped(false,
                            "the application stopped the group on this host")));
        }
        List<MemberProblem> problems = new ArrayList<>();
        fence.explainWait(raft.last()).ifPresentOrElse(
                why -> problems.add(new MemberProblem.NoState(why)),
                () -> addMembership(status, problems));
        explainLoss(status, raft).ifPresent(why -> problems.add(new LostData(loss(status), why)));
        missingFounders.problem().ifPresent(problems::add);
        votingRight.dispute().ifPresent(why -> problems.add(new MemberProblem.LossDisputed(why)));
        if (status.isOwnDiskFull() || status.refusal().isPresent()) {
            problems.add(new MemberProblem.DiskFull(status.lacksRoom(), status.isBacklogFull(),
                    status.isOwnDiskFull()
                            ? "the member's disk is full: free some space"
                            : "the disks of too many other members are full: free some space on them"));
        }
        addOlderPeers(problems);
        addStalls(raft, problems);
        status.difference()
                .ifPresent(found -> problems.add(new MemberProblem.MembersDiffer(
                        "the states of members " + Comparisons.hex(found.differing())
                                + " differ at index " + found.index()
                                + ": check that the state machine is deterministic")));
        return List.copyOf(problems);
    }

    private void addMembership(GroupStatus status, List<MemberProblem> problems) {
        List<Long> missing = last.missingVoters();
        if (status.isRemoved()) {
            problems.add(
                    new MemberProblem.Removed("the member was removed from the group"));
        } else if (!status.membership().isKnown()) {
            problems.add(new MemberProblem.NoState(
                    "the member is waiting for the leader to add it to the group and send it a snapshot"));
        } else if (status.leader() == 0) {
            List<Long> voters = status.confState().voters();
            problems.add(new MemberProblem.NoLeader(voters.size(),
                    (int) voters.stream().filter(this::reaches).count(), status.isUnelectable(),
                    firstEntries.explainOtherList().orElse(
                            status.isMajority(voter -> !missing.contains(voter))
                                    ? "the member knows no leader, although it can reach a majority of the voters;"
                                            + " if this persists, check which problems each member reports"
                                    : "no majority: the voters " + Comparisons.hex(missing)
                                            + " are unreachable, stopped, or unable to vote")));
        } else {
            firstEntries.explainWait(status.leader())
                    .ifPresent(why -> problems.add(new MemberProblem.NoState(why)));
        }
    }

    private boolean reaches(long member) {
        return member == group.memberId()
                || (peers.isConnected(member) && peers.isAccepted(member));
    }

    private Optional<String> explainLoss(GroupStatus status, RaftStatus raft) {
        Optional<String> lacksVolume = volumes.explain(group.id());
        if (lacksVolume.isPresent() && votingRight.hasLoss()) {
            return Optional.of(lacksVolume.get()
                    + ". The member does not vote until a leader has repaired it. If the other members cannot"
                    + " elect one, restart the host with the right volumes");
        }
        if (votingRight.isMismatched()) {
            return Optional.of(
                    "the member's log does not continue its state, so it does not vote or answer until a leader has"
                            + " repaired it. If the other members cannot elect one, put the right files back; the"
                            + " host's log says which are missing");
        }
        if (!votingRight.isUnderRepair(status.membership())) {
            return Optional.empty();
        }
        return Optional.of(status.leader() != 0 || Generations.isPastStart(raft.last())
                ? "the member has lost data, and does not vote until a leader has repaired it"
                : "the host has lost data, possibly including this group's log. The member does not"
                        + " vote until a leader has repaired it. " + LossScope.ADVICE_IF_LATE
                        + LossScope.adviceIfNew(group.id()));
    }

    private Loss loss(GroupStatus status) {
        if (votingRight.isLeftBehind()) {
            return status.confState().voters().size() > 1
                    ? Loss.LEFT_BEHIND_WITH_OTHERS
                    : Loss.LEFT_BEHIND_ALONE;
        }
        return volumes.differ() ? Loss.LACKS_VOLUME : Loss.REPAIRABLE;
    }

    /* A member that asks also waits for an older peer that has stopped since. */
    private void addOlderPeers(List<MemberProblem> problems) {
        boolean asks = votingRight.state() == VotingRight.State.ASKING;
        List<Long> older = asks
                ? group.members().stream().filter(peers::isTooOld).sorted().toList()
                : peers.runningOlder().stream()
                        .filter(id -> group.members().contains(id) || votingRight.isLeftBehind())
                        .toList();
        if (!older.isEmpty()) {
            problems.add(new MemberProblem.OlderPeers(
                    "the member ignores the members " + Comparisons.hex(older)
                            + ", which run a release older than 0.7.0: " + Peers.UPGRADE_ADVICE
                            + (asks
                                    ? ". To do without them, stop them and restart this member"
                                    : "")));
        }
    }

    private void addStalls(RaftStatus raft, List<MemberProblem> problems) {
        Stalls stalls = peers.stalls(group.memberId());
        if (stalls.disk()) {
            problems.add(new MemberProblem.DiskHangs(
                    "a write or fsync of the log has stalled: check the disk"));
        }
        if (group.status().hangs()) {
            problems.add(new MemberProblem.ApplyWaits(true,
                    "a call to the state machine hangs after applied index " + raft.applied()
                            + "; see the stack trace in the host's log"));
        } else if (group.status().apply().lacksThread() && raft.applied() < raft.commit()) {
            problems.add(new MemberProblem.ApplyWaits(false,
                    "the group is waiting to apply entries, because slow state machine calls occupy all apply"
                            + " threads of the host"));
        }
    }
}
