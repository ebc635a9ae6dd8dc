// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.client;

import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.checker.history.Request;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.simulation.wire.EtcdWords;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** One of the checker's requests, as a unary call of the etcd API. */
public record ApiRequest<Q extends Message, R extends Message>(MethodDescriptor<Q, R> method,
        Q message) {
    /** No request of etcd has this field. Protobuf keeps unknown fields, so it reaches the log. */
    private static final int NUMBER_FIELD = 2_000;

    /** Translates {@code request}. */
    public static ApiRequest<?, ?> of(Request request) {
        return switch (request) {
            case Request.Put put -> new ApiRequest<>(KVGrpc.getPutMethod(), EtcdWords.put(put));
            case Request.Range range ->
                new ApiRequest<>(KVGrpc.getRangeMethod(), EtcdWords.range(range));
            case Request.DeleteRange delete ->
                new ApiRequest<>(KVGrpc.getDeleteRangeMethod(), EtcdWords.delete(delete));
            case Request.Txn txn -> new ApiRequest<>(KVGrpc.getTxnMethod(), EtcdWords.txn(txn));
            case Request.Compact compact ->
                new ApiRequest<>(KVGrpc.getCompactMethod(), EtcdWords.compact(compact));
            case Request.LeaseRevoke revoke ->
                new ApiRequest<>(LeaseGrpc.getLeaseRevokeMethod(), EtcdWords.revoke(revoke));
            case Request.LeaseGrant grant ->
                new ApiRequest<>(LeaseGrpc.getLeaseGrantMethod(), EtcdWords.grant(grant));
            case Request.LeaseKeepAlive alive ->
                throw new IllegalArgumentException("no unary call: " + alive);
        };
    }

    /** The same request with a {@code number}, by which the checks recognize its entry. */
    @SuppressWarnings("unchecked") // A message's builder builds the same type.
    public ApiRequest<Q, R> numbered(long number) {
        var field = UnknownFieldSet.Field.newBuilder().addVarint(number).build();
        return new ApiRequest<>(method,
                (Q) message.toBuilder()
                        .setUnknownFields(
                                UnknownFieldSet.newBuilder().addField(NUMBER_FIELD, field).build())
                        .build());
    }

    /** The number of the request in {@code entry}; 0 if it has none. */
    public static long numberIn(InternalRaftRequest entry) {
        return Stream
                .<Message>of(entry.getPut(), entry.getDeleteRange(), entry.getTxn(),
                        entry.getCompaction(), entry.getLeaseGrant(), entry.getLeaseRevoke())
                .flatMap(request -> request.getUnknownFields().getField(NUMBER_FIELD)
                        .getVarintList().stream())
                .findFirst().orElse(0L);
    }

    /** Sends the request once, and without a deadline. */
    public Call<Q, R> send(Connection connection, Consumer<? super Reply<R>> then) {
        Call<Q, R> call = connection.open(method, new DefaultHttp2Headers(), refusals());
        List<R> messages = new ArrayList<>();
        call.listen(messages::add, status -> then.accept(new Reply<>(status, messages)));
        call.send(message);
        return call;
    }

    /** Sends the request as a call of {@code client}. */
    public void send(Client client, Consumer<? super Reply<R>> then) {
        client.expecting(refusals()).call(method, message, then);
    }

    /** The errors that depend on the stored data. The checker decides whether they are right. */
    private List<Status> refusals() {
        return switch (String.valueOf(method.getBareMethodName())) {
            case "Range", "Compact" ->
                List.of(EtcdError.COMPACTED.status(), EtcdError.FUTURE_REVISION.status());
            case "Put", "Txn", "LeaseRevoke" -> List.of(EtcdError.LEASE_NOT_FOUND.status());
            case "LeaseGrant" -> List.of(EtcdError.LEASE_EXISTS.status());
            default -> List.of();
        };
    }
}
