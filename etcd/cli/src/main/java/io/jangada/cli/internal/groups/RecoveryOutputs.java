// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.groups;

import io.jangada.client.GroupSurvey;
import io.jangada.client.PlannedRecovery;
import io.jangada.client.internal.PlanId;
import java.util.List;

/** What {@code jangada groups recover} prints: the figures, their meaning, and the operator's next step. */
final class RecoveryOutputs {
    private RecoveryOutputs() {}

    static Output plan(long group, PlannedRecovery plan, GroupSurvey survey) {
        String member = Long.toHexString(plan.member());
        List<String> missing = plan.missing().stream().map(Long::toHexString).toList();
        Output output = new Output("group", "member", "generation", "commit", "term", "index",
                "missing", "abandoned_generations", "plan")
                .row(group, member, plan.generation(), plan.commit(), plan.last().term(),
                        plan.last().index(), missing,
                        plan.abandonedGenerations(), plan.id());
        output.note("Member " + member
                + " would go on alone, with all writes up to index "
                + plan.last().index() + " of its log.");
        if (!missing.isEmpty()) {
            output.note("You would lose any other writes that the missing members " + missing
                    + " have acknowledged. If those members might come back, wait for them.");
        }
        output.note(
                "Nothing has changed yet, and you cannot undo a recovery. To recover, run the command again with --confirm "
                        + plan.id());
        if (!plan.abandonedGenerations().isEmpty()) {
            output.warn(
                    "this group has been recovered before. This plan replaces the following recoveries, and"
                            + " discards all writes made after them (listed by generation number): "
                            + plan.abandonedGenerations());
        }
        plan.missing().stream().filter(survey.hosts()::containsKey)
                .forEach(id -> output.warn("the host of the missing member "
                        + Long.toHexString(id)
                        + " is up, so you may not need a recovery. Check that host first. If it has the group's"
                        + " data, start or reconnect the group there. If it reports lost data, check that it uses"
                        + " the right volume"));
        return GroupOutputs.withWarnings(output, survey);
    }

    static Output recovered(long group, PlanId plan, boolean serves) {
        String member = Long.toHexString(plan.member());
        Output output = new Output("group", "member", "generation", "serves").row(group, member,
                plan.generation(), serves);
        output.note(serves
                ? "Group " + group + " is recovered, and serves on member " + member
                        + "."
                : "Group " + group
                        + " is recovered, but does not serve yet. Next, restart the application that hosts member "
                        + member
                        + ", or have that application start the group. Wait until the group has a leader.");
        output.note("To bring an old member back, add its host to --hosts, and then:");
        output.note(
                "  1. Save the member's writes: jangada groups export " + group
                        + " NAME --member MEMBER");
        output.note(
                "  2. In that member's application, destroy the group and delete the group's state. Then start the"
                        + " group with GroupStart.JOIN.");
        output.note("  3. Add the member: jangada groups add " + group + " MEMBER ADDRESS");
        return output;
    }
}
