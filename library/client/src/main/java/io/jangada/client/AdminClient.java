// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import io.jangada.client.internal.AdminAnswers;
import io.jangada.client.internal.AdminCall;
import io.jangada.client.internal.Failure;
import io.jangada.client.internal.Outcome;
import io.jangada.client.internal.PlanId;
import io.jangada.network.HostPort;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.GroupDetails;
import io.jangada.raftnode.GroupExport;
import io.jangada.raftnode.GroupProblem;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.Membership;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.StateComparison;
import io.jangada.raftnode.wire.internal.FieldReader;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Administers the groups of a cluster from another process; {@link RaftClient#admin} returns it. The hosts must allow that: see
 * {@code ClientService.Builder.admin}. A change goes to the group's leader, or through a follower if the leader's host does not answer.
 * The client repeats it until its timeout while the group cannot take it. Thread-safe; all methods block.
 */
public final class AdminClient {
    /** A host describes its groups without waiting for any of them. */
    private static final Duration SURVEY_WITHIN = Duration.ofSeconds(10);
    /** The time for a host's answer, after the host has waited as long as it may. */
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(2);

    private final RaftClient client;
    private final List<HostPort> seeds;
    private final Duration timeout;

    /**
     * A call for one member of a group.
     *
     * @param whom names that member in a message
     * @param call makes the call for the time that is left
     * @param reached the result, if the survey shows that an earlier attempt has succeeded
     */
    private record Job<T>(String whom, Function<GroupSurvey, Optional<GroupDetails>> member,
            Function<Duration, AdminCall> call, Function<FieldReader, T> result,
            Function<GroupSurvey, Optional<T>> reached) {}

    AdminClient(RaftClient client, List<HostPort> seeds, Duration timeout) {
        this.client = client;
        this.seeds = seeds;
        this.timeout = timeout;
    }

    /** Describes the groups of the seeds, and of all hosts that share a group with a described one. It wakes none. Throws if no host answers. */
    public GroupSurvey list() throws AdminException, InterruptedException {
        return survey(AdminCall.Verb.LIST, Long.MIN_VALUE, seeds);
    }

    /** Describes one group. Throws if no host that answers has started it. */
    public GroupSurvey show(long group) throws AdminException, InterruptedException {
        GroupSurvey survey = survey(AdminCall.Verb.SHOW, group, seeds);
        // The two generations of a recovered group do not name each other as members.
        if (survey.groups().isEmpty() || survey.members(group).stream()
                .anyMatch(one -> one.generation() > 0
                        || GroupVerdict.reports(one, GroupProblem.FAILED))) {
            survey = showOnAllHosts(group);
        }
        if (survey.groups().isEmpty()) {
            throw notFound(group, survey);
        }
        return survey;
    }

    private GroupSurvey showOnAllHosts(long group) throws AdminException, InterruptedException {
        GroupSurvey all = list();
        return survey(AdminCall.Verb.SHOW, group,
                Stream.of(seeds, all.hosts().values(), all.unanswered().keySet())
                        .flatMap(Collection::stream).toList());
    }

    static AdminException notFound(long group, GroupSurvey survey) {
        return survey.unanswered().isEmpty()
                ? new AdminException(Failure.NOT_HERE, "no known host has started group " + group)
                : new AdminException(Failure.UNREACHABLE,
                        "no responding host has started group " + group
                                + ", but it may be on a host that did not respond"
                                + silence(survey));
    }

    /** See {@link Membership#addVoter}. The member's host must have started the group with {@code GroupStart.JOIN}. Returns the new membership. */
    public ConfState addVoter(long group, Member member)
            throws AdminException, InterruptedException {
        return change(group, AdminCall.Verb.ADD_VOTER, 0, List.of(member));
    }

    /** See {@link Membership#addLearner(Member)}. Returns the new membership. */
    public ConfState addLearner(long group, Member member)
            throws AdminException, InterruptedException {
        return change(group, AdminCall.Verb.ADD_LEARNER, 0, List.of(member));
    }

    /** Changes the addresses at which {@code member} listens for its peers: see {@link Membership#update}. Returns the membership. */
    public ConfState update(long group, Member member) throws AdminException, InterruptedException {
        return change(group, AdminCall.Verb.UPDATE, 0, List.of(member));
    }

    /** See {@link Membership#remove}. Returns the new membership. */
    public ConfState remove(long group, long member) throws AdminException, InterruptedException {
        return change(group, AdminCall.Verb.REMOVE, member, List.of());
    }

    /** See {@link Membership#move}, and {@link #addVoter} for the new host. Returns the new membership. */
    public ConfState move(long group, long from, Member to)
            throws AdminException, InterruptedException {
        return change(group, AdminCall.Verb.MOVE, from, List.of(to));
    }

    /** Makes the voter {@code to} the leader, unless it is. */
    public void transferLeadership(long group, long to)
            throws AdminException, InterruptedException {
        List<Member> target = List.of(new Member(to, List.of()));
        run(group,
                new Job<>("leader", survey -> survey.leader(group),
                        left -> new AdminCall(AdminCall.Verb.TRANSFER, 0, target, "", left),
                        FieldReader::rest, _ -> Optional.empty()));
    }

    /** See {@link RaftNode#takeSnapshot}. */
    public AppliedState takeSnapshot(long group, long member)
            throws AdminException, InterruptedException {
        return run(group, onMember(group, member, new AdminCall(AdminCall.Verb.SNAPSHOT, timeout),
                AdminAnswers::snapshot));
    }

    /** See {@link RaftNode#export}. The member's host writes or replaces the file {@code name} in its directory for exports. */
    public GroupExport export(long group, long member, String name)
            throws AdminException, InterruptedException {
        return run(group,
                onMember(group, member,
                        new AdminCall(AdminCall.Verb.EXPORT, 0, List.of(), name, timeout),
                        AdminAnswers::export));
    }

    /** See {@link RaftNode#compareMembers}. */
    public StateComparison compare(long group) throws AdminException, InterruptedException {
        return run(group,
                new Job<>("member", survey -> survey.latest(group),
                        left -> new AdminCall(AdminCall.Verb.COMPARE, left),
                        AdminAnswers::comparison, _ -> Optional.empty()));
    }

    /**
     * Says what a recovery from a lost majority would keep and lose, on the survivor with the latest log. It changes nothing. Throws if the
     * group has a leader or a majority, or has stopped on that survivor. The client's timeout must cover {@link RaftNode#planRecovery}.
     */
    public PlannedRecovery planRecovery(long group) throws AdminException, InterruptedException {
        return recovery(group).plan();
    }

    /** Like {@link #planRecovery(long)}, on {@code member}. If another recovery has stopped that member, the plan gives that recovery up. */
    public PlannedRecovery planRecovery(long group, long member)
            throws AdminException, InterruptedException {
        return recovery(group).plan(member);
    }

    /**
     * Lets a survivor go on alone. <b>The group loses the writes that the plan names.</b> The survivor plans again, and acts only if it gets
     * the same plan. A repeated call recovers nothing, so you may retry after any failure.
     *
     * @param planId the {@link PlannedRecovery#id} of the plan that you accept
     * @return true if the group serves again; false if the survivor's program must still start it: see {@code AdminAccess.withRestart}
     * @throws IllegalArgumentException if {@code planId} is malformed
     */
    public boolean recover(long group, String planId) throws AdminException, InterruptedException {
        PlanId plan = PlanId.parse(planId);
        return recovery(group).confirm(plan);
    }

    private RemoteRecovery recovery(long group) throws AdminException, InterruptedException {
        return new RemoteRecovery(client, group, showOnAllHosts(group), timeout);
    }

    /**
     * Checks whether a group that waits with {@link GroupProblem#LOST_DATA} may be new. It changes nothing. It asks the seeds, all hosts that
     * they know, and so on. Throws if one of them is silent or has evidence that the group has had a leader, or if no founder waits.
     */
    public PlannedDeclaration planDeclaration(long group)
            throws AdminException, InterruptedException {
        return declaration(group).plan();
    }

    /**
     * Lets the waiting founders of a running group vote, like {@code RaftHost.declareNew}. <b>If the group has run before, it loses its
     * writes.</b> The call repeats the checks of {@link #planDeclaration}, so you may retry; it throws once the group has a leader.
     *
     * @param planId the {@link PlannedDeclaration#id} of the plan that you accept
     * @return the plan that the hosts have carried out
     * @throws IllegalArgumentException if {@code planId} is malformed
     */
    public PlannedDeclaration declareNew(long group, String planId)
            throws AdminException, InterruptedException {
        if (!planId.matches("[0-9a-f]{8}")) {
            throw new IllegalArgumentException(
                    "\"" + planId + "\" is not a valid plan ID; a plan ID looks like 89abcdef");
        }
        return declaration(group).confirm(planId);
    }

    private RemoteDeclaration declaration(long group) throws AdminException, InterruptedException {
        return new RemoteDeclaration(client, group, showOnAllHosts(group), seeds, timeout);
    }

    private GroupSurvey survey(AdminCall.Verb verb, long group, List<HostPort> first)
            throws AdminException, InterruptedException {
        return new Surveyor(client,
                new AdminCall(verb, Collections.min(List.of(timeout, SURVEY_WITHIN))), group)
                .survey(first);
    }

    private ConfState change(long group, AdminCall.Verb verb, long leaving, List<Member> added)
            throws AdminException, InterruptedException {
        Function<Duration, AdminCall> call = left -> new AdminCall(verb, leaving, added, "", left);
        return run(group,
                new Job<>("leader", survey -> survey.verdict(group).flatMap(GroupVerdict::witness),
                        call, AdminAnswers::members,
                        survey -> made(call.apply(timeout), group, survey)));
    }

    /** The leader's membership, if it has {@code change} with its addresses. An update is idempotent, so it is retried instead. */
    static Optional<ConfState> made(AdminCall change, long group, GroupSurvey survey) {
        if (change.verb() == AdminCall.Verb.UPDATE || change.members().stream()
                .anyMatch(
                        added -> differs(added.addresses(), survey.addresses(group, added.id())))) {
            return Optional.empty();
        }
        List<Long> added = change.members().stream().map(Member::id).toList();
        boolean addsLearner = change.verb() == AdminCall.Verb.ADD_LEARNER;
        return survey.leader(group).map(leader -> leader.status().confState())
                .filter(now -> !now.isJoint() && !now.voters().contains(change.leaving())
                        && !now.learners().contains(change.leaving())
                        && (addsLearner ? now.learners() : now.voters()).containsAll(added));
    }

    private static boolean differs(List<HostPort> given, List<HostPort> stored) {
        return !given.isEmpty() && !stored.isEmpty() && !given.equals(stored);
    }

    private static <T> Job<T> onMember(long group, long member, AdminCall call,
            Function<FieldReader, T> result) {
        return new Job<>("member " + Long.toHexString(member),
                survey -> survey.members(group).stream()
                        .filter(one -> one.status().memberId() == member).findFirst(),
                _ -> call, result, _ -> Optional.empty());
    }

    private <T> T run(long group, Job<T> job) throws AdminException, InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        GroupSurvey survey = show(group);
        boolean isInDoubt = false;
        for (int round = 1;; round++) {
            Optional<T> reached = isInDoubt
                    ? job.reached().apply(survey)
                    : Optional.empty();
            if (reached.isPresent()) {
                return reached.get();
            }
            Outcome outcome = attempt(group, job, survey,
                    Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime())));
            if (!(outcome instanceof Outcome.Failed(Failure failure, String why))) {
                return decode(outcome, job.result());
            }
            isInDoubt |= failure.leavesDoubt();
            long pauseNanos = Pauses.nanosAfter(round);
            if (failure == Failure.INVALID || failure == Failure.DENIED
                    || failure == Failure.RESULT_LOST
                    || deadlineNanos - System.nanoTime() <= pauseNanos) {
                throw new AdminException(isInDoubt ? Failure.UNKNOWN : failure, why);
            }
            TimeUnit.NANOSECONDS.sleep(pauseNanos);
            survey = refreshed(group, survey);
        }
    }

    /* The only seed may be the host that the change has removed. */
    private GroupSurvey refreshed(long group, GroupSurvey before) throws InterruptedException {
        try {
            return survey(AdminCall.Verb.SHOW, group,
                    Stream.concat(seeds.stream(), before.hosts().values().stream()).toList());
        } catch (AdminException _) {
            return before;
        }
    }

    private Outcome attempt(long group, Job<?> job, GroupSurvey survey, Duration left)
            throws InterruptedException {
        Optional<HostPort> address = job.member().apply(survey)
                .map(one -> survey.hosts().get(one.status().memberId()));
        if (address.isEmpty()) {
            return new Outcome.Failed(Failure.REFUSED, "group " + group + " has no " + job.whom()
                    + " among the hosts that responded" + silence(survey));
        }
        return ask(client, address.get(), group, job.call().apply(left));
    }

    /** Sends {@code call} once. A failure names the host. */
    static Outcome ask(RaftClient client, HostPort address, long group, AdminCall call)
            throws InterruptedException {
        Outcome outcome = await(client.ask(address, group, call.operation(),
                Collections
                        .min(List.of(call.within().plus(ANSWER_WITHIN), RaftClient.TIMEOUT_MAX))));
        if (!(outcome instanceof Outcome.Failed(Failure failure, String why))) {
            return outcome;
        }
        // A host that lacks the verb passes on the message of Enum.valueOf.
        return new Outcome.Failed(failure,
                address + ": " + (why.endsWith("AdminCall.Verb." + call.verb())
                        ? "the host runs an older release of Jangada, which does not support this call; upgrade the host"
                        : why));
    }

    static String silence(GroupSurvey survey) {
        return survey.unanswered().isEmpty() ? "" : "; " + Surveyor.describe(survey.unanswered());
    }

    static Outcome await(CompletableFuture<Outcome> outcome) throws InterruptedException {
        try {
            return outcome.get();
        } catch (ExecutionException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    static <T> T decode(Outcome done, Function<FieldReader, T> result) throws AdminException {
        try {
            return result.apply(new FieldReader(((Outcome.Done) done).value()));
        } catch (RuntimeException malformed) {
            throw new AdminException(Failure.RESULT_LOST,
                    "a host's response is malformed: " + malformed.getMessage()
                            + "; check whether the call took effect");
        }
    }
}
