// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.StreamObserver;
import io.jangada.api.internal.SpaceRequest;
import io.jangada.api.internal.SpaceResponse;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.call.Handler;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.rpc.SpaceService;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Tells clients the member's {@link Report} and its heaviest clients, as JSON, and what fills the quota.
 * etcd has no such service. A log-in needs a majority and room on the disks, so one method needs no user.
 *
 * @param checkup judges the member
 * @param clients the load of each client
 * @param hasUsers whether authentication is on
 */
public record ReportService(Checkup checkup, RecentClients clients, BooleanSupplier hasUsers) {

    /** The name of the service. */
    public static final String NAME = "jangada.Health";
    /** The path at which HTTP answers like {@link #LEVELS}, even before the member serves gRPC. */
    public static final String PATH = "/health/findings";
    /** For any user: the whole report. It names clients only to administrators. */
    public static final MethodDescriptor<Empty, StringValue> FINDINGS = method("Findings",
            Empty.getDefaultInstance());
    /** For anyone: the whole report if there are no users, otherwise {@link Report#levelsOnly}. */
    public static final MethodDescriptor<Empty, StringValue> LEVELS = method("Levels",
            Empty.getDefaultInstance());
    /** For administrators: takes the label of a {@link ClientOrder}, and responds with {@link TopClients}. */
    public static final MethodDescriptor<StringValue, StringValue> CLIENTS = method("Clients",
            StringValue.getDefaultInstance());

    /** For administrators: one step of a scan that tells what fills the quota. */
    public static final MethodDescriptor<SpaceRequest, SpaceResponse> SPACE = method("Space",
            SpaceRequest.getDefaultInstance(), SpaceResponse.getDefaultInstance());

    private static <T extends Message> MethodDescriptor<T, StringValue> method(String name,
            T request) {
        return method(name, request, StringValue.getDefaultInstance());
    }

    private static <T extends Message, R extends Message> MethodDescriptor<T, R> method(String name,
            T request, R response) {
        return MethodDescriptor.<T, R>newBuilder()
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(NAME, name))
                .setRequestMarshaller(ProtoUtils.marshaller(request))
                .setResponseMarshaller(ProtoUtils.marshaller(response))
                .build();
    }

    /** The gRPC service. */
    public ServerServiceDefinition service(Predicate<Caller> isAdministrator, SpaceService scans) {
        return ServerServiceDefinition.builder(NAME)
                .addMethod(FINDINGS,
                        Handler.unary(
                                (context, _, out) -> sendFindings(context, isAdministrator, out)))
                .addMethod(LEVELS, Handler.unary((_, _, out) -> send(forAnyone(), out)))
                .addMethod(CLIENTS, Handler.unary((_, order, out) -> sendClients(order, out)))
                .addMethod(SPACE, Handler.unary(scans::answer))
                .build();
    }

    private void sendFindings(RequestContext context, Predicate<Caller> isAdministrator,
            StreamObserver<StringValue> out) {
        Caller caller = context.permit().caller();
        send(checkup.afterTrials().thenApply(
                report -> isAdministrator.test(caller) ? report.forAdministrator() : report)
                .thenApply(report -> report.json().toString()), out);
    }

    private void sendClients(StringValue order, StreamObserver<StringValue> out) {
        topJson(order.getValue()).ifPresentOrElse(
                json -> send(CompletableFuture.completedFuture(json), out),
                () -> out.onError(Status.INVALID_ARGUMENT
                        .withDescription("jangada: cannot sort clients by \""
                                + Finding.cut(order.getValue()) + "\", only by "
                                + String.join(", ", ClientOrder.labels()))
                        .asRuntimeException()));
    }

    /** The heaviest clients, for an administrator; empty if no {@link ClientOrder} has the label {@code order}. */
    public Optional<String> topJson(String order) {
        return ClientOrder.labelled(order).map(clients::top).map(TopClients::json);
    }

    /** The answer to a caller without a user. It never names a client: a port for metrics may serve it without a certificate. */
    public CompletableFuture<String> forAnyone() {
        return checkup.fresh()
                .thenApply(report -> (hasUsers.getAsBoolean() ? report.levelsOnly() : report).json()
                        .toString());
    }

    private static void send(CompletableFuture<String> coming, StreamObserver<StringValue> out) {
        var _ = coming.thenAccept(json -> {
            out.onNext(StringValue.of(json));
            out.onCompleted();
        });
    }
}
