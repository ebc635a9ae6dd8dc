// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import io.jangada.client.internal.AdminCall;
import io.jangada.client.internal.Failure;
import io.jangada.client.internal.Outcome;
import io.jangada.client.internal.PlanId;
import io.jangada.client.internal.PlanSummary;
import io.jangada.network.HostPort;
import io.jangada.raftnode.GroupDetails;
import io.jangada.raftnode.GroupProblem;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.wire.internal.FieldReader;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/**
 * The operator's side of a recovery in place. The survivor decides whether it may recover. But it may only be partitioned from members that
 * the operator reaches, so the survey can refuse too. Nothing is retried, because the survey would be outdated. The methods block.
 */
record RemoteRecovery(RaftClient client, long group, GroupSurvey survey, Duration timeout) {

    /** Plans on the member that the survivors would choose: the latest log, and then the lowest ID. */
    PlannedRecovery plan() throws AdminException, InterruptedException {
        checkMajorityIsLost();
        RaftStatus best = survey.members(group).stream()
                .filter(one -> GroupVerdict.hasState(one)
                        && !GroupVerdict.reports(one, GroupProblem.REMOVED))
                .map(GroupDetails::status)
                .max(Comparator.comparing(RaftStatus::last).thenComparing(one -> !one.stopped())
                        .thenComparing(RaftStatus::memberId, Comparator.reverseOrder()))
                .orElseThrow(
                        () -> refusal(
                                "cannot be recovered, because none of the members that responded has the group's"
                                        + " data: check that all surviving members are running and reachable"));
        if (best.stopped()) { // After a recovery, a plan of an old member would give that recovery up.
            throw refusal("has stopped on member " + Long.toHexString(best.memberId())
                    + ", which has the newest known log. No recovery was planned. Check the problem that this"
                    + " member reports. Then start the group on all surviving members, or specify the"
                    + " member to recover from");
        }
        return plan(best.memberId());
    }

    PlannedRecovery plan(long member) throws AdminException, InterruptedException {
        checkMajorityIsLost();
        Outcome outcome = ask(member, new AdminCall(AdminCall.Verb.PLAN_RECOVERY, timeout));
        if (outcome instanceof Outcome.Failed(Failure failure, String why)) {
            throw failure.leavesDoubt()
                    ? new AdminException(Failure.UNREACHABLE, why
                            + "; retry, and allow enough time to plan the recovery. Set the timeout to at least"
                            + " the sum of three election timeouts, the group's proposal timeout and 3 s")
                    : new AdminException(failure, why);
        }
        return AdminClient.decode(outcome,
                in -> new PlannedRecovery(in.sizedBytes().toUtf8(), PlanSummary.read(in)));
    }

    /** Returns whether the group serves. */
    boolean confirm(PlanId plan) throws AdminException, InterruptedException {
        boolean isRepeated = survey.members(group).stream().anyMatch(
                one -> one.status().memberId() == plan.member()
                        && one.generation() == plan.generation());
        if (!isRepeated && !survey.groups().isEmpty()) {
            checkMajorityIsLost();
        }
        Outcome outcome = ask(plan.member(),
                new AdminCall(AdminCall.Verb.RECOVER, 0, List.of(), plan.toString(), timeout));
        if (outcome instanceof Outcome.Failed(Failure failure, String why)) {
            throw new AdminException(failure, why);
        }
        return AdminClient.decode(outcome, FieldReader::flag);
    }

    private void checkMajorityIsLost() throws AdminException {
        GroupVerdict verdict = survey.verdict(group)
                .orElseThrow(() -> AdminClient.notFound(group, survey));
        if (verdict.leader().isPresent()) {
            throw refusal(
                    "cannot be recovered while member " + Long.toHexString(survey.leaderId(group))
                            + " leads it: recovery is only for a group that has lost its quorum. Remove or replace"
                            + " the lost members instead");
        }
        if (verdict.spareCount().orElse(-1) >= 0) {
            throw refusal(
                    "cannot be recovered while a majority of its voters is running. If the voters fail to elect a"
                            + " leader, check their addresses and the network");
        }
    }

    private Outcome ask(long member, AdminCall call) throws InterruptedException {
        HostPort address = survey.hosts().get(member);
        return address == null
                ? new Outcome.Failed(Failure.UNREACHABLE, "member " + Long.toHexString(member)
                        + " is not among the hosts that responded" + AdminClient.silence(survey))
                : AdminClient.ask(client, address, group, call);
    }

    private AdminException refusal(String why) {
        return new AdminException(Failure.INVALID, "group " + group + " " + why);
    }
}
