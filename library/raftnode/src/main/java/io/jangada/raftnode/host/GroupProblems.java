// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raftnode.GroupDetails;
import io.jangada.raftnode.GroupProblem;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.checks.CommitWatch;
import io.jangada.raftnode.checks.Diagnosis;
import io.jangada.raftnode.checks.FailureLog;
import io.jangada.raftnode.checks.FirstStates;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.repair.FounderCheck;
import io.jangada.raftnode.repair.OtherHistories;
import io.jangada.raftnode.snapshots.Snapshots;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.status.internal.MemberDetails;
import io.jangada.raftnode.status.internal.MemberFact;
import io.jangada.raftnode.status.internal.MemberProblem;
import io.jangada.raftnode.storage.WalWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Collects what is wrong with this member of a group, from the parts that know. Thread-safe.
 *
 * @param version of this member's program
 */
public record GroupProblems(Group group, int version, Supplier<RaftStatus> status,
        FailureLog failureLog, Diagnosis diagnosis, CommitWatch commitWatch,
        FounderCheck founderCheck, WalWriter writer, OtherHistories otherHistories,
        Snapshots snapshots, DataReplacement replacement, Optional<FirstStates> firstStates) {

    /** See {@code RaftNode.details}. */
    public GroupDetails details() {
        RaftStatus now = status.get();
        return new MemberDetails(group.id(), Generations.of(now.last().term()), version, now,
                diagnosis.followers(), problems(now).stream()
                        .<GroupProblem>map(
                                one -> new MemberDetails.Problem(one.kind(), one.explanation()))
                        .toList());
    }

    /** The problems of {@link #details} with their types, and the other facts. */
    public List<MemberFact> facts() {
        RaftStatus now = status.get();
        return diagnosis.facts(now, problems(now));
    }

    private List<MemberProblem> problems(RaftStatus now) {
        List<MemberProblem> causes = causes(now);
        return causes.isEmpty() ? commitWatch.problem().stream().toList() : causes;
    }

    /** Whether the member has a reason to stay behind its leader. */
    boolean mayStayBehind() {
        return !causes(status.get()).isEmpty() || snapshots.isInstalling();
    }

    /* The problems whose cause this member knows. */
    private List<MemberProblem> causes(RaftStatus now) {
        List<MemberProblem> problems = new ArrayList<>(
                diagnosis.problems(now, failureLog.entries()));
        founderCheck.explainWait(now.last()).ifPresent(
                why -> problems.add(new MemberProblem.Outnumbered(why)));
        writer.unreadable(group.id()).ifPresent(
                why -> problems.add(new MemberProblem.LogUnreadable(why)));
        if (!now.stopped()) {
            otherHistories.explain().ifPresent(why -> problems
                    .addFirst(new MemberProblem.OtherHistory(historyIds(), why)));
            problems.addAll(snapshots.problems());
            replacement.problem().ifPresent(problems::add);
            firstStates.flatMap(FirstStates::problem).ifPresent(problems::add);
        }
        return problems;
    }

    private Map<Long, Long> historyIds() {
        return otherHistories.byPeer().entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, peer -> peer.getValue().number()));
    }
}
