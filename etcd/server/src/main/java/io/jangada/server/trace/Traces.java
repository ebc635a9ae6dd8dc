// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.trace;

import com.google.gson.Gson;
import io.jangada.server.trace.internal.TraceStore;
import java.util.List;

/** The latest timelines of each kind. Thread-safe. */
public final class Traces {
    /** The number of stored timelines of each kind. */
    public static final int KEPT_MAX = TraceStore.KEPT_MAX;

    private final TraceStore store = new TraceStore();

    /** Creates an empty store. */
    public Traces() {}

    /**
     * The timelines that clients asked for, newest first.
     *
     * @deprecated {@link #store()} has the timelines, with their errors
     */
    @Deprecated
    public List<Trace> recent() {
        return store.recent().stream().map(kept -> Trace.parse(kept.json())).toList();
    }

    /**
     * The timelines of requests that took longer than {@code --warning-unary-request-duration}, newest first.
     *
     * @deprecated {@link #store()} has the timelines, with their errors
     */
    @Deprecated
    public List<Trace> slow() {
        return store.slow().stream().map(kept -> Trace.parse(kept.json())).toList();
    }

    /**
     * The JSON text of {@code traces}: an array of objects with the fields of {@link Trace}.
     *
     * @deprecated {@link #store()} has the JSON text of each timeline
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
    public static String json(List<Trace> traces) {
        return new Gson().toJson(traces);
    }

    /** Parses a JSON array of timelines, such as the output of {@code jangada trace slow -w json}. */
    public static List<Trace> parse(String json) {
        return List.of(new Gson().fromJson(json, Trace[].class));
    }

    /** The timelines with their errors, for Jangada's own modules. */
    public TraceStore store() {
        return store;
    }
}
