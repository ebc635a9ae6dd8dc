// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.rpc;

import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.Member;
import io.jangada.api.etcd.MemberAddRequest;
import io.jangada.api.etcd.MemberAddResponse;
import io.jangada.api.etcd.MemberListRequest;
import io.jangada.api.etcd.MemberListResponse;
import io.jangada.api.etcd.MemberPromoteRequest;
import io.jangada.api.etcd.MemberPromoteResponse;
import io.jangada.api.etcd.MemberRemoveRequest;
import io.jangada.api.etcd.MemberRemoveResponse;
import io.jangada.api.etcd.MemberUpdateRequest;
import io.jangada.api.etcd.MemberUpdateResponse;
import io.jangada.api.etcd.ResponseHeader;
import io.jangada.api.membership.RaftAttributes;
import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.apply.Members;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.cluster.ClusterIds;
import io.jangada.server.internal.cluster.PeerUrls;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.leader.LeaderAnswer;
import io.jangada.server.internal.leader.LeaderCalls;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.protocol.ServerQuestion;
import io.jangada.server.internal.turns.Unexpected;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Function;

/** The Cluster service. It passes changes to the leader, which knows the members that are running. */
public final class ClusterService {
    private final LocalMember member;
    private final InstantSource clock;
    private final LeaderCalls leader;

    /**
     * Serves {@code member}. It makes the ID of a new member from the peer URLs and the time.
     *
     * @param leader carries out the changes
     */
    public ClusterService(LocalMember member, InstantSource clock, LeaderCalls leader) {
        this.member = member;
        this.clock = clock;
        this.leader = leader;
    }

    public void memberList(RequestContext context, MemberListRequest request,
            StreamObserver<MemberListResponse> out) {
        if (request.getLinearizable()) {
            member.readIndex(
                    context, Unexpected.guarded(() -> list(out), out),
                    error -> out.onError(error.exception()));
        } else {
            list(out);
        }
    }

    private void list(StreamObserver<MemberListResponse> out) {
        out.onNext(MemberListResponse.newBuilder().setHeader(header())
                .addAllMembers(messages(known())).build());
        out.onCompleted();
    }

    private List<io.jangada.api.membership.Member> known() {
        try (ReadView view = member.store().view()) {
            return Members.all(view);
        }
    }

    public void memberAdd(RequestContext context, MemberAddRequest request,
            StreamObserver<MemberAddResponse> out) {
        if (!KvService.passes(out, () -> PeerUrls.parse(request.getPeerURLsList()))) {
            return;
        }
        PeerUrls urls = PeerUrls.parse(request.getPeerURLsList());
        // etcd takes only the second, and so refuses a member that is removed and added again within one.
        long id = ClusterIds.memberId(urls.texts(), clock.instant().toString());
        change(new ServerQuestion.AddMember(stored(id, urls, request.getIsLearner())), out,
                members -> MemberAddResponse.newBuilder().setHeader(header())
                        .addAllMembers(members)
                        .setMember(members.stream()
                                .filter(one -> one.getID() == id)
                                .findAny().orElse(Member.getDefaultInstance()))
                        .build());
    }

    public void memberRemove(RequestContext context, MemberRemoveRequest request,
            StreamObserver<MemberRemoveResponse> out) {
        change(new ServerQuestion.RemoveMember(request.getID()), out,
                members -> MemberRemoveResponse.newBuilder().setHeader(header())
                        .addAllMembers(members).build());
    }

    public void memberUpdate(RequestContext context, MemberUpdateRequest request,
            StreamObserver<MemberUpdateResponse> out) {
        if (!KvService.passes(out, () -> PeerUrls.parse(request.getPeerURLsList()))) {
            return;
        }
        change(new ServerQuestion.UpdateMember(
                stored(request.getID(), PeerUrls.parse(request.getPeerURLsList()), false)), out,
                members -> MemberUpdateResponse.newBuilder().setHeader(header())
                        .addAllMembers(members).build());
    }

    public void memberPromote(RequestContext context, MemberPromoteRequest request,
            StreamObserver<MemberPromoteResponse> out) {
        change(new ServerQuestion.PromoteMember(request.getID()), out,
                members -> MemberPromoteResponse.newBuilder().setHeader(header())
                        .addAllMembers(members).build());
    }

    private static io.jangada.api.membership.Member stored(long id, PeerUrls urls,
            boolean isLearner) {
        return io.jangada.api.membership.Member.newBuilder().setID(id)
                .setRaftAttributes(RaftAttributes.newBuilder().addAllPeerUrls(urls.texts())
                        .setIsLearner(isLearner))
                .build();
    }

    private <R> void change(ServerQuestion.ForLeader change, StreamObserver<R> out,
            Function<List<Member>, R> response) {
        leader.ask(change, answer -> {
            switch (answer) {
                case LeaderAnswer.Changed(var members) -> {
                    out.onNext(response
                            .apply(messages(members.isEmpty() ? known() : members)));
                    out.onCompleted();
                }
                case LeaderAnswer.Failed(EtcdError error) -> out.onError(error.exception());
                case LeaderAnswer.Time _ -> out.onError(EtcdError.TIMEOUT.exception());
                case LeaderAnswer.Again _ -> out.onError(EtcdError.TIMEOUT.exception());
            }
        });
    }

    /* As in etcd, these answers have no revision in their header. */
    private ResponseHeader header() {
        return member.header(0);
    }

    private static List<Member> messages(List<io.jangada.api.membership.Member> members) {
        return members.stream().map(one -> Member.newBuilder().setID(one.getID())
                .setName(one.getMemberAttributes().getName())
                .addAllPeerURLs(one.getRaftAttributes().getPeerUrlsList())
                .addAllClientURLs(one.getMemberAttributes().getClientUrlsList())
                .setIsLearner(one.getRaftAttributes().getIsLearner()).build()).toList();
    }
}
