// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.exchange;

import com.google.gson.JsonObject;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpResponseStatus;

/** Converts gRPC errors for HTTP clients (grpc-gateway: HTTPStatusFromCode). */
public final class GatewayError {
    private static final HttpResponseStatus CLIENT_CLOSED_REQUEST = new HttpResponseStatus(499,
            "Client Closed Request");

    private GatewayError() {}

    /** The HTTP status for {@code code}. */
    public static HttpResponseStatus httpStatus(Status.Code code) {
        return switch (code) {
            case OK -> HttpResponseStatus.OK;
            case CANCELLED -> CLIENT_CLOSED_REQUEST;
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE ->
                HttpResponseStatus.BAD_REQUEST;
            case DEADLINE_EXCEEDED -> HttpResponseStatus.GATEWAY_TIMEOUT;
            case NOT_FOUND -> HttpResponseStatus.NOT_FOUND;
            case ALREADY_EXISTS, ABORTED -> HttpResponseStatus.CONFLICT;
            case PERMISSION_DENIED -> HttpResponseStatus.FORBIDDEN;
            case UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
            case RESOURCE_EXHAUSTED -> HttpResponseStatus.TOO_MANY_REQUESTS;
            case UNIMPLEMENTED -> HttpResponseStatus.NOT_IMPLEMENTED;
            case UNAVAILABLE -> HttpResponseStatus.SERVICE_UNAVAILABLE;
            case UNKNOWN, INTERNAL, DATA_LOSS -> HttpResponseStatus.INTERNAL_SERVER_ERROR;
        };
    }

    /** The JSON body for {@code status}. It has the message twice: older gateways called it {@code error}. */
    public static String json(Status status) {
        String message = status.getDescription() == null ? "" : status.getDescription();
        JsonObject error = new JsonObject();
        error.addProperty("error", message);
        error.addProperty("code", status.getCode().value());
        error.addProperty("message", message);
        return error.toString();
    }

    /** The last line of a stream that failed with {@code status}. */
    public static String streamJson(Status status) {
        JsonObject error = new JsonObject();
        HttpResponseStatus http = httpStatus(status.getCode());
        error.addProperty("grpc_code", status.getCode().value());
        error.addProperty("http_code", http.code());
        error.addProperty("code", status.getCode().value());
        error.addProperty("message",
                status.getDescription() == null ? "" : status.getDescription());
        error.addProperty("http_status", http.reasonPhrase());
        JsonObject line = new JsonObject();
        line.add("error", error);
        return line.toString();
    }
}
