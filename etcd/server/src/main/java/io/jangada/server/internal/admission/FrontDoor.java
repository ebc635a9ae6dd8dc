// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.admission;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.jangada.server.internal.call.Audit;
import io.jangada.server.internal.call.Handler;
import io.jangada.server.internal.call.Permit;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.call.Timing;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.methods.ApiMethod;
import io.jangada.server.internal.methods.MethodTable;

/**
 * Admits the calls of gRPC, the JSON API, web sockets and the console (ADR 40). It decides whether a call runs; the scheduler decides when.
 * Thread-safe.
 */
public record FrontDoor(MemberState member, Permit.Source permits, Timing.Source timings,
        Audit.Source audits, OpenStreams streams) {
    /** The same service, behind this door. */
    public ServerServiceDefinition guard(ServerServiceDefinition service) {
        var guarded = ServerServiceDefinition.builder(service.getServiceDescriptor());
        service.getMethods().forEach(method -> guarded.addMethod(guard(method)));
        return guarded.build();
    }

    private <A, B> ServerMethodDefinition<A, B> guard(ServerMethodDefinition<A, B> method) {
        Handler<A, B> service = Handler.of(method.getServerCallHandler());
        Handler<A, B> guarded = (context, call, headers) -> admit(context, call, headers, service);
        return method.withServerCallHandler(guarded);
    }

    /** Starts {@code service} for the call, unless the member refuses the call. */
    <A, B> ServerCall.Listener<A> admit(RequestContext arrived, ServerCall<A, B> call,
            Metadata headers, Handler<A, B> service) {
        ApiMethod method = MethodTable.of(call.getMethodDescriptor());
        Timing timing = timings.of(method, call, headers);
        Permit permit = permits.of(method, call, headers, timing);
        Audit audit = audits.of(method, call, permit, arrived.ticket());
        Admission admission = new Admission(member, method, headers);
        Status refusal = admission.refusalOfCall(headers);
        if (refusal == null) {
            refusal = permit.refusalOfCall().map(EtcdError::status).orElse(null);
        }
        if (refusal != null) {
            audit.closed(refusal);
            timing.close(call, refusal, new Metadata());
            return new ServerCall.Listener<>() {};
        }
        var admitted = new AdmittedCall<>(call, headers, admission, permit, timing, audit);
        boolean waits = method.checked() == ApiMethod.Checked.WAITING;
        RequestContext context = arrived.admitted(permit, timing, admission, audit);
        var events = admitted.deliverTo(service
                .start(waits ? context.withDrain(admitted.newDrain()) : context, admitted,
                        headers));
        if (admitted.isStream() || waits) {
            admitted.join(streams);
        }
        return events;
    }
}
