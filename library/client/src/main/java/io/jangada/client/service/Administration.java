// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.service;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.jangada.client.internal.AdminAnswers;
import io.jangada.client.internal.AdminCall;
import io.jangada.client.internal.Failure;
import io.jangada.client.internal.Operation;
import io.jangada.client.internal.Outcome;
import io.jangada.client.internal.PlanId;
import io.jangada.client.internal.PlanSummary;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.ChangeRefusal;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.GroupDetails;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.TransferResult;
import io.jangada.raftnode.internal.GroupInternals;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the calls of operators on all groups of a host, served or not. Belongs to the service's loop; the groups' threads convert the results. */
final class Administration {
    private static final Logger LOGGER = System.getLogger(ClientService.class.getName());
    /** An unfinished export ends in ".part". */
    private static final Pattern FILE_NAME = Pattern
            .compile("[A-Za-z0-9][A-Za-z0-9._-]{0,127}(?<!\\.part)");

    private final RaftHost host;
    /** Null if administration is off. */
    private final @Nullable AdminAccess access;
    private final KnownHosts known;
    private final Warnings warnings;
    private final ConfirmedRecoveries recoveries;
    private final Set<String> openExports = ConcurrentHashMap.newKeySet();

    Administration(RaftHost host, @Nullable AdminAccess access, KnownHosts known,
            Warnings warnings, Executor blocking) {
        this.host = host;
        this.access = access;
        this.known = known;
        this.warnings = warnings;
        recoveries = new ConfirmedRecoveries(host, access, blocking);
    }

    /** The future never completes exceptionally. */
    CompletableFuture<Outcome> run(long group, Operation.Admin operation, Caller caller) {
        if (access == null || !access.allows(caller)) {
            warnings.warn("refused an unauthorized administration request", "from=" + caller);
            return failed(Failure.DENIED,
                    access == null
                            ? "administration is off on this host; enable it with ClientService.Builder.admin"
                            : "this caller may not administer the host; see the host's AdminAccess setting");
        }
        try {
            return run(group, AdminCall.of(operation), caller)
                    .exceptionally(wrapped -> new Outcome.Failed(Failure.INVALID,
                            describe(requireNonNullElse(wrapped.getCause(), wrapped))));
        } catch (RuntimeException invalid) {
            return failed(Failure.INVALID, "the call is invalid: " + describe(invalid));
        }
    }

    private CompletableFuture<Outcome> run(long group, AdminCall call, Caller caller) {
        if (call.verb() == AdminCall.Verb.LIST || call.verb() == AdminCall.Verb.SHOW) {
            return CompletableFuture.completedFuture(call.verb() == AdminCall.Verb.SHOW
                    ? page(Stream.of(group), known.lastMembers(group))
                    : page(host.startedGroups().stream().filter(id -> id >= group), List.of()));
        }
        if (call.verb() == AdminCall.Verb.RECOVER) {
            PlanId plan = PlanId.parse(call.name());
            LOGGER.log(Level.INFO, "administration call=RECOVER group=" + group + " plan=" + plan
                    + " from=" + caller);
            return recoveries.confirm(group, plan);
        }
        if (call.verb() == AdminCall.Verb.PLAN_DECLARATION) {
            LOGGER.log(Level.INFO,
                    "administration call=PLAN_DECLARATION group=" + group + " from=" + caller);
            return GroupInternals.planDeclaration(host, group)
                    .thenApply(plan -> done(AdminAnswers.encode(plan)));
        }
        RaftNode<?> node = host.node(group).orElse(null);
        if (node == null) {
            return failed(Failure.NOT_HERE, "the host has not started group " + group);
        }
        LOGGER.log(Level.INFO,
                "administration call=" + call.verb() + " group=" + group + " leaving="
                        + Long.toHexString(call.leaving())
                        + " members="
                        + call.members().stream().map(one -> Long.toHexString(one.id())).toList()
                        + " from=" + caller);
        return switch (call.verb()) {
            case ADD_VOTER ->
                changed(node.membership().addVoter(call.members().getFirst(), call.within()));
            case ADD_LEARNER -> changed(node.membership().addLearner(call.members().getFirst()));
            case UPDATE ->
                changed(node.membership().update(call.members().getFirst(), Bytes.EMPTY));
            case REMOVE -> changed(node.membership().remove(call.leaving()));
            case MOVE -> changed(node.membership().move(call.leaving(), call.members().getFirst(),
                    call.within()));
            case TRANSFER -> transfer(node, call.members().getFirst().id());
            case SNAPSHOT -> node.takeSnapshot().thenApply(at -> done(AdminAnswers.encode(at)));
            case EXPORT -> export(node, call.name());
            case COMPARE -> node.compareMembers(call.within())
                    .thenApply(found -> done(AdminAnswers.encode(found)));
            case PLAN_RECOVERY ->
                node.planRecovery().thenApply(plan -> done(PlanSummary.of(host, plan).answer()));
            case DECLARE_NEW -> GroupInternals.declareNew(host, group, call.name())
                    .thenApply(plan -> done(AdminAnswers.encode(plan)));
            case LIST, SHOW, RECOVER, PLAN_DECLARATION ->
                throw new IllegalStateException("internal error: " + call.verb()
                        + " must be handled by the host, not by a group; please report this error");
        };
    }

    /** @param formerMembers where to search if this host has none of the groups */
    private Outcome page(Stream<Long> groups, List<Member> formerMembers) {
        List<RaftNode<?>> nodes = groups.flatMap(id -> host.node(id).stream())
                .limit(AdminAnswers.PAGE_GROUPS_MAX).toList();
        List<GroupDetails> details = new ArrayList<>();
        Map<Long, List<Member>> rosters = new TreeMap<>();
        for (RaftNode<?> node : nodes) {
            details.add(node.details());
            rosters.put(details.getLast().group(), node.members());
        }
        List<Member> members = nodes.isEmpty()
                ? formerMembers
                : rosters.values().stream().flatMap(List::stream).distinct().toList();
        return done(AdminAnswers.encode(
                new AdminAnswers.Page(host.memberId(), details, known.locate(members), rosters)));
    }

    private static CompletableFuture<Outcome> changed(CompletableFuture<ChangeResult> change) {
        return change.thenApply(result -> switch (result) {
            case ChangeResult.Done(ConfState members) -> done(AdminAnswers.encode(members));
            // A member that has not caught up has had all the caller's time.
            case ChangeResult.Refused refused when refused
                    .reason() == ChangeRefusal.NOT_CAUGHT_UP ->
                new Outcome.Failed(Failure.INVALID,
                        refused.explanation()
                                + ": check that member's address, start the group on its host with"
                                + " GroupStart.JOIN, and retry. Alternatively, remove the member");
            case ChangeResult.Refused refused ->
                new Outcome.Failed(refused.reason().mayRetry() ? Failure.REFUSED : Failure.INVALID,
                        refused.reason().name().toLowerCase(Locale.ROOT).replace('_', ' ') + ": "
                                + refused.explanation());
            case ChangeResult.Unknown unknown ->
                new Outcome.Failed(Failure.UNKNOWN,
                        "the membership change may or may not take effect (" + unknown.cause()
                                + "); check the group's members");
        });
    }

    private static CompletableFuture<Outcome> transfer(RaftNode<?> node, long to) {
        if (!node.status().confState().voters().contains(to)) {
            return failed(Failure.INVALID, "cannot transfer leadership to member "
                    + Long.toHexString(to) + ", because it is not a voter");
        }
        if (node.status().leader() == to) {
            return CompletableFuture.completedFuture(done(Bytes.EMPTY));
        }
        return node.transferLeadership(to).thenApply(result -> switch (result) {
            case TransferResult.Transferred _ -> done(Bytes.EMPTY);
            case TransferResult.Refused refused ->
                new Outcome.Failed(Failure.REFUSED,
                        "the leadership transfer was refused: " + refused.reason());
            // The leader takes no commands during a transfer, so the client must not repeat it.
            case TransferResult.TimedOut _ -> new Outcome.Failed(Failure.RESULT_LOST,
                    "the leadership transfer to member " + Long.toHexString(to)
                            + " timed out; check which member leads now");
        });
    }

    private CompletableFuture<Outcome> export(RaftNode<?> node, String name) {
        Optional<Path> directory = requireNonNull(access).exportDirectory();
        if (directory.isEmpty()) {
            return failed(Failure.INVALID,
                    "the host has no export directory; set one with AdminAccess.withExportDirectory");
        }
        if (!FILE_NAME.matcher(name).matches()) {
            return failed(Failure.INVALID, "the name \"" + name
                    + "\" must have 1 to 128 letters, digits, dots, hyphens and underscores, start with a letter"
                    + " or a digit, and not end in .part");
        }
        if (!openExports.add(name)) {
            return failed(Failure.REFUSED, "the host is still writing an earlier export named "
                    + name + "; wait, or choose a different name");
        }
        return node.export(directory.get().resolve(name))
                .whenComplete((_, _) -> openExports.remove(name))
                .thenApply(export -> done(AdminAnswers.encode(export)));
    }

    private static String describe(Throwable failure) {
        return failure instanceof IOException || failure.getMessage() == null
                ? failure.toString()
                : failure.getMessage();
    }

    static Outcome done(Bytes result) {
        return new Outcome.Done(0, result);
    }

    static CompletableFuture<Outcome> failed(Failure failure, String why) {
        return CompletableFuture.completedFuture(new Outcome.Failed(failure, why));
    }
}
