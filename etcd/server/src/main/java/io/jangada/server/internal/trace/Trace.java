// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.trace;

import com.google.gson.Gson;
import com.google.gson.stream.JsonWriter;
import io.jangada.server.internal.text.JsonOutput;
import java.io.IOException;
import java.util.List;

/**
 * The timeline of one request. The JSON text has the same fields. Immutable.
 *
 * @param id 32 hexadecimal digits, like the trace IDs of OpenTelemetry
 * @param request the method, such as {@code Put}
 * @param content the request as text, with the sizes of values instead of the values
 * @param user the user who sent the request; empty if authentication is disabled
 * @param member the name of the member that answered the request
 * @param begun the time of day at the start, such as {@code 2026-01-31T12:00:00.123456Z}
 * @param tookNanos the time from the first step to the last
 * @param steps the steps in the order of their times
 */
public record Trace(String id, String request, String content, String user, String member,
        String begun, long tookNanos, List<Step> steps) {

    /** Copies the steps. */
    public Trace {
        steps = List.copyOf(steps);
    }

    /** Parses a text of {@link #json}. */
    public static Trace parse(String json) {
        return new Gson().fromJson(json, Trace.class);
    }

    /** The timeline as JSON. */
    public String json() {
        return JsonOutput.text(this::writeTo);
    }

    private void writeTo(JsonWriter json) throws IOException {
        json.beginObject().name("id").value(id).name("request").value(request)
                .name("content").value(content).name("user").value(user)
                .name("member").value(member).name("begun").value(begun)
                .name("tookNanos").value(tookNanos).name("steps").beginArray();
        for (Step step : steps) {
            json.beginObject().name("name").value(step.name()).name("member").value(step.member())
                    .name("thread").value(step.thread()).name("nanos").value(step.nanos())
                    .endObject();
        }
        json.endArray().endObject();
    }

    /**
     * A single step.
     *
     * @param name the name of the step, such as {@code committed}
     * @param member the name of the member that the step concerns: for {@code sent}, the receiver
     * @param thread the thread on which it happened; empty if unknown
     * @param nanos the time since the request was received
     */
    public record Step(String name, String member, String thread, long nanos) {}
}
