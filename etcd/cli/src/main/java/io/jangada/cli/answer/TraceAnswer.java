// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.answer;

import com.google.gson.JsonElement;
import io.jangada.cli.print.Answer;
import io.jangada.cli.print.Lines;
import io.jangada.server.internal.trace.Trace;
import io.jangada.toolclient.output.GoText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The timeline of a request: a line for each step, with the microseconds since the member received the request.
 *
 * @param trace of the request
 * @param error empty if the request succeeded
 */
public record TraceAnswer(Trace trace, String error) implements Answer {
    private static final double NANOS_PER_MICRO = 1_000;
    /** The steps whose member is the other one. */
    private static final Map<String, String> WITH_ANOTHER = Map.of("forwarded", "forwarded to",
            "sent", "sent to", "acknowledged", "acknowledged by", "index asked", "index asked of",
            "confirmed", "confirmed by");

    /** Reads a timeline as a member sends it. */
    public static TraceAnswer of(JsonElement json) {
        JsonElement error = json.getAsJsonObject().get("error");
        return new TraceAnswer(Trace.parse(json.toString()),
                error == null ? "" : error.getAsString());
    }

    @Override
    public void simple(Lines lines) {
        lines.line(trace.request() + " " + trace.content());
        lines.line("took " + GoText.duration(trace.tookNanos()) + ", begun " + trace.begun()
                + (trace.user().isEmpty() ? "" : ", user " + trace.user()));
        int nameWidth = width(trace.steps().stream().map(TraceAnswer::name).toList(), "step");
        int memberWidth = width(trace.steps().stream().map(Trace.Step::member).toList(), "member");
        lines.line(row("µs", "step", nameWidth, "member", memberWidth, "thread"));
        for (Trace.Step step : trace.steps()) {
            lines.line(row(
                    String.format(Locale.ROOT, "%.0f", step.nanos() / NANOS_PER_MICRO),
                    name(step), nameWidth, step.member(), memberWidth, step.thread()));
        }
        if (!error.isEmpty()) {
            lines.line("failed with " + error);
        }
    }

    private static String name(Trace.Step step) {
        return WITH_ANOTHER.getOrDefault(step.name(), step.name());
    }

    private static int width(List<String> cells, String heading) {
        return Math.max(heading.length(), cells.stream().mapToInt(String::length).max().orElse(0));
    }

    private static String row(String micros, String name, int nameWidth, String member,
            int memberWidth, String thread) {
        return String.format(Locale.ROOT, "%9s  %-" + nameWidth + "s  %-" + memberWidth + "s  %s",
                micros, name, member, thread).stripTrailing();
    }

    @Override
    public Object json() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", trace.id());
        fields.put("request", trace.request());
        fields.put("content", trace.content());
        fields.put("user", trace.user());
        fields.put("member", trace.member());
        fields.put("begun", trace.begun());
        fields.put("tookNanos", trace.tookNanos());
        fields.put("steps", trace.steps().stream().map(TraceAnswer::json).toList());
        if (!error.isEmpty()) {
            fields.put("error", error);
        }
        return fields;
    }

    private static Map<String, Object> json(Trace.Step step) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", step.name());
        fields.put("member", step.member());
        fields.put("thread", step.thread());
        fields.put("nanos", step.nanos());
        return fields;
    }
}
