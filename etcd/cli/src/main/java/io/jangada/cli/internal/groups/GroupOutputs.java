// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.groups;

import io.jangada.client.GroupSurvey;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.FollowerDetails;
import io.jangada.raftnode.GroupDetails;
import io.jangada.raftnode.GroupExport;
import io.jangada.raftnode.GroupProblem;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.StateComparison;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The columns of each command. Member IDs are hexadecimal, as in the logs. */
final class GroupOutputs {
    private GroupOutputs() {}

    static Output list(GroupSurvey survey) {
        Output output = new Output("group", "leader", "term", "commit", "voters", "learners",
                "lag_max", "contact_max_ms", "problems", "survives");
        for (long group : survey.groups()) {
            GroupDetails latest = survey.latest(group).orElseThrow();
            RaftStatus status = latest.status();
            long leader = survey.leaderId(group);
            OptionalInt survives = survey.survivableFailures(group);
            output.row(group, leader == 0 ? null : hex(leader), status.term(),
                    status.commit(), hex(status.confState().voters()),
                    hex(status.confState().learners()),
                    latest.followers().stream().map(FollowerDetails::lagEntries).max(Long::compare)
                            .orElse(null),
                    latest.followers().stream().map(one -> one.sinceContact().toMillis())
                            .max(Long::compare).orElse(null),
                    survey.problems(group), survives.isPresent() ? survives.getAsInt() : null);
        }
        return withWarnings(output, survey);
    }

    static Output show(long group, GroupSurvey survey) {
        Output output = new Output("member", "role", "version", "generation", "term", "commit",
                "applied", "lag", "contact_ms", "problems", "addresses");
        GroupDetails latest = survey.latest(group).orElseThrow();
        ConfState members = latest.status().confState();
        Map<Long, GroupDetails> views = survey.members(group).stream()
                .collect(Collectors.toMap(one -> one.status().memberId(), one -> one));
        Set<Long> ids = new TreeSet<>(views.keySet());
        List.of(members.voters(), members.votersOutgoing(), members.learners())
                .forEach(ids::addAll);
        for (long id : ids) {
            Optional<FollowerDetails> follower = latest.followers().stream()
                    .filter(one -> one.memberId() == id).findFirst();
            Long lag = follower.map(FollowerDetails::lagEntries).orElse(null);
            Long contactMillis = follower.map(one -> one.sinceContact().toMillis()).orElse(null);
            GroupDetails view = views.get(id);
            List<GroupProblem> problems = survey.problems(group, id);
            if (view == null) {
                output.row(hex(id), survey.hosts().containsKey(id) ? "not started" : "no answer",
                        null, null, null, null, null, lag, contactMillis, problems,
                        survey.addresses(group, id));
            } else {
                RaftStatus status = view.status();
                output.row(hex(id), role(status, survey.leaderId(group)), view.version(),
                        view.generation(), status.term(),
                        status.commit(), status.applied(), lag, contactMillis, problems,
                        survey.addresses(group, id));
                view.problems().forEach(
                        problem -> output.note("member " + hex(id) + ": " + problem.explanation()));
            }
        }
        explanations(survey, group, GroupProblem.VOTER_MISSING).forEach(output::note);
        output.note(explanations(survey, group, GroupProblem.NO_MAJORITY).findFirst()
                .orElseGet(() -> margin(survey.survivableFailures(group))));
        return withWarnings(output, survey);
    }

    private static String margin(OptionalInt survives) {
        if (survives.isEmpty()) {
            return "too few hosts answer to tell how many more failures the group survives";
        }
        return switch (survives.getAsInt()) {
            case 0 -> "the group survives no further failure";
            case 1 -> "the group survives 1 more failure";
            default -> "the group survives " + survives.getAsInt() + " more failures";
        };
    }

    private static String role(RaftStatus status, long leader) {
        if (status.stopped()) {
            return "stopped";
        }
        if (status.isLeader() && status.memberId() != leader) {
            return "stale-leader";
        }
        return status.confState().learners().contains(status.memberId())
                ? "learner"
                : status.role().name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static Output members(long group, ConfState members) {
        return new Output("group", "voters", "learners").row(group, hex(members.voters()),
                hex(members.learners()));
    }

    static Output addresses(long group, Member member) {
        return new Output("group", "member", "addresses").row(group, hex(member.id()),
                member.addresses());
    }

    static Output leader(long group, long leader) {
        return new Output("group", "leader").row(group, hex(leader));
    }

    static Output snapshots(long group, Map<Long, AppliedState> taken, GroupSurvey survey) {
        Output output = new Output("group", "member", "term", "index");
        taken.forEach((member, at) -> output.row(group, hex(member), at.last().term(), at.index()));
        return withWarnings(output, survey);
    }

    static Output export(long group, long member, String name, GroupExport export) {
        return new Output("group", "member", "file", "term", "index", "uncommitted", "history")
                .row(group, hex(member), name, export.last().term(), export.last().index(),
                        export.uncommittedCount(), hex(export.history()));
    }

    static Output comparison(long group, StateComparison found) {
        Output output = new Output("group", "member", "index", "checksum", "result");
        found.checksums()
                .forEach((member, checksum) -> output.row(group, hex(member), found.index(),
                        "%08x".formatted(checksum),
                        found.differing().contains(member) ? "differs" : "equal"));
        found.missing()
                .forEach(member -> output.row(group, hex(member), found.index(), null, "missing"));
        if (!found.differing().isEmpty()) {
            output.fail("the states of these members differ: "
                    + String.join(",", hex(found.differing())));
        }
        if (!found.missing().isEmpty()) {
            output.fail(
                    "these members are down or too slow, or run another version: "
                            + String.join(",", hex(found.missing())));
        }
        return output;
    }

    static Output withWarnings(Output output, GroupSurvey survey) {
        survey.unanswered()
                .forEach((address, why) -> output.warn("no answer from " + address + ": " + why));
        for (long group : survey.groups()) {
            explanations(survey, group, GroupProblem.GENERATIONS_DIFFER)
                    .forEach(why -> output.warn("ALARM for group " + group + ": " + why));
        }
        return output;
    }

    private static Stream<String> explanations(GroupSurvey survey, long group, String kind) {
        return survey.problems(group).stream().filter(problem -> problem.kind().equals(kind))
                .map(GroupProblem::explanation);
    }

    private static String hex(long id) {
        return Long.toHexString(id);
    }

    private static List<String> hex(Collection<Long> ids) {
        return ids.stream().map(Long::toHexString).toList();
    }
}
