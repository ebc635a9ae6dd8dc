// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.locks;

import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.DeleteRangeResponse;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseGrantResponse;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.rpc.KvService;
import io.jangada.server.internal.rpc.LeaseService;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * This member's own services with futures as results, on behalf of a caller. The futures fail with the services' errors. Thread-safe.
 *
 * @param context of the call that the front door has admitted
 * @param kv the KV service
 * @param leases the Lease service
 */
record LocalKv(RequestContext context, KvService kv, LeaseService leases) {

    CompletableFuture<TxnResponse> txn(TxnRequest request) {
        return call(out -> kv.txn(context, request, out));
    }

    CompletableFuture<RangeResponse> range(RangeRequest request) {
        return call(out -> kv.range(context, request, out));
    }

    CompletableFuture<DeleteRangeResponse> delete(DeleteRangeRequest request) {
        return call(out -> kv.deleteRange(context, request, out));
    }

    CompletableFuture<LeaseGrantResponse> grant(LeaseGrantRequest request) {
        return call(out -> leases.leaseGrant(context, request, out));
    }

    private <T> CompletableFuture<T> call(Consumer<StreamObserver<T>> method) {
        CompletableFuture<T> future = new CompletableFuture<>();
        method.accept(new Result<>(future));
        return future;
    }

    private record Result<T>(CompletableFuture<T> future) implements StreamObserver<T> {
        @Override
        public void onNext(T answer) {
            future.complete(answer);
        }

        @Override
        public void onError(Throwable failure) {
            future.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {}
    }
}
