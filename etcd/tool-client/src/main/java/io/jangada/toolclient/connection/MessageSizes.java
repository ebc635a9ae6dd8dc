// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.connection;

import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.Status;

/**
 * The maximum sizes of messages. Like etcd's client, this one refuses a larger request before it sends it. Immutable.
 *
 * @param requestBytesMax for a request
 * @param responseBytesMax for a response
 */
public record MessageSizes(int requestBytesMax, int responseBytesMax) implements ClientInterceptor {
    /** The limits of etcd's client. */
    static final MessageSizes DEFAULT = new MessageSizes(2 << 20, Integer.MAX_VALUE);

    /** The given limits; 0 stands for the default. */
    public static MessageSizes of(int requestBytesMax, int responseBytesMax) {
        return new MessageSizes(requestBytesMax > 0 ? requestBytesMax : DEFAULT.requestBytesMax,
                responseBytesMax > 0 ? responseBytesMax : DEFAULT.responseBytesMax);
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method,
            CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void sendMessage(Q request) {
                int bytes = request instanceof MessageLite message
                        ? message.getSerializedSize()
                        : 0;
                if (bytes > requestBytesMax) {
                    throw Status.RESOURCE_EXHAUSTED
                            .withDescription("trying to send message larger than max (" + bytes
                                    + " vs. " + requestBytesMax + ")")
                            .asRuntimeException();
                }
                super.sendMessage(request);
            }
        };
    }
}
