// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import io.jangada.client.internal.AdminAnswers;
import io.jangada.client.internal.AdminCall;
import io.jangada.client.internal.Failure;
import io.jangada.client.internal.HostAddress;
import io.jangada.client.internal.Outcome;
import io.jangada.client.internal.Placement;
import io.jangada.network.HostPort;
import io.jangada.raftnode.GroupDetails;
import io.jangada.raftnode.Member;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Asks the seeds about their groups, then the other members of those groups, and so on. For one survey in one thread, which it blocks. */
final class Surveyor {
    private record Question(HostPort address, boolean isFirstPage,
            CompletableFuture<Outcome> outcome) {}

    private final RaftClient client;
    private final AdminCall call;
    private final long firstGroup;
    private final ArrayDeque<Question> open = new ArrayDeque<>();
    private final Set<HostPort> asked = new HashSet<>();
    private final Set<HostAddress> named = new LinkedHashSet<>();
    private final Map<Long, HostPort> answered = new TreeMap<>();
    private final Map<HostPort, Outcome.Failed> failures = new LinkedHashMap<>();
    /** Each view, with the addresses that came with it. */
    private final Map<GroupDetails, List<Member>> rosters = new HashMap<>();

    /** @param call lists the groups from {@code firstGroup} on, or shows that one */
    Surveyor(RaftClient client, AdminCall call, long firstGroup) {
        this.client = client;
        this.call = call;
        this.firstGroup = firstGroup;
    }

    /** Throws if no host answers. */
    GroupSurvey survey(Collection<HostPort> seeds) throws AdminException, InterruptedException {
        seeds.forEach(this::maybeAsk);
        while (!open.isEmpty()) {
            take(open.remove());
            if (open.isEmpty()) { // A seed may reach a member under another name.
                named.stream().filter(host -> !answered.containsKey(host.memberId()))
                        .map(HostAddress::address).forEach(this::maybeAsk);
            }
        }
        Map<HostPort, String> unanswered = new LinkedHashMap<>();
        failures.forEach((address, failed) -> unanswered.put(address, failed.explanation()));
        if (answered.isEmpty()) {
            boolean isDenied = failures.values().stream()
                    .anyMatch(failed -> failed.failure() == Failure.DENIED);
            throw new AdminException(isDenied ? Failure.DENIED : Failure.UNREACHABLE,
                    describe(unanswered));
        }
        Map<Long, GroupVerdict> verdicts = verdicts();
        Map<Long, List<Member>> latestRosters = new HashMap<>();
        verdicts.forEach((group, verdict) -> latestRosters.put(group,
                rosters.getOrDefault(verdict.latest(), List.of())));
        retired(verdicts.values()).filter(address -> !seeds.contains(address))
                .forEach(unanswered::remove);
        return new GroupSurvey(verdicts, latestRosters, answered, unanswered);
    }

    private Map<Long, GroupVerdict> verdicts() {
        var answers = new GroupVerdict.Answers(
                answered.entrySet().stream().filter(host -> !failures.containsKey(host.getValue()))
                        .map(Map.Entry::getKey).collect(Collectors.toSet()),
                named.stream().filter(this::refuses).map(HostAddress::memberId)
                        .collect(Collectors.toSet()));
        return rosters.keySet().stream().collect(Collectors.groupingBy(GroupDetails::group,
                Collectors.collectingAndThen(Collectors.toList(),
                        views -> new GroupVerdict(views, answers))));
    }

    /** The services that only outdated views name, such as the view of a removed member. */
    private Stream<HostPort> retired(Collection<GroupVerdict> verdicts) {
        Set<Long> members = verdicts.stream().map(one -> one.latest().status().confState())
                .flatMap(now -> Stream.of(now.voters(), now.votersOutgoing(), now.learners()))
                .flatMap(List::stream).collect(Collectors.toSet());
        Set<HostPort> inUse = named.stream()
                .filter(host -> members.isEmpty() || members.contains(host.memberId()))
                .map(HostAddress::address).collect(Collectors.toSet());
        return asked.stream()
                .filter(address -> !inUse.contains(address) && !answered.containsValue(address));
    }

    private boolean refuses(HostAddress host) {
        Outcome.Failed failed = failures.get(host.address());
        return failed != null && failed.failure() != Failure.UNREACHABLE
                && failed.failure() != Failure.UNKNOWN;
    }

    static String describe(Map<HostPort, String> unanswered) {
        return unanswered.entrySet().stream().map(host -> host.getKey() + ": " + host.getValue())
                .collect(Collectors.joining("; "));
    }

    private void maybeAsk(HostPort address) {
        if (asked.size() < Placement.HOSTS_MAX && asked.add(address)) {
            ask(address, firstGroup);
        }
    }

    private void ask(HostPort address, long group) {
        open.add(new Question(address, group == firstGroup,
                client.ask(address, group, call.operation(), call.within())));
    }

    private void take(Question question) throws AdminException, InterruptedException {
        Outcome outcome = AdminClient.await(question.outcome());
        if (outcome instanceof Outcome.Failed failed) {
            failures.put(question.address(), failed);
            return;
        }
        AdminAnswers.Page page = AdminClient.decode(outcome, AdminAnswers::page);
        if (answered.putIfAbsent(page.memberId(), question.address()) != null
                && question.isFirstPage()) {
            return;
        }
        page.groups().forEach(
                view -> rosters.put(view, page.rosters().getOrDefault(view.group(), List.of())));
        named.addAll(page.hosts());
        if (page.groups().size() == AdminAnswers.PAGE_GROUPS_MAX
                && page.groups().getLast().group() < Long.MAX_VALUE) {
            ask(question.address(), page.groups().getLast().group() + 1);
        }
    }
}
