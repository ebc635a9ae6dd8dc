// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.leader;

import io.jangada.api.membership.Member;
import io.jangada.api.membership.RaftAttributes;
import io.jangada.server.apply.RequestRejected;
import io.jangada.server.cluster.ClusterChange;
import io.jangada.server.cluster.PeerUrls;
import io.jangada.server.internal.protocol.ServerQuestion;
import io.jangada.server.leader.LeaderQuestion.Change;
import java.util.Optional;

/** Converts between the released {@link LeaderQuestion} and the {@link ServerQuestion} that members send. */
final class LeaderQuestions {
    private LeaderQuestions() {}

    static ServerQuestion.ForLeader toWire(LeaderQuestion question) {
        return switch (question) {
            case LeaderQuestion.Renew(long lease) -> new ServerQuestion.RenewLease(lease);
            case LeaderQuestion.Remaining(long lease) -> new ServerQuestion.LeaseTimeLeft(lease);
            case Change(ClusterChange.Remove(long id)) -> new ServerQuestion.RemoveMember(id);
            case Change(ClusterChange.Promote(long id)) -> new ServerQuestion.PromoteMember(id);
            case Change(ClusterChange.Add(long id, PeerUrls urls, boolean isLearner)) ->
                new ServerQuestion.AddMember(member(id, urls, isLearner));
            case Change(ClusterChange.Update(long id, PeerUrls urls)) ->
                new ServerQuestion.UpdateMember(member(id, urls, false));
        };
    }

    /** Empty if {@code question} has invalid peer URLs. */
    static Optional<LeaderQuestion> fromWire(ServerQuestion.ForLeader question) {
        try {
            return Optional.of(switch (question) {
                case ServerQuestion.RenewLease(long lease) -> new LeaderQuestion.Renew(lease);
                case ServerQuestion.LeaseTimeLeft(long lease) ->
                    new LeaderQuestion.Remaining(lease);
                case ServerQuestion.RemoveMember(long id) ->
                    new Change(new ClusterChange.Remove(id));
                case ServerQuestion.PromoteMember(long id) ->
                    new Change(new ClusterChange.Promote(id));
                case ServerQuestion.AddMember(Member member) -> new Change(new ClusterChange.Add(
                        member.getID(), urls(member), member.getRaftAttributes().getIsLearner()));
                case ServerQuestion.UpdateMember(Member member) ->
                    new Change(new ClusterChange.Update(member.getID(), urls(member)));
            });
        } catch (RequestRejected invalidUrls) {
            return Optional.empty();
        }
    }

    private static Member member(long id, PeerUrls urls, boolean isLearner) {
        return Member.newBuilder().setID(id)
                .setRaftAttributes(RaftAttributes.newBuilder().addAllPeerUrls(urls.texts())
                        .setIsLearner(isLearner))
                .build();
    }

    private static PeerUrls urls(Member member) {
        return PeerUrls.parse(member.getRaftAttributes().getPeerUrlsList());
    }
}
