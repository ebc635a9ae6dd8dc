// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.trace;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A timeline that a member keeps. Thread-safe.
 *
 * @param user the user who sent the request
 * @param json the timeline, {@linkplain #withError with its error}
 * @param steps those of all members; complete once the members have answered
 */
public record KeptTrace(String id, String user, String json, CompletableFuture<List<Step>> steps) {

    /**
     * Adds the field {@code error} to the JSON object {@code timeline}, unless {@code status} is OK. It has gRPC's code and the message,
     * such as {@code NOT_FOUND: etcdserver: requested lease not found}.
     */
    public static String withError(String timeline, Status status) {
        if (status.isOk()) {
            return timeline;
        }
        JsonObject json = JsonParser.parseString(timeline).getAsJsonObject();
        json.addProperty("error", status.getCode()
                + (status.getDescription() == null ? "" : ": " + status.getDescription()));
        return new Gson().toJson(json);
    }

    /** A JSON array of those timelines whose user {@code isShown} accepts. */
    public static String json(List<KeptTrace> all, Predicate<String> isShown) {
        return all.stream().filter(kept -> isShown.test(kept.user)).map(KeptTrace::json)
                .collect(Collectors.joining(",", "[", "]"));
    }
}
