// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.rpc;

import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.ServerMethodDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.server.internal.apply.Applier;
import java.io.InputStream;

/**
 * Parses transactions that are nested as deeply as etcd allows. By default, protobuf for Java refuses more than 100 nested messages.
 *
 * @param marshaller the method's own
 */
record DeepMarshaller<T>(Marshaller<T> marshaller) implements Marshaller<T> {
    private static final Marshaller<TxnRequest> DEEP = ProtoUtils
            .marshallerWithRecursionLimit(TxnRequest.getDefaultInstance(), Applier.DEPTH_MAX);

    /** {@code method}, with such a marshaller if it takes transactions. */
    static <A, B> ServerMethodDefinition<A, B> served(ServerMethodDefinition<A, B> method) {
        MethodDescriptor<A, B> plain = method.getMethodDescriptor();
        return plain.getFullMethodName().equals(KVGrpc.getTxnMethod().getFullMethodName())
                ? ServerMethodDefinition.create(
                        plain.toBuilder(new DeepMarshaller<>(plain.getRequestMarshaller()),
                                plain.getResponseMarshaller()).build(),
                        method.getServerCallHandler())
                : method;
    }

    @Override
    public InputStream stream(T value) {
        return marshaller.stream(value);
    }

    /* DEEP.stream wraps the parsed message. The method's own marshaller unwraps it, without parsing it again. */
    @Override
    public T parse(InputStream stream) {
        return marshaller.parse(DEEP.stream(DEEP.parse(stream)));
    }
}
