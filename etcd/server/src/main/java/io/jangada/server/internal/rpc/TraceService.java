// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.rpc;

import com.google.protobuf.StringValue;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.StreamObserver;
import io.jangada.server.internal.auth.AccessControl;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.call.Handler;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.trace.KeptTrace;
import io.jangada.server.internal.trace.Trace;
import io.jangada.server.internal.trace.TraceStore;
import java.util.List;

/**
 * Tells clients the timelines that the member keeps, as JSON. A caller with the role root sees all of them, others see those of their own
 * requests. etcd has no such service.
 *
 * @param traces of the member
 * @param access knows who may see all
 */
public record TraceService(TraceStore traces, AccessControl access) implements BindableService {
    private static final String NAME = "jangada.Traces";

    /** Takes {@code slow} or {@code recent}, and answers with an array of objects that have the fields of {@link Trace}, and {@code error} if the request failed. */
    public static final MethodDescriptor<StringValue, StringValue> LIST = MethodDescriptor
            .<StringValue, StringValue>newBuilder().setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName(MethodDescriptor.generateFullMethodName(NAME, "List"))
            .setRequestMarshaller(ProtoUtils.marshaller(StringValue.getDefaultInstance()))
            .setResponseMarshaller(ProtoUtils.marshaller(StringValue.getDefaultInstance()))
            .build();

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(NAME)
                .addMethod(LIST, Handler.unary(this::list)).build();
    }

    private void list(RequestContext context, StringValue kind, StreamObserver<StringValue> out) {
        Caller caller = context.permit().caller();
        boolean seesAll = access.refusal(caller, kind).isEmpty();
        List<KeptTrace> all = kind.getValue().equals("recent")
                ? traces.recent()
                : traces.slow();
        out.onNext(
                StringValue.of(KeptTrace.json(all, user -> seesAll || user.equals(caller.user()))));
        out.onCompleted();
    }
}
