// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import com.google.protobuf.Empty;
import com.google.protobuf.StringValue;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Tells clients the member's {@link Report}, as JSON. etcd has no such service. A log-in needs a majority and room on the disks, so one method
 * needs no user.
 *
 * @param checkup judges the member
 * @param hasUsers whether authentication is on
 */
public record ReportService(Checkup checkup, BooleanSupplier hasUsers) implements BindableService {
    /** The name of the service. */
    public static final String NAME = "jangada.Health";
    /** The path at which HTTP answers like {@link #LEVELS}, even before the member serves gRPC. */
    public static final String PATH = "/health/findings";
    /** For any user: the whole report. */
    public static final MethodDescriptor<Empty, StringValue> FINDINGS = method("Findings");
    /** For anyone: the whole report if there are no users, otherwise {@link Report#levelsOnly}. */
    public static final MethodDescriptor<Empty, StringValue> LEVELS = method("Levels");

    private static MethodDescriptor<Empty, StringValue> method(String name) {
        return MethodDescriptor.<Empty, StringValue>newBuilder()
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(NAME, name))
                .setRequestMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
                .setResponseMarshaller(ProtoUtils.marshaller(StringValue.getDefaultInstance()))
                .build();
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(NAME)
                .addMethod(FINDINGS, ServerCalls.asyncUnaryCall((ignored, out) -> findings(out)))
                .addMethod(LEVELS, ServerCalls.asyncUnaryCall((ignored, out) -> levels(out)))
                .build();
    }

    void findings(StreamObserver<StringValue> out) {
        send(checkup.fresh().thenApply(report -> report.json().toString()), out);
    }

    void levels(StreamObserver<StringValue> out) {
        send(forAnyone(), out);
    }

    /** The answer to a caller without a user. */
    public CompletableFuture<String> forAnyone() {
        return checkup.fresh()
                .thenApply(report -> (hasUsers.getAsBoolean() ? report.levelsOnly() : report).json()
                        .toString());
    }

    private static void send(CompletableFuture<String> coming, StreamObserver<StringValue> out) {
        var unusedEnd = coming.thenAccept(json -> {
            out.onNext(StringValue.of(json));
            out.onCompleted();
        });
    }
}
