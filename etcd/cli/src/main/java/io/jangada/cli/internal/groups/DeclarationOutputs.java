// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.groups;

import io.jangada.client.PlannedDeclaration;
import java.util.List;

/** What {@code jangada groups declare-new} prints. */
final class DeclarationOutputs {
    private DeclarationOutputs() {}

    static Output plan(long group, PlannedDeclaration plan) {
        Output output = table(group, plan);
        output.note("Checked the hosts " + hex(plan.hosts()) + ", and found no sign that group "
                + group
                + " ever had a leader. If the application has other hosts, add them to --hosts.");
        output.note("Members " + hex(plan.waiting())
                + " would start to vote. Their hosts have lost data in the past. If that data included writes to"
                + " this group, the group would start over without those writes.");
        output.note(
                "Nothing has changed yet. If you are certain that the group has never run, run the command again with --confirm "
                        + plan.id());
        return output;
    }

    static Output declared(long group, PlannedDeclaration plan) {
        Output output = table(group, plan);
        output.note("Group " + group
                + " is now marked as a new group that has never run. It will elect a leader once a majority of its"
                + " initial members is running."
                + " Check with: jangada groups show "
                + group);
        return output;
    }

    private static Output table(long group, PlannedDeclaration plan) {
        return new Output("group", "generation", "founders", "waiting", "hosts", "plan").row(group,
                plan.generation(), hex(plan.founders()), hex(plan.waiting()), hex(plan.hosts()),
                plan.id());
    }

    private static List<String> hex(List<Long> ids) {
        return ids.stream().map(Long::toHexString).toList();
    }
}
