// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.trace.internal;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.grpc.Status;
import io.jangada.server.trace.Trace;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A timeline, and how its request ended. In JSON, it has the fields of {@link Trace}, and {@code error} if the request failed. Immutable.
 *
 * @param error gRPC's code and the message, such as {@code NOT_FOUND: etcdserver: requested lease not found}. Empty if the request
 *     succeeded, or if a member of an earlier release answered it
 */
public record EndedTrace(Trace trace, String error) {
    private static final String ERROR = "error";

    /** The {@code error} of a request that ended with {@code status}. */
    public static String error(Status status) {
        if (status.isOk()) {
            return "";
        }
        return status.getCode()
                + (status.getDescription() == null ? "" : ": " + status.getDescription());
    }

    /** Parses a text of {@link #json()}. */
    public static EndedTrace parse(String json) {
        return of(JsonParser.parseString(json));
    }

    /** Parses a text of {@link #json(List)}. */
    public static List<EndedTrace> parseAll(String json) {
        return JsonParser.parseString(json).getAsJsonArray().asList().stream().map(EndedTrace::of)
                .toList();
    }

    private static EndedTrace of(JsonElement json) {
        JsonElement error = json.getAsJsonObject().get(ERROR);
        return new EndedTrace(new Gson().fromJson(json, Trace.class),
                error == null ? "" : error.getAsString());
    }

    /** A JSON object. */
    public String json() {
        JsonObject json = new Gson().toJsonTree(trace).getAsJsonObject();
        if (!error.isEmpty()) {
            json.addProperty(ERROR, error);
        }
        return new Gson().toJson(json);
    }

    /** A JSON array. */
    public static String json(List<EndedTrace> traces) {
        return traces.stream().map(EndedTrace::json).collect(Collectors.joining(",", "[", "]"));
    }
}
