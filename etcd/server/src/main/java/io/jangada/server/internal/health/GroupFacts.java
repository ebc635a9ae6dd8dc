// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.raftnode.status.internal.MemberFact;
import io.jangada.raftnode.status.internal.MemberProblem;
import io.jangada.raftnode.status.internal.MemberProblem.DiskFull;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the library has found out about a member, and what the server adds to word it. Immutable.
 *
 * @param leaderless for how long the member has known no leader; empty if it knows one
 * @param stalled for how long committed entries have waited while it applied none
 * @param isLearner whether it was added as a learner
 * @param missing the missing founders, with their names
 */
record GroupFacts(List<MemberFact> facts, Optional<Duration> leaderless, Duration stalled,
        boolean isLearner, MissingFounders missing) {

    private static final Duration READ_FAILURE_MEMORY = Duration.ofMinutes(10);
    /** An election is over by then. Streams that need a leader end at the same time (etcd: maxNoLeaderCnt). */
    private static final int LEADERLESS_TIMEOUTS_MAX = 3;

    List<Finding> judge(Facts member) {
        return facts.stream().flatMap(fact -> judge(member, fact)).distinct().toList();
    }

    private Stream<Finding> judge(Facts member, MemberFact fact) {
        String name = member.name();
        StoreFacts store = member.store();
        return switch (fact) {
            case MemberProblem.NoLeader none when none.isUnelectable() ->
                Stream.of(QuorumFindings.unelectable(name));
            case MemberProblem.NoLeader none ->
                noLeader(member, none.voters(), none.reachedVoters());
            case MemberProblem.Stopped _,MemberProblem.Removed _,MemberProblem.NoState _ ->
                noLeader(member, 0, 0);
            case MemberFact.RivalHeard _ -> Stream.of(QuorumFindings.twoGroups(name));
            case MemberProblem.OtherHistory other ->
                new TreeMap<>(other.byPeer()).entrySet().stream()
                        .map(peer -> member.origin().otherHistory(name, store.name(peer.getKey()),
                                peer.getValue()));
            case MemberFact.NoVote(boolean isVoter) when isVoter ->
                Stream.of(QuorumFindings.asks(name));
            case MemberFact.NoVote _ -> Stream.of(isLearner
                    ? QuorumFindings.learner(name, member.id())
                    : QuorumFindings.joins(name));
            case MemberProblem.FoundersMissing _ ->
                Stream.of(missing.judge(name).orElse(QuorumFindings.asks(name)));
            case MemberProblem.LostData lost ->
                Stream.of(QuorumFindings.lostData(name, lost.loss()));
            case MemberProblem.RepairWaits repair ->
                Stream.of(notRepaired(name, repair.explanation()));
            case MemberProblem.DiskLow low -> Stream.of(hasLostData()
                    ? notRepaired(name, low.explanation())
                    : DiskFacts.low(name, low.explanation()));
            case MemberProblem.SaveFailed save -> Stream.of(hasLostData()
                    ? notRepaired(name, "it cannot save its database: " + save.reason())
                    : LagFindings.notSaved(name, save));
            case MemberProblem.NoProgress stuck ->
                Stream.of(LagFindings.stuck(name, store.name(stuck.leader()), stuck.commit()));
            case MemberFact.Unapplied(long entries) ->
                LagFindings.unapplied(name, entries, stalled).stream()
                        .filter(_ -> !isFull(DiskFull::isBacklogFull));
            case MemberFact.FollowerLags(long follower, long entries) ->
                LagFindings.behind(store.name(follower), entries).stream();
            case DiskFull full -> Stream.concat(
                    Stream.of(DiskFacts.full(name)).filter(_ -> full.lacksRoom()),
                    Stream.of(LagFindings.backlogFull(name)).filter(_ -> full.isBacklogFull()));
            case MemberFact.ReadFailed(Duration ago) when ago.compareTo(READ_FAILURE_MEMORY) >= 0 ->
                Stream.empty();
            case MemberFact.ReadFailed _,MemberProblem.LogUnreadable _ ->
                Stream.of(DiskFacts.unreadable(name));
            case MemberProblem.OlderPeers _ -> Stream.of(Finding.warning(Check.VERSIONS,
                    name + " refuses a peer that runs a release older than 0.7.0",
                    "Upgrade the cluster through 0.7.0, or stop all members and upgrade them together."
                            + " If this member does not vote, and that peer stays down, restart this member."));
            // These come with NoVote, NoLeader, Unapplied or a long fsync, for which the checks have documented limits.
            case MemberProblem.LossDisputed _,MemberProblem.Outnumbered _,MemberProblem.ApplyWaits _,MemberProblem.DiskHangs _ ->
                Stream.empty();
            case MemberProblem.MembersDiffer _ -> Stream.empty(); // The server compares its members itself, and raises CORRUPT.
        };
    }

    /* The advice for a lost majority does not apply to a first start. */
    private Stream<Finding> noLeader(Facts member, int voters, int reachedVoters) {
        Duration electionMax = member.electionTimeout().multipliedBy(LEADERLESS_TIMEOUTS_MAX);
        return leaderless.stream()
                .map(span -> span.compareTo(electionMax) < 0 || !missing.names().isEmpty()
                        ? QuorumFindings.noLeader(member.name())
                        : QuorumFindings.noLeader(member.name(), span, voters, reachedVoters));
    }

    private static Finding notRepaired(String name, String reason) {
        return Finding.warning(Check.VOTE, name + " is not repaired yet: " + reason,
                "Keep the other members running. The repair continues automatically once the cause is gone.");
    }

    private boolean hasLostData() {
        return facts.stream().anyMatch(MemberProblem.LostData.class::isInstance);
    }

    boolean isFull(Predicate<DiskFull> how) {
        return facts.stream().anyMatch(fact -> fact instanceof DiskFull full && how.test(full));
    }
}
