// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.FollowerDetails;
import io.jangada.raftnode.GroupDetails;
import io.jangada.raftnode.GroupProblem;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.raftnode.status.internal.MemberDetails;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Combines the members' views of one group: who leads, and on which voters a quorum can rely. No single view tells that. A stopped member
 * keeps its last view, a leader notices its replacement late, and a host that has not started the group reports nothing. Immutable.
 */
final class GroupVerdict {
    /** The hosts of a sleeping group hear each other once a second. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(3);
    /** With these problems, a member acknowledges no new commands. */
    private static final Set<String> DISABLING = Set.of(GroupProblem.FAILED, GroupProblem.STOPPED,
            GroupProblem.REMOVED, GroupProblem.NO_STATE, GroupProblem.LOST_DATA,
            GroupProblem.FOUNDER_MISSING, GroupProblem.DISK_FULL, GroupProblem.DISK_HANGS);

    /**
     * How the hosts have answered, by member ID. All other hosts are unreachable.
     *
     * @param complete the hosts that have described all groups in question
     * @param refusing the hosts that are up, but refuse this caller
     */
    record Answers(Set<Long> complete, Set<Long> refusing) {}

    private final Map<Long, GroupDetails> views = new TreeMap<>();
    private final Answers answers;
    /** The view that names the leader, preferably the leader's own; null if the group has no leader. */
    private final @Nullable GroupDetails witness;
    private final GroupDetails latest;

    /** @param members at least one view */
    GroupVerdict(List<GroupDetails> members, Answers answers) {
        members.forEach(one -> views.put(one.status().memberId(), one));
        this.answers = answers;
        witness = views.values().stream().filter(this::namesCurrentLeader)
                .max(Comparator.comparing(GroupDetails::status,
                        Comparator.comparingLong(RaftStatus::term)
                                .thenComparing(RaftStatus::isLeader)))
                .orElse(null);
        latest = leader().orElseGet(() -> Collections.max(views.values(),
                Comparator.comparing(GroupDetails::status,
                        Comparator.comparing(RaftStatus::last)
                                .thenComparingLong(RaftStatus::applied)
                                .thenComparing(one -> !one.stopped()))));
    }

    private boolean namesCurrentLeader(GroupDetails view) {
        RaftStatus status = view.status();
        if (status.stopped() || status.leader() == 0
                || (!status.isLeader() && !speaksForLeader(status))) {
            return false;
        }
        boolean hasSuccessor = views.values().stream()
                .anyMatch(other -> isSameGeneration(view, other)
                        && other.status().term() > status.term() && other.status().leader() != 0);
        return !hasSuccessor
                && spareCount(status.confState(), voter -> mayFollow(voter, view)) >= 0;
    }

    /* Only a campaign makes a follower forget a dead leader, and only voters campaign. */
    private boolean speaksForLeader(RaftStatus follower) {
        boolean campaigns = follower.votes()
                && follower.confState().voters().contains(follower.memberId());
        return !hasAnswered(follower.leader())
                && (campaigns || answers.refusing().contains(follower.leader()));
    }

    private boolean mayFollow(long voter, GroupDetails claim) {
        GroupDetails view = views.get(voter);
        return view == null
                ? !hasAnswered(voter)
                : !view.status().stopped() && view.status().term() <= claim.status().term();
    }

    private boolean hasAnswered(long member) {
        return views.containsKey(member) || answers.complete().contains(member);
    }

    List<GroupDetails> views() {
        return List.copyOf(views.values());
    }

    Optional<GroupDetails> leader() {
        return Optional.ofNullable(witness).filter(one -> one.status().isLeader());
    }

    /** The view of the leader, or else of a member that follows it. */
    Optional<GroupDetails> witness() {
        return Optional.ofNullable(witness);
    }

    GroupDetails latest() {
        return latest;
    }

    /** The number of voters beyond a quorum: negative without a majority, and empty if the answers do not tell. */
    OptionalInt spareCount() {
        if (voters().isEmpty()) {
            return OptionalInt.empty();
        }
        int atMost = spareCount(latest.status().confState(), voter -> absence(voter).isEmpty());
        return atMost >= 0 && voters().stream().anyMatch(this::isUnknown)
                ? OptionalInt.empty()
                : OptionalInt.of(atMost);
    }

    /* A joint configuration needs a majority of each half (Raft thesis 4.3). */
    private static int spareCount(ConfState members, LongPredicate counts) {
        return Stream.of(members.voters(), members.votersOutgoing()).filter(half -> !half.isEmpty())
                .mapToInt(half -> (int) half.stream().filter(counts::test).count()
                        - (half.size() / 2 + 1))
                .min().orElse(0);
    }

    private Set<Long> voters() {
        Set<Long> voters = new TreeSet<>(latest.status().confState().voters());
        voters.addAll(latest.status().confState().votersOutgoing());
        return voters;
    }

    /** Whether {@code voter} may well work, although neither its host nor a leader has described it. */
    private boolean isUnknown(long voter) {
        return !hasAnswered(voter) && leader().isEmpty() && (answers.refusing().contains(voter)
                || (witness != null && witness.status().leader() == voter));
    }

    /** Why a quorum cannot rely on {@code voter}. */
    private Optional<String> absence(long voter) {
        Optional<FollowerDetails> follower = leader().stream()
                .flatMap(one -> one.followers().stream())
                .filter(one -> one.memberId() == voter).findFirst();
        Optional<String> silence = follower.map(FollowerDetails::sinceContact)
                .filter(since -> since.compareTo(SILENCE_MAX) > 0)
                .map(since -> "has not answered the leader for " + since.toSeconds() + " s");
        GroupDetails view = views.get(voter);
        if (view != null) {
            return disability(view).or(() -> silence);
        }
        if (hasAnswered(voter)) {
            return Optional.of("has not started the group, although its host is up");
        }
        // A new leader counts the silence from its election, so only a match shows that it has heard the voter.
        return isUnknown(voter) || follower.filter(one -> one.match() > 0).isPresent()
                ? silence
                : Optional.of("does not answer");
    }

    private Optional<String> disability(GroupDetails voter) {
        Optional<String> kind = voter.problems().stream().map(GroupProblem::kind)
                .filter(DISABLING::contains).findFirst();
        if (kind.isPresent()) {
            return Optional.of("reports the problem " + kind.get());
        }
        if (!isSameGeneration(voter, latest)) {
            return Optional.of("has another generation");
        }
        if (!voter.status().votes()) {
            return Optional.of("does not vote until its peers confirm that it has lost no data");
        }
        return witness != null && voter.status().leader() == 0
                ? Optional.of("does not hear the leader")
                : Optional.empty();
    }

    /** The members' own problems, and then those that only all views together show. */
    List<GroupProblem> problems() {
        List<GroupProblem> problems = new ArrayList<>();
        views.values().forEach(view -> problems.addAll(view.problems()));
        voters().forEach(voter -> missing(voter).ifPresent(problems::add));
        if (spareCount().orElse(0) < 0) {
            problems.add(new MemberDetails.Problem(GroupProblem.NO_MAJORITY,
                    "the group has no majority without the voters " + voters().stream()
                            .filter(voter -> absence(voter).isPresent()).map(Long::toHexString)
                            .toList()));
        }
        differentGenerations().ifPresent(problems::add);
        return problems.stream().distinct().toList();
    }

    List<GroupProblem> problems(long member) {
        Optional<GroupDetails> view = Optional.ofNullable(views.get(member));
        List<GroupProblem> problems = new ArrayList<>(
                view.map(GroupDetails::problems).orElse(List.of()));
        if (voters().contains(member)) {
            missing(member).ifPresent(problems::add);
        }
        if (view.filter(GroupVerdict::hasState).isPresent()) {
            differentGenerations().ifPresent(problems::add);
        }
        return List.copyOf(problems);
    }

    private Optional<GroupProblem> missing(long voter) {
        return absence(voter).map(why -> new MemberDetails.Problem(GroupProblem.VOTER_MISSING,
                "voter " + Long.toHexString(voter) + " " + why));
    }

    private Optional<GroupProblem> differentGenerations() {
        Map<String, List<String>> members = views.values().stream().filter(GroupVerdict::hasState)
                .collect(Collectors.groupingBy(GroupInternals::generationName, LinkedHashMap::new,
                        Collectors.mapping(one -> Long.toHexString(one.status().memberId()),
                                Collectors.toList())));
        if (members.size() < 2) {
            return Optional.empty();
        }
        return Optional.of(new MemberDetails.Problem(GroupProblem.GENERATIONS_DIFFER,
                members.entrySet().stream()
                        .map(one -> "members " + one.getValue() + " have " + one.getKey())
                        .collect(Collectors.joining(", ", "",
                                "; each generation may have writes that the others lack"))));
    }

    /** A member without a state has no generation yet: it joins, or has begun again on an empty disk. It will take the leader's. */
    static boolean hasState(GroupDetails view) {
        return view.status().last().index() > (reports(view, GroupProblem.LOST_DATA) ? 1 : 0)
                && !reports(view, GroupProblem.NO_STATE);
    }

    static boolean reports(GroupDetails view, String kind) {
        return view.problems().stream().anyMatch(problem -> problem.kind().equals(kind));
    }

    private static boolean isSameGeneration(GroupDetails one, GroupDetails other) {
        return GroupInternals.generationName(one).equals(GroupInternals.generationName(other));
    }
}
