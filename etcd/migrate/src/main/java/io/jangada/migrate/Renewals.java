// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseKeepAliveRequest;
import io.jangada.api.etcd.LeaseKeepAliveResponse;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.MemberListRequest;
import io.jangada.api.etcd.MoveLeaderRequest;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.LeaseReader;
import io.jangada.toolclient.reader.Side;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Keeps leases alive: all those of an etcd that follows, or those that a {@link Relay} chooses. It has its own thread and connection, so it goes on while the source is away. */
final class Renewals implements Runnable {
    private static final Duration INTERVAL = Duration.ofMillis(400);
    private static final Duration ROUND_MAX = Duration.ofSeconds(10);

    private final Side side;
    private volatile boolean isAboutToFollow;
    /** Null if the cluster follows. The relay writes it. */
    private volatile @Nullable Set<Long> chosen;
    private final Map<Long, Deadline> due = new ConcurrentHashMap<>();
    private final Set<Long> granted = ConcurrentHashMap.newKeySet();

    Renewals(Side side) {
        this.side = side;
    }

    /** Renews only the leases {@code ids}, and only at the member to which {@code side} is connected. */
    static Renewals of(Side side, Set<Long> ids) {
        Renewals renewals = new Renewals(side);
        renewals.choose(ids);
        return renewals;
    }

    /** Replaces the leases to renew. Any thread. */
    void choose(Set<Long> ids) {
        chosen = Set.copyOf(ids);
    }

    /** Gives each chosen lease its full time, on the caller's thread and connection. */
    void renewChosenAt(Side own) {
        new Renewals(own).renew(List.copyOf(Objects.requireNonNull(chosen)));
    }

    /**
     * Gives the leases of a fenced etcd their time back. They have run out since the clients left, and only the fence keeps etcd from
     * revoking them. etcd renews no such lease, but a new leader starts all times anew (etcd: lessor.Renew, lessor.Promote). Returns false if that has failed, as with a single member.
     */
    static boolean revive(Side side) {
        side.logIn();
        side.prefer(side.status().getLeader());
        ClusterGrpc.newBlockingStub(side.channel())
                .memberList(MemberListRequest.getDefaultInstance()).getMembersList().stream()
                .filter(member -> !member.getIsLearner()
                        && member.getID() != side.status().getLeader())
                .map(member -> MoveLeaderRequest.newBuilder().setTargetID(member.getID()).build())
                .filter(request -> movesLeader(side, request)).findFirst()
                .ifPresent(moved -> side.prefer(moved.getTargetID()));
        return Calls.unless(Status.Code.DEADLINE_EXCEEDED, () -> renewAll(side)).isPresent();
    }

    /** Gives each lease its full time, and returns their number. */
    static int renewAll(Side side) {
        return new Renewals(side).renew(List.copyOf(LeaseReader.ids(side)));
    }

    /** Sets whether to renew the leases of an etcd without a mark too. A freshly restored one could lose them during the proof. */
    void isAboutToFollow(boolean now) {
        isAboutToFollow = now;
    }

    /** Makes these leases due. An earlier lease with the same ID may have had a longer TTL. Any thread. */
    void granted(Set<Long> ids) {
        granted.addAll(ids);
    }

    private static boolean movesLeader(Side side, MoveLeaderRequest request) {
        try {
            MaintenanceGrpc.newBlockingStub(side.channel()).moveLeader(request);
            return true;
        } catch (StatusRuntimeException _) { // That member may be down. The renewals show whether the leases live.
            return false;
        }
    }

    /** Renews until the thread is interrupted. */
    @Override
    public void run() {
        boolean isConnected = chosen != null;
        while (!Thread.currentThread().isInterrupted()) {
            try {
                if (!isConnected && chosen == null) {
                    side.connect();
                } else if (!isConnected) {
                    side.reconnectToMember();
                }
                renewDue();
                isConnected = true;
            } catch (StatusRuntimeException | CommandFailure _) { // The command meets the same trouble, and reports it.
                isConnected = false;
            }
            LockSupport.parkNanos(INTERVAL.toNanos());
        }
    }

    /* Renews the leases that have used a quarter of their time. */
    private void renewDue() {
        for (Long id : List.copyOf(granted)) { // No renewal is under way now, so none can set the old time again.
            granted.remove(id);
            due.remove(id);
        }
        Set<Long> only = chosen;
        Set<Long> all = only != null ? only : LeaseReader.ids(side);
        due.keySet().retainAll(all);
        List<Long> ids = all.stream()
                .filter(id -> due.getOrDefault(id, Calls.deadline(Duration.ZERO)).isExpired())
                .toList();
        if (!ids.isEmpty() && (only != null || isAboutToFollow || EtcdGuard.isMarked(side))) {
            renew(ids);
        }
    }

    private int renew(List<Long> ids) {
        CompletableFuture<Integer> done = new CompletableFuture<>();
        StreamObserver<LeaseKeepAliveRequest> requests = LeaseGrpc.newStub(side.channel())
                .withDeadlineAfter(ROUND_MAX.plusMillis(ids.size())).withExecutor(Runnable::run)
                .leaseKeepAlive(new StreamObserver<>() {
                    @Override
                    public void onNext(LeaseKeepAliveResponse renewed) {
                        due.put(renewed.getID(),
                                Calls.deadline(Duration.ofSeconds(renewed.getTTL()).dividedBy(4)));
                    }

                    @Override
                    public void onError(Throwable failure) {
                        done.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {
                        done.complete(ids.size());
                    }
                });
        ids.forEach(id -> requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(id).build()));
        requests.onCompleted();
        return Calls.await(done);
    }
}
