// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raftnode.GroupDetails;
import io.jangada.raftnode.GroupProblem;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.SnapshotProgress;
import io.jangada.raftnode.SnapshotProgress.Step;
import io.jangada.raftnode.checks.CommitWatch;
import io.jangada.raftnode.checks.Diagnosis;
import io.jangada.raftnode.checks.FailureLog;
import io.jangada.raftnode.checks.FirstStates;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.repair.FounderCheck;
import io.jangada.raftnode.repair.OtherHistories;
import io.jangada.raftnode.repair.PromiseLedger;
import io.jangada.raftnode.repair.ReportedGroup;
import io.jangada.raftnode.snapshots.Snapshots;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.status.internal.MemberDetails;
import io.jangada.raftnode.storage.WalWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Collects what is wrong with this member of a group, from the parts that know. Thread-safe. */
final class GroupProblems {
    private final Group group;
    private final Supplier<RaftStatus> status;
    private final Supplier<FailureLog> failureLog;
    private final Diagnosis diagnosis;
    private final FounderCheck founderCheck;
    private final WalWriter writer;
    private final OtherHistories otherHistories;
    private final Snapshots snapshots;
    private final DataReplacement replacement;
    private final Optional<FirstStates> firstStates;
    private final CommitWatch commitWatch;

    GroupProblems(ReportedGroup reported, Supplier<RaftStatus> status,
            Supplier<FailureLog> failureLog, Diagnosis diagnosis, FounderCheck founderCheck,
            WalWriter writer, PromiseLedger ledger, Snapshots snapshots,
            DataReplacement replacement, Optional<FirstStates> firstStates) {
        this.status = status;
        this.failureLog = failureLog;
        this.diagnosis = diagnosis;
        this.founderCheck = founderCheck;
        this.writer = writer;
        this.snapshots = snapshots;
        this.replacement = replacement;
        this.firstStates = firstStates;
        group = reported.group();
        otherHistories = reported.otherHistories();
        commitWatch = new CommitWatch(group, ledger, this::mayStayBehind);
    }

    /** The part that notices a lack of progress without a known cause. */
    CommitWatch commitWatch() {
        return commitWatch;
    }

    /** See {@code RaftNode.details}. {@code version} is the program's. */
    GroupDetails details(int version) {
        RaftStatus now = status.get();
        List<GroupProblem> problems = causes(now);
        if (problems.isEmpty()) {
            commitWatch.problem().ifPresent(problems::add);
        }
        return new MemberDetails(group.id(), Generations.of(now.last().term()), version, now,
                diagnosis.followers(), problems);
    }

    private boolean mayStayBehind() {
        return !causes(status.get()).isEmpty()
                || snapshots.progress().stream().map(SnapshotProgress::step)
                        .anyMatch(step -> step == Step.RECEIVING || step == Step.RESTORING);
    }

    /* The problems whose cause this member knows. */
    private List<GroupProblem> causes(RaftStatus now) {
        List<GroupProblem> problems = new ArrayList<>(
                diagnosis.problems(now, failureLog.get().entries()));
        founderCheck.explainWait(now.last()).ifPresent(
                why -> problems.add(new MemberDetails.Problem(GroupProblem.OUTNUMBERED, why)));
        writer.unreadable(group.id()).ifPresent(
                why -> problems.add(new MemberDetails.Problem(GroupProblem.LOG_UNREADABLE, why)));
        if (!now.stopped()) {
            otherHistories.explain().ifPresent(why -> problems
                    .addFirst(new MemberDetails.Problem(GroupProblem.OTHER_HISTORY, why)));
            problems.addAll(snapshots.problems());
            replacement.problem().ifPresent(problems::add);
            firstStates.flatMap(FirstStates::problem).ifPresent(problems::add);
        }
        return problems;
    }
}
