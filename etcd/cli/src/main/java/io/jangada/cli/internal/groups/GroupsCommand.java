// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.groups;

import io.jangada.client.AdminClient;
import io.jangada.client.GroupSurvey;
import io.jangada.client.internal.PlanId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.GroupDetails;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftStatus;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for an {@link AdminClient}: docs/library/administration.md. */
@Command(name = "groups", description = "Administer the Raft groups of an application that embeds Jangada.", mixinStandardHelpOptions = true)
public final class GroupsCommand {
    private static final String GROUP = "Group number.";
    private static final String MEMBER = "Hexadecimal member ID.";
    private static final String ADDRESS = "Peer address, as HOST:PORT.";

    @Command(name = "list", description = "List each group's leader, problems and remaining fault tolerance.", mixinStandardHelpOptions = true)
    int list(@Mixin GroupsOptions options) throws IOException, InterruptedException {
        return options.run(admin -> GroupOutputs.list(admin.list()));
    }

    @Command(name = "show", description = "Show each member's address, lag and last contact, and any problems.", mixinStandardHelpOptions = true)
    int show(@Mixin GroupsOptions options,
            @Parameters(paramLabel = "GROUP", description = GROUP) long group)
            throws IOException, InterruptedException {
        return options.run(admin -> GroupOutputs.show(group, admin.show(group)));
    }

    @Command(name = "add", description = "Add a member to a group. First, your application must start the group on the new member's machine, in join mode (GroupStart.JOIN).", mixinStandardHelpOptions = true)
    int add(@Mixin GroupsOptions options,
            @Parameters(paramLabel = "GROUP", description = GROUP) long group,
            @Parameters(paramLabel = "MEMBER", description = MEMBER) String member,
            @Parameters(paramLabel = "ADDRESS", description = ADDRESS) String address,
            @Option(names = "--learner", description = "Add a non-voting learner.") boolean isLearner)
            throws IOException, InterruptedException {
        Member added = member("MEMBER", member, address);
        return options.run(admin -> GroupOutputs.members(group,
                isLearner ? admin.addLearner(group, added) : admin.addVoter(group, added)));
    }

    @Command(name = "update", description = "Change a member's address.", mixinStandardHelpOptions = true)
    int update(@Mixin GroupsOptions options,
            @Parameters(paramLabel = "GROUP", description = GROUP) long group,
            @Parameters(paramLabel = "MEMBER", description = MEMBER) String member,
            @Parameters(paramLabel = "ADDRESS", description = ADDRESS) String address)
            throws IOException, InterruptedException {
        Member updated = member("MEMBER", member, address);
        return options.run(admin -> {
            admin.update(group, updated);
            return GroupOutputs.addresses(group, updated);
        });
    }

    @Command(name = "remove", description = "Remove a member.", mixinStandardHelpOptions = true)
    int remove(@Mixin GroupsOptions options,
            @Parameters(paramLabel = "GROUP", description = GROUP) long group,
            @Parameters(paramLabel = "MEMBER", description = MEMBER) String member)
            throws IOException, InterruptedException {
        long id = GroupsOptions.id("MEMBER", member);
        return options.run(admin -> GroupOutputs.members(group, admin.remove(group, id)));
    }

    @Command(name = "move", description = "Replace the voter FROM with the new member TO. First, your application must start the group on the new member's machine, in join mode (GroupStart.JOIN).", mixinStandardHelpOptions = true)
    int move(@Mixin GroupsOptions options,
            @Parameters(paramLabel = "GROUP", description = GROUP) long group,
            @Parameters(paramLabel = "FROM", description = MEMBER) String from,
            @Parameters(paramLabel = "TO", description = MEMBER) String to,
            @Parameters(paramLabel = "ADDRESS", description = ADDRESS) String address)
            throws IOException, InterruptedException {
        long leaving = GroupsOptions.id("FROM", from);
        Member added = member("TO", to, address);
        return options.run(admin -> GroupOutputs.members(group, admin.move(group, leaving, added)));
    }

    @Command(name = "transfer", description = "Transfer leadership to a voter.", mixinStandardHelpOptions = true)
    int transfer(@Mixin GroupsOptions options,
            @Parameters(paramLabel = "GROUP", description = GROUP) long group,
            @Parameters(paramLabel = "MEMBER", description = MEMBER) String member)
            throws IOException, InterruptedException {
        long id = GroupsOptions.id("MEMBER", member);
        return options.run(admin -> {
            admin.transferLeadership(group, id);
            return GroupOutputs.leader(group, id);
        });
    }

    @Command(name = "snapshot", description = "Take a snapshot and compact the log.", mixinStandardHelpOptions = true)
    int snapshot(@Mixin GroupsOptions options,
            @Parameters(paramLabel = "GROUP", description = GROUP) long group,
            @Option(names = "--member", paramLabel = "ID", description = "Take the snapshot only on this member (default: on all members that run the group).") @Nullable String member)
            throws IOException, InterruptedException {
        return options.run(admin -> {
            GroupSurvey survey = admin.show(group);
            List<Long> running = survey.members(group).stream().map(GroupDetails::status)
                    .filter(one -> !one.stopped() && one.applied() > 0).map(RaftStatus::memberId)
                    .toList();
            Map<Long, AppliedState> taken = new TreeMap<>();
            for (long id : member != null || running.isEmpty()
                    ? List.of(chosen(survey, group, member))
                    : running) {
                taken.put(id, admin.takeSnapshot(group, id));
            }
            return GroupOutputs.snapshots(group, taken, survey);
        });
    }

    @Command(name = "export", description = "Back up a group to a file. A member writes the file to the export directory on its own machine.", mixinStandardHelpOptions = true)
    int export(@Mixin GroupsOptions options,
            @Parameters(paramLabel = "GROUP", description = GROUP) long group,
            @Parameters(paramLabel = "NAME", description = "File name. Overwrites an existing file.") String name,
            @Option(names = "--member", paramLabel = "ID", description = "Member to export (default: the leader, or the member with the latest log).") @Nullable String member)
            throws IOException, InterruptedException {
        return options.run(admin -> {
            long id = chosen(admin.show(group), group, member);
            return GroupOutputs.export(group, id, name, admin.export(group, id, name));
        });
    }

    @Command(name = "compare", description = "Compare the state machines of a group's members. The command fails unless all members hold the same data.", mixinStandardHelpOptions = true)
    int compare(@Mixin GroupsOptions options,
            @Parameters(paramLabel = "GROUP", description = GROUP) long group)
            throws IOException, InterruptedException {
        return options.run(admin -> GroupOutputs.comparison(group, admin.compare(group)));
    }

    @Command(name = "recover", description = "Print a disaster recovery plan for a group that has lost quorum. Pass --confirm to execute the plan. A recovery may lose writes.", mixinStandardHelpOptions = true)
    int recover(@Mixin GroupsOptions options,
            @Parameters(paramLabel = "GROUP", description = GROUP) long group,
            @Option(names = "--member", paramLabel = "ID", description = "Surviving member to recover from (default: the one with the most up-to-date log).") @Nullable String member,
            @Option(names = "--confirm", paramLabel = "PLAN", description = "Execute the plan with this ID, unless the plan is outdated.") @Nullable String plan)
            throws IOException, InterruptedException {
        Long survivor = member == null ? null : GroupsOptions.id("--member", member);
        if (plan == null) {
            return options.run(admin -> RecoveryOutputs.plan(group,
                    survivor == null
                            ? admin.planRecovery(group)
                            : admin.planRecovery(group, survivor),
                    admin.show(group)));
        }
        PlanId confirmed = PlanId.parse(plan);
        if (survivor != null && survivor != confirmed.member()) {
            throw CommandFailure.error(
                    "the plan " + plan + " is not for member " + member + ": omit --member, or"
                            + " run the command without --confirm to get a plan for that member");
        }
        return options.run(
                admin -> RecoveryOutputs.recovered(group, confirmed, admin.recover(group, plan)));
    }

    @Command(name = "declare-new", description = "Allow a new group to elect its first leader. After a host has lost data, its members can refuse to vote even in a new group (reported as lost-data). This command checks that no host has a record of the group ever running, and prints a plan. Pass --confirm to execute the plan.", mixinStandardHelpOptions = true)
    int declareNew(@Mixin GroupsOptions options,
            @Parameters(paramLabel = "GROUP", description = GROUP) long group,
            @Option(names = "--confirm", paramLabel = "PLAN", description = "Confirm that the group has never run, and execute the plan with this ID.") @Nullable String plan)
            throws IOException, InterruptedException {
        return options.run(admin -> plan == null
                ? DeclarationOutputs.plan(group, admin.planDeclaration(group))
                : DeclarationOutputs.declared(group, admin.declareNew(group, plan)));
    }

    private static Member member(String name, String id, String address) {
        return new Member(GroupsOptions.id(name, id), List.of(GroupsOptions.address(address)));
    }

    private static long chosen(GroupSurvey survey, long group, @Nullable String member) {
        long id = member == null
                ? survey.latest(group).orElseThrow().status().memberId()
                : GroupsOptions.id("--member", member);
        if (survey.members(group).stream().noneMatch(one -> one.status().memberId() == id)) {
            throw CommandFailure.error("member " + Long.toHexString(id)
                    + " does not respond, or has not started group " + group
                    + ": check it with jangada groups show " + group);
        }
        return id;
    }
}
