// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.rpc;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.api.health.HealthCheckRequest;
import io.jangada.api.health.HealthCheckResponse;
import io.jangada.api.health.HealthCheckResponse.ServingStatus;
import io.jangada.api.health.HealthGrpc;
import io.jangada.api.health.HealthListRequest;
import io.jangada.api.health.HealthListResponse;
import io.jangada.raftnode.RaftObserver;
import io.jangada.server.internal.member.LocalMember;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * gRPC's health check. The whole server has the empty name, and is SERVING until it stops. As in etcd, a missing leader does not matter: a
 * probe that restarted the members would only delay the next election. The server loop owns the watchers, and it alone writes to them.
 */
public final class HealthService extends HealthGrpc.HealthImplBase {
    private final LocalMember member;
    private final Set<ServerCallStreamObserver<HealthCheckResponse>> watchers = new LinkedHashSet<>();
    private ServingStatus last = ServingStatus.UNKNOWN;

    /** Serves {@code member}. */
    public HealthService(LocalMember member) {
        this.member = member;
        member.node().addObserver(new RaftObserver() {
            @Override
            public void stopped(Optional<Throwable> failure) {
                member.loop().execute(HealthService.this::publishStatus);
            }
        });
    }

    private ServingStatus status() {
        return member.status().stopped() ? ServingStatus.NOT_SERVING : ServingStatus.SERVING;
    }

    private static HealthCheckResponse response(ServingStatus status) {
        return HealthCheckResponse.newBuilder().setStatus(status).build();
    }

    @Override
    public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> out) {
        if (!request.getService().isEmpty()) {
            out.onError(Status.NOT_FOUND.withDescription("unknown service").asRuntimeException());
            return;
        }
        out.onNext(response(status()));
        out.onCompleted();
    }

    @Override
    public void list(HealthListRequest request, StreamObserver<HealthListResponse> out) {
        out.onNext(HealthListResponse.newBuilder().putStatuses("", response(status())).build());
        out.onCompleted();
    }

    @Override
    public void watch(HealthCheckRequest request, StreamObserver<HealthCheckResponse> out) {
        var watcher = (ServerCallStreamObserver<HealthCheckResponse>) out;
        watcher.setOnCancelHandler(() -> member.loop().execute(() -> watchers.remove(watcher)));
        member.loop().execute(() -> {
            publishStatus();
            if (!request.getService().isEmpty()) {
                watcher.onNext(response(ServingStatus.SERVICE_UNKNOWN));
            } else if (!watcher.isCancelled()) {
                watcher.onNext(response(last));
                watchers.add(watcher);
            }
        });
    }

    private void publishStatus() {
        ServingStatus now = status();
        if (now != last) {
            last = now;
            watchers.forEach(watcher -> watcher.onNext(response(now)));
        }
    }
}
