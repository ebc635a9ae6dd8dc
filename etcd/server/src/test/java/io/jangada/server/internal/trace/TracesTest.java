// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.trace;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class TracesTest {
    private static Trace trace(long number) {
        return new Trace(String.format("%032x", number), "Put", "key:\"a\"", "", "default",
                "2026-01-31T12:00:00Z", 7, List.of(new Trace.Step("received", "default", "t", 0)));
    }

    private static KeptTrace kept(long number) {
        return new KeptTrace(trace(number).id(), "", trace(number).json(),
                CompletableFuture.completedFuture(List.of()));
    }

    @Test
    void theConsoleGetsOneWriteWithinAMinute() {
        TraceStore store = new TraceStore();
        store.traceNextWrite(0);
        assertThat(store.claimNextWrite("etcdserverpb.KV/Range", () -> 1)).isFalse();
        assertThat(store.claimNextWrite("etcdserverpb.KV/Put", () -> 1)).isTrue();
        assertThat(store.claimNextWrite("etcdserverpb.KV/Put", () -> 1)).isFalse();

        store.traceNextWrite(0);
        assertThat(store.claimNextWrite("etcdserverpb.KV/Put", Duration.ofMinutes(1)::toNanos))
                .isFalse();
    }

    @Test
    void anErrorIsOneMoreFieldThatEarlierClientsIgnore() {
        String failed = KeptTrace.withError(trace(1).json(),
                Status.NOT_FOUND.withDescription("no"));

        assertThat(failed).endsWith(",\"error\":\"NOT_FOUND: no\"}");
        assertThat(Trace.parse(failed)).isEqualTo(trace(1));
        assertThat(KeptTrace.withError(trace(1).json(), Status.OK)).isEqualTo(trace(1).json());
    }

    @Test
    void newestTracesOfEachKindAreKept() {
        TraceStore traces = new TraceStore();
        for (int i = 0; i < TraceStore.KEPT_MAX + 5; i++) {
            traces.addAsked(kept(i));
        }
        traces.addSlow(kept(1_000));
        assertThat(traces.recent()).map(kept -> Trace.parse(kept.json()))
                .hasSize(TraceStore.KEPT_MAX).first()
                .isEqualTo(trace(TraceStore.KEPT_MAX + 4));
        assertThat(traces.slow()).map(kept -> Trace.parse(kept.json()))
                .containsExactly(trace(1_000));
    }

    @Test
    void aTraceHasTheTextThatGsonWrites() {
        Trace trace = new Trace("id", "Put", "<b>\"ü\u2028='&", "user", "member", "begun", 7,
                List.of(new Trace.Step("received", "a", "t", 0),
                        new Trace.Step("sent", "b", "", 3)));

        assertThat(trace.json()).isEqualTo(new Gson().toJson(trace));
    }

    @Test
    void tracesAreJsonObjects() {
        assertThat(KeptTrace.json(List.of(kept(1)), _ -> true)).isEqualTo("[{\"id\":\""
                + "0".repeat(31)
                + "1\",\"request\":\"Put\",\"content\":\"key:\\\"a\\\"\",\"user\":\"\","
                + "\"member\":\"default\",\"begun\":\"2026-01-31T12:00:00Z\",\"tookNanos\":7,"
                + "\"steps\":[{\"name\":\"received\",\"member\":\"default\",\"thread\":\"t\","
                + "\"nanos\":0}]}]");
    }
}
