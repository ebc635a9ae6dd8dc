// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.groups;

import io.jangada.client.PlannedDeclaration;
import java.util.List;

/** What {@code jangada groups declare-new} prints. */
final class DeclarationOutputs {
    private DeclarationOutputs() {}

    static Output plan(long group, PlannedDeclaration plan) {
        Output output = table(group, plan);
        output.note("The hosts " + hex(plan.hosts()) + " have no evidence that group " + group
                + " ever had a leader. If a host is missing here, add it to --hosts.");
        output.note("The members " + hex(plan.waiting())
                + " would vote without a repair. If the group has run on their lost disks, it would begin again without its writes.");
        output.note(
                "Nothing has changed yet. Only if you know that the group is new, repeat the command with --confirm "
                        + plan.id());
        return output;
    }

    static Output declared(long group, PlannedDeclaration plan) {
        Output output = table(group, plan);
        output.note("Group " + group
                + " is declared new, and elects a leader once a majority of its founders runs: see jangada groups show "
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
