// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof.torture;

import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.CompactionResponse;
import io.jangada.api.etcd.DeleteRangeResponse;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrantResponse;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseRevokeResponse;
import io.jangada.api.etcd.PutResponse;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.checker.history.Request;
import io.jangada.checker.history.Response;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.simulation.wire.EtcdWords;
import java.net.ConnectException;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Sends one request once to one member, and classifies the answer. Has no state. */
final class Caller {
    /**
     * Errors by which a member says that it did not execute the request. NO_SPACE is not among them: etcd also returns it for requests that
     * it has executed (quotaApplierV3).
     */
    private static final Set<EtcdError> NOTHING_DONE = Set.of(EtcdError.TOO_MANY_REQUESTS,
            EtcdError.REQUEST_TOO_LARGE, EtcdError.DUPLICATE_KEY, EtcdError.TOO_MANY_OPS);

    private Caller() {}

    /**
     * Sends {@code request} and waits for the answer.
     *
     * @param millisMax how long it waits; after that the outcome is unknown
     */
    static Response call(Channel channel, Request request, long millisMax) {
        return call(channel, request, millisMax, Caller::failure);
    }

    /** The same, with another way to classify a failed call. */
    static Response call(Channel channel, Request request, long millisMax,
            Function<StatusRuntimeException, Response> failure) {
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel).withDeadlineAfter(millisMax,
                TimeUnit.MILLISECONDS);
        LeaseGrpc.LeaseBlockingStub lease = LeaseGrpc.newBlockingStub(channel)
                .withDeadlineAfter(millisMax, TimeUnit.MILLISECONDS);
        try {
            return switch (request) {
                case Request.Put put -> {
                    PutResponse told = kv.put(EtcdWords.put(put));
                    yield EtcdWords.response(told, told.getHeader().getRevision());
                }
                case Request.Range range -> {
                    RangeResponse told = kv.range(EtcdWords.range(range));
                    yield EtcdWords.response(told, told.getHeader().getRevision());
                }
                case Request.DeleteRange delete -> {
                    DeleteRangeResponse told = kv.deleteRange(EtcdWords.delete(delete));
                    yield EtcdWords.response(told, told.getHeader().getRevision());
                }
                case Request.Txn txn -> {
                    TxnResponse told = kv.txn(EtcdWords.txn(txn));
                    yield EtcdWords.response(told, told.getHeader().getRevision());
                }
                case Request.Compact compact -> {
                    CompactionResponse told = kv.compact(EtcdWords.compact(compact));
                    yield EtcdWords.response(told, told.getHeader().getRevision());
                }
                case Request.LeaseGrant grant -> {
                    LeaseGrantResponse told = lease.leaseGrant(EtcdWords.grant(grant));
                    yield EtcdWords.response(told, told.getHeader().getRevision());
                }
                case Request.LeaseRevoke revoke -> {
                    LeaseRevokeResponse told = lease.leaseRevoke(EtcdWords.revoke(revoke));
                    yield EtcdWords.response(told, told.getHeader().getRevision());
                }
                case Request.LeaseKeepAlive alive ->
                    throw new IllegalArgumentException(
                            "the torture client does not support this request: " + alive);
            };
        } catch (StatusRuntimeException failed) {
            return failure.apply(failed);
        }
    }

    /**
     * Classifies a failed call. It is refused only if the member certainly did not execute the request: the error says so, or there was no
     * connection to send the request. Otherwise the outcome is unknown.
     */
    static Response failure(StatusRuntimeException failed) {
        String text = String.valueOf(failed.getStatus().getDescription());
        if (text.equals(EtcdError.COMPACTED.status().getDescription())) {
            return new Response.Refused(Response.Reason.COMPACTED);
        }
        if (text.equals(EtcdError.FUTURE_REVISION.status().getDescription())) {
            return new Response.Refused(Response.Reason.FUTURE_REVISION);
        }
        if (text.equals(EtcdError.LEASE_NOT_FOUND.status().getDescription())) {
            return new Response.Refused(Response.Reason.LEASE_NOT_FOUND);
        }
        if (text.equals(EtcdError.LEASE_EXISTS.status().getDescription())) {
            return new Response.Refused(Response.Reason.LEASE_EXISTS);
        }
        boolean isNotExecuted = hasNoConnection(failed) || NOTHING_DONE.stream()
                .anyMatch(error -> text.equals(error.status().getDescription()));
        return isNotExecuted
                ? new Response.Refused(Response.Reason.OTHER)
                : new Response.Unknown();
    }

    private static boolean hasNoConnection(StatusRuntimeException failed) {
        for (@Nullable
        Throwable cause = failed.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof ConnectException) {
                return true;
            }
        }
        return false;
    }
}
