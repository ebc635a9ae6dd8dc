// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseKeepAliveRequest;
import io.jangada.api.etcd.LeaseTimeToLiveRequest;
import io.jangada.api.etcd.MemberAddRequest;
import io.jangada.api.etcd.MemberPromoteRequest;
import io.jangada.api.etcd.MemberRemoveRequest;
import io.jangada.api.etcd.MemberUpdateRequest;
import io.jangada.api.membership.Attributes;
import io.jangada.api.membership.Member;
import io.jangada.api.membership.RaftAttributes;
import io.jangada.server.cluster.ClusterChange;
import io.jangada.server.cluster.PeerUrls;
import io.jangada.server.error.EtcdError;
import io.jangada.server.leader.LeaderAnswer;
import io.jangada.server.leader.LeaderQuestion;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A {@link LeaderQuestion} as a call of etcd's API, for a {@link LeaderLink}. Thread-safe.
 *
 * @deprecated members ask each other at their peer ports: use {@link io.jangada.server.leader.LeaderCalls}
 */
@Deprecated
final class ForwardedQuestion {
    private final LeaseGrpc.LeaseStub leases;
    private final ClusterGrpc.ClusterStub cluster;
    private final CompletableFuture<LeaderAnswer> answer = new CompletableFuture<>();

    private ForwardedQuestion(Channel leader, Duration patience) {
        leases = LeaseGrpc.newStub(leader).withDeadlineAfter(patience);
        cluster = ClusterGrpc.newStub(leader).withDeadlineAfter(patience);
    }

    /** Asks {@code leader}. If the call fails, the result fails with its status. */
    static CompletableFuture<LeaderAnswer> ask(Channel leader, LeaderQuestion question,
            Duration patience) {
        ForwardedQuestion call = new ForwardedQuestion(leader, patience);
        switch (question) {
            case LeaderQuestion.Renew(long lease) -> call.renew(lease);
            case LeaderQuestion.Remaining(long lease) -> call.remaining(lease);
            case LeaderQuestion.Change(ClusterChange change) -> call.change(change);
        }
        return call.answer;
    }

    private void renew(long lease) {
        StreamObserver<LeaseKeepAliveRequest> renewals = leases
                .leaseKeepAlive(as(renewed -> time(renewed.getTTL() > 0, renewed.getTTL())));
        renewals.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
        renewals.onCompleted();
    }

    private void remaining(long lease) {
        leases.leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease).build(),
                as(left -> time(left.getGrantedTTL() > 0,
                        TimeUnit.SECONDS.toNanos(left.getTTL()))));
    }

    private static LeaderAnswer time(boolean leaseExists, long amount) {
        return new LeaderAnswer.Time(leaseExists ? OptionalLong.of(amount) : OptionalLong.empty());
    }

    private void change(ClusterChange change) {
        switch (change) {
            case ClusterChange.Add add -> cluster.memberAdd(
                    MemberAddRequest.newBuilder().addAllPeerURLs(add.peerUrls().texts())
                            .setIsLearner(add.isLearner()).build(),
                    as(done -> changed(done.getMembersList())));
            case ClusterChange.Remove(long id) -> cluster.memberRemove(
                    MemberRemoveRequest.newBuilder().setID(id).build(),
                    as(done -> changed(done.getMembersList())));
            case ClusterChange.Update(long id, PeerUrls urls) -> cluster.memberUpdate(
                    MemberUpdateRequest.newBuilder().setID(id).addAllPeerURLs(urls.texts()).build(),
                    as(done -> changed(done.getMembersList())));
            case ClusterChange.Promote(long id) -> cluster.memberPromote(
                    MemberPromoteRequest.newBuilder().setID(id).build(),
                    as(done -> changed(done.getMembersList())));
        }
    }

    private static LeaderAnswer changed(List<io.jangada.api.etcd.Member> members) {
        return new LeaderAnswer.Changed(members.stream().map(one -> Member.newBuilder()
                .setID(one.getID())
                .setRaftAttributes(RaftAttributes.newBuilder()
                        .addAllPeerUrls(one.getPeerURLsList()).setIsLearner(one.getIsLearner()))
                .setMemberAttributes(Attributes.newBuilder().setName(one.getName())
                        .addAllClientUrls(one.getClientURLsList()))
                .build()).toList());
    }

    private <R> StreamObserver<R> as(Function<R, LeaderAnswer> meaning) {
        return new StreamObserver<>() {
            @Override
            public void onNext(R response) {
                answer.complete(meaning.apply(response));
            }

            @Override
            public void onError(Throwable failure) {
                answer.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                // This has an effect only if the stream ended without an answer.
                answer.completeExceptionally(EtcdError.TIMEOUT.exception());
            }
        };
    }
}
