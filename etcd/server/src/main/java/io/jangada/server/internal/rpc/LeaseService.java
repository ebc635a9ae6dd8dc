// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.rpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseGrantResponse;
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
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.kv.Quota;
import io.jangada.server.internal.kv.WaitingWrites;
import io.jangada.server.internal.kv.WriteCall;
import io.jangada.server.internal.kv.WriteCost;
import io.jangada.server.internal.leader.LeaderAnswer;
import io.jangada.server.internal.leader.LeaderCalls;
import io.jangada.server.internal.lease.LeaseRead;
import io.jangada.server.internal.lease.LeaseRead.Measured;
import io.jangada.server.internal.lease.RevocationTurns;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.protocol.ServerQuestion;
import io.jangada.server.internal.turns.ScheduledCall;
import io.jangada.server.internal.turns.Unary;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** The Lease service. Only the leader knows the remaining time of leases. */
public final class LeaseService {
    private static final long NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);
    /** About the memory of a response without a list, and of each element of a list. A key also needs its bytes twice. */
    private static final long ELEMENT_BYTES = 96;

    private final LocalMember member;
    private final Quota quota;
    private final WaitingWrites waiting;
    private final RandomGenerator random;
    private final long ttlSecondsMin;
    private final LeaderCalls leader;
    private final RevocationTurns revocations;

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
        this.waiting = new WaitingWrites(member, quota);
        this.revocations = new RevocationTurns(waiting);
        this.random = random;
        this.leader = leader;
        long millis = 3L * member.config().electionTicks() / 2
                * member.config().heartbeatIntervalMillis();
        this.ttlSecondsMin = (millis + 999) / 1_000;
    }

    public void leaseGrant(RequestContext context, LeaseGrantRequest request,
            StreamObserver<LeaseGrantResponse> out) {
        if (!KvService.passes(out, () -> quota.check(Quota.LEASE_BYTES))) {
            return;
        }
        long id = request.getID() == 0 ? random.nextLong(1, Long.MAX_VALUE) : request.getID();
        LeaseGrantRequest granted = LeaseGrantRequest.newBuilder().setID(id)
                .setTTL(Math.max(ttlSecondsMin, request.getTTL())).build();
        new WriteCall(waiting, ScheduledCall.of(member, context, out)).propose(
                InternalRaftRequest.newBuilder().setLeaseGrant(granted).build(), WriteCost.ONE,
                new Unary<>(out, (applied, revision) -> ((LeaseGrantResponse) applied).toBuilder()
                        .setHeader(member.header(revision)).build()));
    }

    public void leaseRevoke(RequestContext context, LeaseRevokeRequest request,
            StreamObserver<LeaseRevokeResponse> out) {
        revocations.revoke(ScheduledCall.of(member, context, out), request,
                new Unary<>(out, (_, revision) -> LeaseRevokeResponse
                        .newBuilder().setHeader(member.header(revision)).build()));
    }

    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(RequestContext context,
            ServerCallStreamObserver<LeaseKeepAliveResponse> out) {
        return new KeepAliveStream(member, leader, context.ticket(),
                out);
    }

    public void leaseTimeToLive(RequestContext context, LeaseTimeToLiveRequest request,
            StreamObserver<LeaseTimeToLiveResponse> out) {
        ScheduledCall<LeaseTimeToLiveResponse> call = ScheduledCall.of(member, context, out);
        leader.ask(new ServerQuestion.LeaseTimeLeft(request.getID()), answer -> {
            switch (answer) {
                case LeaderAnswer.Time(OptionalLong nanos) ->
                    new LeaseRead<>(call,
                            (view, bytesMax) -> new Measured<>(bytes(view, request, bytesMax),
                                    () -> timeToLive(view, request, nanos)))
                            .begin();
                case LeaderAnswer.Failed(EtcdError error) -> out.onError(error.exception());
                case LeaderAnswer.Changed _ -> out.onError(EtcdError.TIMEOUT.exception());
                case LeaderAnswer.Again _ -> out.onError(EtcdError.TIMEOUT.exception());
            }
        });
    }

    private static long bytes(ReadView view, LeaseTimeToLiveRequest request, long bytesMax) {
        long bytes = ELEMENT_BYTES;
        if (request.getKeys()) {
            var keys = view.leaseKeysByPage(request.getID()).iterator();
            while (bytes <= bytesMax && keys.hasNext()) {
                bytes += ELEMENT_BYTES + 2L * keys.next().size();
            }
        }
        return bytes;
    }

    /* Reads the keys on this member: there may be more of them than a message between members can carry. */
    private LeaseTimeToLiveResponse timeToLive(ReadView view, LeaseTimeToLiveRequest request,
            OptionalLong remainingNanos) {
        LeaseTimeToLiveResponse.Builder response = LeaseTimeToLiveResponse.newBuilder()
                .setHeader(member.header(view.revision())).setID(request.getID()).setTTL(-1);
        Lease lease = view.lease(request.getID()).orElse(null);
        if (lease != null && remainingNanos.isPresent()) {
            response.setTTL(remainingNanos.getAsLong() / NANOS_PER_SECOND)
                    .setGrantedTTL(lease.ttlSeconds());
            if (request.getKeys()) {
                response.addAllKeys(view.leaseKeysByPage(request.getID()));
            }
        }
        return response.build();
    }

    public void leaseLeases(RequestContext context, LeaseLeasesRequest request,
            StreamObserver<LeaseLeasesResponse> out) {
        new LeaseRead<>(ScheduledCall.of(member, context, out), this::measureLeases).begin();
    }

    /* Keeps the IDs, which need a twelfth of the response's memory. A second scan would pass the rows of all revoked leases again. */
    private Measured<LeaseLeasesResponse> measureLeases(ReadView view, long bytesMax) {
        long[] ids = view.leaseIds(bytesMax / ELEMENT_BYTES);
        return new Measured<>(ELEMENT_BYTES * (1 + ids.length), () -> leases(view, ids));
    }

    private LeaseLeasesResponse leases(ReadView view, long[] ids) {
        LeaseLeasesResponse.Builder response = LeaseLeasesResponse.newBuilder()
                .setHeader(member.header(view.revision()));
        for (long id : ids) {
            response.addLeases(LeaseStatus.newBuilder().setID(id));
        }
        return response.build();
    }
}
