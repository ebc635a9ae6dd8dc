// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseGrantResponse;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseKeepAliveRequest;
import io.jangada.api.etcd.LeaseKeepAliveResponse;
import io.jangada.api.etcd.LeaseLeasesRequest;
import io.jangada.api.etcd.LeaseLeasesResponse;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.api.etcd.LeaseRevokeResponse;
import io.jangada.api.etcd.LeaseStatus;
import io.jangada.api.etcd.LeaseTimeToLiveRequest;
import io.jangada.api.etcd.LeaseTimeToLiveResponse;
import io.jangada.mvcc.Lease;
import io.jangada.mvcc.ReadView;
import io.jangada.server.auth.Caller;
import io.jangada.server.error.EtcdError;
import io.jangada.server.internal.admission.Revocation;
import io.jangada.server.internal.admission.WriteCost;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.leader.LeaderAnswer;
import io.jangada.server.leader.LeaderCalls;
import io.jangada.server.leader.LeaderQuestion;
import io.jangada.server.lease.LeaseKeeper;
import io.jangada.server.member.LocalMember;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** The Lease service. Only the leader knows the remaining time of leases. */
public final class LeaseService extends LeaseGrpc.LeaseImplBase {
    private static final long NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

    private final LocalMember member;
    private final Quota quota;
    private final WaitingWrites waiting;
    private final RandomGenerator random;
    private final long ttlSecondsMin;
    private final LeaderCalls leader;

    /**
     * Serves {@code member}.
     *
     * @param random chooses the lease IDs for clients that do not
     * @param leader answers questions about the remaining time
     */
    public LeaseService(LocalMember member, Quota quota, RandomGenerator random,
            LeaderCalls leader) {
        this.member = member;
        this.quota = quota;
        this.waiting = new WaitingWrites(member);
        this.random = random;
        this.leader = leader;
        long millis = 3L * member.config().electionTicks() / 2
                * member.config().heartbeatIntervalMillis();
        this.ttlSecondsMin = (millis + 999) / 1_000;
    }

    /**
     * Serves {@code member}, and asks about the remaining time at the leader's client port.
     *
     * @param keeper knows the remaining time while this member leads
     * @deprecated use the constructor that takes {@link LeaderCalls}
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
    public LeaseService(LocalMember member, LeaseKeeper keeper, Quota quota,
            RandomGenerator random, LeaderLink link) {
        this(member, quota, random, link.calls(keeper));
    }

    @Override
    public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> out) {
        if (!KvService.passes(out, () -> quota.check(Quota.LEASE_BYTES))) {
            return;
        }
        long id = request.getID() == 0 ? random.nextLong(1, Long.MAX_VALUE) : request.getID();
        LeaseGrantRequest granted = LeaseGrantRequest.newBuilder().setID(id)
                .setTTL(Math.max(ttlSecondsMin, request.getTTL())).build();
        new WriteCall(waiting, ScheduledCall.current(member, out)).propose(
                InternalRaftRequest.newBuilder().setLeaseGrant(granted).build(), WriteCost.ONE,
                new Unary<>(out, (applied, revision) -> ((LeaseGrantResponse) applied).toBuilder()
                        .setHeader(member.header(revision)).build()));
    }

    @Override
    public void leaseRevoke(LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> out) {
        Revocation.begin(member, Caller.current(), request,
                new Unary<>(out, (applied, revision) -> LeaseRevokeResponse
                        .newBuilder().setHeader(member.header(revision)).build()));
    }

    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
            StreamObserver<LeaseKeepAliveResponse> out) {
        return new KeepAliveStream(member, leader,
                (ServerCallStreamObserver<LeaseKeepAliveResponse>) out);
    }

    @Override
    public void leaseTimeToLive(LeaseTimeToLiveRequest request,
            StreamObserver<LeaseTimeToLiveResponse> out) {
        leader.ask(new LeaderQuestion.Remaining(request.getID()), answer -> {
            switch (answer) {
                case LeaderAnswer.Time(OptionalLong nanos) -> answerFromStore(request, nanos, out);
                case LeaderAnswer.Failed(EtcdError error) -> out.onError(error.exception());
                case LeaderAnswer.Changed ignored -> out.onError(EtcdError.TIMEOUT.exception());
                case LeaderAnswer.Again ignored -> out.onError(EtcdError.TIMEOUT.exception());
            }
        });
    }

    /* Reads the keys on this member, after a linearizable read: there may be more keys than a message between members can carry. */
    private void answerFromStore(LeaseTimeToLiveRequest request, OptionalLong remainingNanos,
            StreamObserver<LeaseTimeToLiveResponse> out) {
        read(() -> answer(request, remainingNanos, out), out);
    }

    /* Runs on a reader thread, not on an event loop: a lease may have very many keys, and the disk may be slow or damaged. */
    private void read(Runnable read, StreamObserver<?> out) {
        ScheduledCall<?> call = ScheduledCall.current(member, out);
        member.readIndex(() -> ReaderTurn.ask(call, Lane.SHORT_READS, reader -> read.run()),
                error -> out.onError(error.exception()));
    }

    private void answer(LeaseTimeToLiveRequest request, OptionalLong remainingNanos,
            StreamObserver<LeaseTimeToLiveResponse> out) {
        LeaseTimeToLiveResponse.Builder response = LeaseTimeToLiveResponse.newBuilder()
                .setID(request.getID()).setTTL(-1);
        try (ReadView view = member.store().view()) {
            response.setHeader(member.header(view.revision()));
            Lease lease = view.lease(request.getID()).orElse(null);
            if (lease != null && remainingNanos.isPresent()) {
                response.setTTL(remainingNanos.getAsLong() / NANOS_PER_SECOND)
                        .setGrantedTTL(lease.ttlSeconds());
                if (request.getKeys()) {
                    response.addAllKeys(view.leaseKeys(request.getID()));
                }
            }
        }
        out.onNext(response.build());
        out.onCompleted();
    }

    @Override
    public void leaseLeases(LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> out) {
        read(() -> {
            LeaseLeasesResponse.Builder response = LeaseLeasesResponse.newBuilder();
            try (ReadView view = member.store().view()) {
                response.setHeader(member.header(view.revision()));
                view.leases().forEach(lease -> response
                        .addLeases(LeaseStatus.newBuilder().setID(lease.id())));
            }
            out.onNext(response.build());
            out.onCompleted();
        }, out);
    }
}
