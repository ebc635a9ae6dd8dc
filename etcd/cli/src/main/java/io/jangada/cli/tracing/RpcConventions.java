// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.tracing;

import io.grpc.Status;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import java.util.Objects;
import java.util.Set;

/** The version of OpenTelemetry's conventions for gRPC that the spans follow (etcd 3.7: otelgrpc 0.68). */
enum RpcConventions {
    CURRENT, OLD, BOTH;

    /** The server's own failures. Any other code, such as that of a compacted revision, is a correct answer. */
    private static final Set<Status.Code> ERRORS = Set.of(Status.Code.UNKNOWN,
            Status.Code.DEADLINE_EXCEEDED, Status.Code.UNIMPLEMENTED, Status.Code.INTERNAL,
            Status.Code.UNAVAILABLE, Status.Code.DATA_LOSS);

    static RpcConventions of(OtelVariables variables) {
        for (String choice : variables.list("OTEL_SEMCONV_STABILITY_OPT_IN")) {
            if (choice.equals("rpc/old")) {
                return OLD;
            }
            if (choice.equals("rpc/dup")) {
                return BOTH;
            }
        }
        return CURRENT;
    }

    /** Names the call, whose {@code method} includes its service. */
    void name(Span span, String method) {
        int slash = method.lastIndexOf('/');
        span.setAttribute("rpc.method", this == OLD ? method.substring(slash + 1) : method);
        if (this != OLD) {
            span.setAttribute("rpc.system.name", "grpc");
        }
        if (this != CURRENT) {
            span.setAttribute("rpc.service", method.substring(0, Math.max(slash, 0)));
        }
    }

    void end(Span span, Status status) {
        Status.Code code = status.getCode();
        span.setAttribute("rpc.response.status_code", code.name());
        if (ERRORS.contains(code)) {
            span.setAttribute("error.type", code.name()).setStatus(StatusCode.ERROR,
                    Objects.requireNonNullElse(status.getDescription(), ""));
        }
        if (this != CURRENT) {
            span.setAttribute("rpc.system", "grpc").setAttribute("rpc.grpc.status_code",
                    code.value());
        }
    }
}
