// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import static java.util.Objects.requireNonNull;

import io.jangada.client.internal.AdminAnswers;
import io.jangada.client.internal.AdminCall;
import io.jangada.client.internal.Failure;
import io.jangada.client.internal.Outcome;
import io.jangada.network.HostPort;
import io.jangada.raftnode.GroupDetails;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.status.internal.Declaration;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The operator's side of declaring a group new. One founder asks the other hosts over the peer network, so the operator needs access only
 * to that founder. But the operator may name hosts that no peer knows, and those can refuse too. The methods block.
 */
record RemoteDeclaration(RaftClient client, long group, GroupSurvey survey, List<HostPort> seeds,
        Duration timeout) {

    PlannedDeclaration plan() throws AdminException, InterruptedException {
        Map<HostPort, String> silent = new LinkedHashMap<>(survey.unanswered());
        silent.keySet().retainAll(seeds);
        if (!silent.isEmpty()) {
            throw refusal(
                    "a host that did not respond may have data of the group: "
                            + Surveyor.describe(silent) + ". Retry when that host is reachable");
        }
        Declaration plan = planOn(founder());
        Set<Long> asked = new TreeSet<>(plan.hosts());
        for (long id : survey.hosts().keySet()) {
            if (!asked.contains(id)) {
                Declaration apart = planOn(id);
                if (!apart.founders().isEmpty()) {
                    throw refusal(
                            "the group was bootstrapped twice, by separate sets of members. Check the initial"
                                    + " members configured on these hosts: "
                                    + apart.founders().stream().map(Long::toHexString).toList());
                }
                asked.addAll(apart.hosts());
            }
        }
        if (plan.waiting().isEmpty()) {
            throw refusal(
                    "there is nothing to do, because no running initial member has stopped voting after a data loss");
        }
        return new PlannedDeclaration(plan, asked);
    }

    PlannedDeclaration confirm(String planId) throws AdminException, InterruptedException {
        List<Long> asked = plan().hosts();
        var call = new AdminCall(AdminCall.Verb.DECLARE_NEW, 0, List.of(), planId, timeout);
        return new PlannedDeclaration(ask(founder(), call), asked);
    }

    /* A member that joins has no log, and may not know the generation. */
    private long founder() throws AdminException {
        return survey.members(group).stream().map(GroupDetails::status)
                .max(Comparator.comparing(RaftStatus::last))
                .orElseThrow(() -> AdminClient.notFound(group, survey)).memberId();
    }

    private Declaration planOn(long host) throws AdminException, InterruptedException {
        return ask(host, new AdminCall(AdminCall.Verb.PLAN_DECLARATION, timeout));
    }

    private Declaration ask(long host, AdminCall call) throws AdminException, InterruptedException {
        Outcome outcome = AdminClient.ask(client, requireNonNull(survey.hosts().get(host)), group,
                call);
        if (outcome instanceof Outcome.Failed(Failure failure, String why)) {
            boolean onlyPlans = call.verb() == AdminCall.Verb.PLAN_DECLARATION;
            throw new AdminException(
                    onlyPlans && failure.leavesDoubt() ? Failure.UNREACHABLE : failure, why);
        }
        return AdminClient.decode(outcome, AdminAnswers::declaration);
    }

    private AdminException refusal(String why) {
        return new AdminException(Failure.INVALID,
                "cannot declare that group " + group + " has never run: " + why);
    }
}
