// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.locks;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.api.election.CampaignRequest;
import io.jangada.api.election.CampaignResponse;
import io.jangada.api.election.LeaderKey;
import io.jangada.api.election.LeaderRequest;
import io.jangada.api.election.LeaderResponse;
import io.jangada.api.election.ProclaimRequest;
import io.jangada.api.election.ProclaimResponse;
import io.jangada.api.election.ResignRequest;
import io.jangada.api.election.ResignResponse;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.error.EtcdError;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The Election service. The client with the first key in a queue is the leader (etcd: v3election). etcd's clients that campaign without
 * this service use the same queues.
 */
public final class ElectionService {
    private static final Status NO_LEADER = Status.UNKNOWN
            .withDescription("election: no leader");
    private static final Status NOT_LEADER = Status.UNKNOWN
            .withDescription("election: not leader");
    private static final Status NO_LEADER_KEY = Status.UNKNOWN
            .withDescription("\"leader\" field must be provided");

    private final QueueAccess queues;

    /** A service on {@code queues}. */
    public ElectionService(QueueAccess queues) {
        this.queues = queues;
    }

    public void campaign(RequestContext context, CampaignRequest request,
            ServerCallStreamObserver<CampaignResponse> out) {
        LocalKv here = queues.servicesFor(context);
        new Waiting<>(queues, here, Queues.prefix(request.getName()),
                (taken, _) -> CampaignResponse.newBuilder()
                        .setHeader(taken.answer().getHeader())
                        .setLeader(LeaderKey.newBuilder().setName(request.getName())
                                .setKey(taken.key()).setRev(taken.revision())
                                .setLease(taken.lease()))
                        .build(),
                EtcdError.LEASE_NOT_FOUND.status(),
                out)
                .begin(Queues.enter(here, request.getName(), request.getLease(),
                        request.getValue()));
    }

    public void proclaim(RequestContext context, ProclaimRequest request,
            StreamObserver<ProclaimResponse> out) {
        if (!request.hasLeader()) {
            out.onError(NO_LEADER_KEY.asRuntimeException());
            return;
        }
        LeaderKey leader = request.getLeader();
        answer(Queues.proclaim(queues.servicesFor(context), leader.getKey(), leader.getRev(),
                leader.getLease(),
                request.getValue()), out, said -> {
                    if (said.getSucceeded()) {
                        out.onNext(ProclaimResponse.newBuilder().setHeader(said.getHeader())
                                .build());
                        out.onCompleted();
                    } else {
                        out.onError(NOT_LEADER.asRuntimeException());
                    }
                });
    }

    public void resign(RequestContext context, ResignRequest request,
            StreamObserver<ResignResponse> out) {
        if (!request.hasLeader()) {
            out.onError(NO_LEADER_KEY.asRuntimeException());
            return;
        }
        LeaderKey leader = request.getLeader();
        answer(Queues.leave(queues.servicesFor(context), leader.getKey(), leader.getRev()), out,
                left -> {
                    out.onNext(ResignResponse.newBuilder().setHeader(left.getHeader()).build());
                    out.onCompleted();
                });
    }

    private static void answer(CompletableFuture<TxnResponse> asked, StreamObserver<?> out,
            Consumer<TxnResponse> then) {
        var _ = asked.whenComplete((answer, failure) -> {
            if (failure != null) {
                out.onError(Waiting.cause(failure));
            } else {
                then.accept(answer);
            }
        });
    }

    public void leader(RequestContext context, LeaderRequest request,
            ServerCallStreamObserver<LeaderResponse> out) {
        var _ = queues.servicesFor(context).range(Queues.first(request.getName()))
                .whenComplete((found, failure) -> {
                    if (failure != null) {
                        out.onError(Waiting.cause(failure));
                    } else if (found.getKvsCount() == 0) {
                        out.onError(NO_LEADER.asRuntimeException());
                    } else {
                        out.onNext(LeaderResponse.newBuilder().setHeader(found.getHeader())
                                .setKv(found.getKvs(0)).build());
                        out.onCompleted();
                    }
                });
    }

    public void observe(RequestContext context, LeaderRequest request,
            ServerCallStreamObserver<LeaderResponse> out) {
        new Observation(queues, context, request.getName(),
                out).begin();
    }
}
