// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.locks;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.lock.LockRequest;
import io.jangada.api.lock.LockResponse;
import io.jangada.api.lock.UnlockRequest;
import io.jangada.api.lock.UnlockResponse;
import io.jangada.server.internal.call.RequestContext;

/**
 * The Lock service. The client with the first key in a queue holds the lock (etcd: v3lock). etcd's clients that lock without this service
 * use the same queues.
 */
public final class LockService {
    private static final Status EXPIRED = Status.UNKNOWN
            .withDescription("mutex: session is expired");

    private final QueueAccess queues;

    /** A service on {@code queues}. */
    public LockService(QueueAccess queues) {
        this.queues = queues;
    }

    public void lock(RequestContext context, LockRequest request,
            ServerCallStreamObserver<LockResponse> out) {
        LocalKv here = queues.servicesFor(context);
        new Waiting<>(queues, here, Queues.prefix(request.getName()),
                (place, found) -> LockResponse.newBuilder().setHeader(found.getHeader())
                        .setKey(place.key()).build(),
                EXPIRED, out)
                .begin(Queues.enter(here, request.getName(), request.getLease(),
                        ByteString.EMPTY));
    }

    public void unlock(RequestContext context, UnlockRequest request,
            StreamObserver<UnlockResponse> out) {
        var _ = queues.servicesFor(context)
                .delete(DeleteRangeRequest.newBuilder().setKey(request.getKey()).build())
                .whenComplete((deleted, failure) -> {
                    if (failure != null) {
                        out.onError(Waiting.cause(failure));
                        return;
                    }
                    out.onNext(UnlockResponse.newBuilder().setHeader(deleted.getHeader()).build());
                    out.onCompleted();
                });
    }
}
