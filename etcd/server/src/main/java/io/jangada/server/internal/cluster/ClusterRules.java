// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.cluster;

import io.jangada.api.membership.Member;
import io.jangada.server.internal.error.EtcdError;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * etcd's rules for membership changes, with its errors (etcd: AddMember, RemoveMember, PromoteMember, IsReadyToAddVotingMember and similar
 * ones). Raft's own rules apply in addition. Pure.
 *
 * @param isStrict whether changes that may cost the quorum are refused: --strict-reconfig-check
 * @param learnersMax the maximum number of learners: --max-learners
 */
record ClusterRules(boolean isStrict, int learnersMax) {

    /** The error if the rules forbid {@code change}; empty if it is permitted. */
    Optional<EtcdError> refusal(ClusterChange change, List<Member> members,
            LongPredicate connected) {
        Optional<Member> named = members.stream().filter(one -> one.getID() == change.id())
                .findAny();
        return switch (change) {
            case ClusterChange.Add add -> refusal(add, members, connected);
            case ClusterChange.Remove _ -> named.isEmpty()
                    ? Optional.of(EtcdError.MEMBER_NOT_FOUND)
                    : refusal(named.get(), members, connected);
            case ClusterChange.Update update -> named.isEmpty()
                    ? Optional.of(EtcdError.MEMBER_NOT_FOUND)
                    : uniqueAddresses(update, members);
            case ClusterChange.Promote _ -> named.isEmpty()
                    ? Optional.of(EtcdError.MEMBER_NOT_FOUND)
                    : promotion(named.get(), members);
        };
    }

    private Optional<EtcdError> refusal(ClusterChange.Add add, List<Member> members,
            LongPredicate connected) {
        List<Member> voters = voters(members);
        if (isStrict && !add.isLearner() && !hasStartedMajority(voters)) {
            return Optional.of(EtcdError.NOT_ENOUGH_STARTED);
        }
        if (isStrict && !keepsQuorum(voters, connected)) {
            return Optional.of(EtcdError.UNHEALTHY);
        }
        if (members.stream().anyMatch(one -> one.getID() == add.id())) {
            return Optional.of(EtcdError.MEMBER_EXISTS);
        }
        Optional<EtcdError> urls = uniqueUrls(add.peerUrls(), add.id(), members);
        if (urls.isPresent()) {
            return urls;
        }
        return add.isLearner() && members.size() - voters.size() >= learnersMax
                ? Optional.of(EtcdError.TOO_MANY_LEARNERS)
                : Optional.empty();
    }

    /* Whether a majority of the voters will have started after one more is added. As an exception, a cluster of one may grow. */
    private static boolean hasStartedMajority(List<Member> voters) {
        long started = voters.stream().filter(ClusterRules::isStarted).count();
        int size = voters.size() + 1;
        return (started == 1 && size == 2) || started >= size / 2 + 1;
    }

    /* Whether a quorum will be connected after one more voter is added (etcd: isConnectedToQuorumAfterAddingNewMemberSince). As an
     * exception, a cluster of one may grow. */
    private static boolean keepsQuorum(List<Member> voters, LongPredicate connected) {
        long active = voters.stream().filter(one -> connected.test(one.getID())).count();
        return voters.size() == 1 || active >= (voters.size() + 1) / 2 + 1;
    }

    private Optional<EtcdError> refusal(Member removed, List<Member> members,
            LongPredicate connected) {
        if (!isStrict || removed.getRaftAttributes().getIsLearner()) {
            return Optional.empty();
        }
        List<Member> voters = voters(members);
        List<Member> left = voters.stream().filter(one -> one.getID() != removed.getID())
                .toList();
        if (left.stream().filter(ClusterRules::isStarted).count() < left.size() / 2 + 1) {
            return Optional.of(EtcdError.NOT_ENOUGH_STARTED);
        }
        long active = left.stream().filter(one -> connected.test(one.getID())).count();
        boolean isSafe = !connected.test(removed.getID()) || active >= left.size() / 2 + 1;
        return isSafe ? Optional.empty() : Optional.of(EtcdError.UNHEALTHY);
    }

    private Optional<EtcdError> promotion(Member promoted, List<Member> members) {
        if (!promoted.getRaftAttributes().getIsLearner()) {
            return Optional.of(EtcdError.MEMBER_NOT_LEARNER);
        }
        List<Member> voters = voters(members);
        long started = 1 + voters.stream().filter(ClusterRules::isStarted).count();
        return isStrict && started < (voters.size() + 1) / 2 + 1
                ? Optional.of(EtcdError.NOT_ENOUGH_STARTED)
                : Optional.empty();
    }

    private static Optional<EtcdError> uniqueUrls(PeerUrls urls, long id, List<Member> members) {
        return urlsOfOthers(id, members).anyMatch(urls.texts()::contains)
                ? Optional.of(EtcdError.PEER_URL_EXISTS)
                : Optional.empty();
    }

    /* A port has one scheme. An operator who changes it may give the wrong ID, or keep the old URL, and would cut off members. */
    private static Optional<EtcdError> uniqueAddresses(ClusterChange.Update update,
            List<Member> members) {
        List<String> wanted = update.peerUrls().texts().stream().map(ClusterRules::withoutScheme)
                .toList();
        boolean hasTwoSchemes = Set.copyOf(wanted).size() < Set.copyOf(update.peerUrls().texts())
                .size();
        return hasTwoSchemes || urlsOfOthers(update.id(), members).map(ClusterRules::withoutScheme)
                .anyMatch(wanted::contains)
                        ? Optional.of(EtcdError.PEER_URL_EXISTS)
                        : Optional.empty();
    }

    private static String withoutScheme(String url) {
        return url.substring(url.indexOf(':') + 1);
    }

    private static Stream<String> urlsOfOthers(long id, List<Member> members) {
        return members.stream().filter(one -> one.getID() != id)
                .flatMap(one -> one.getRaftAttributes().getPeerUrlsList().stream());
    }

    private static List<Member> voters(List<Member> members) {
        return members.stream().filter(one -> !one.getRaftAttributes().getIsLearner()).toList();
    }

    /* A member publishes its name when it has started. */
    private static boolean isStarted(Member member) {
        return !member.getMemberAttributes().getName().isEmpty();
    }
}
