// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.tracing;

import com.google.common.net.InetAddresses;
import io.grpc.Status;
import io.jangada.server.internal.trace.Sampler;
import io.jangada.server.internal.trace.Trace;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The span of one call. Each step of the call's timeline becomes an event, and each stage a child span. Used by one thread at a time.
 *
 * @param tracer makes the child spans
 * @param span of the whole call
 * @param begun the start of {@code span}
 * @param conventions choose the names of the attributes
 */
record CallSpan(Tracer tracer, Span span, Instant begun,
        RpcConventions conventions) implements Sampler.Sample {

    /** The time between two steps of the member that serves the call. */
    private record Stage(String name, String from, String to) {}

    private static final List<Stage> STAGES = List.of(new Stage("commit", "proposed", "committed"),
            new Stage("force", "written", "forced"), new Stage("apply", "applying", "applied"),
            new Stage("read index", "index asked", "index known"));

    @Override
    public void receivedAt(InetSocketAddress local) {
        span.setAttribute("server.address", InetAddresses.toAddrString(local.getAddress()))
                .setAttribute("server.port", local.getPort());
    }

    @Override
    public void ended(Status status, Trace timeline) {
        conventions.end(span, status);
        span.setAttribute("jangada.request", timeline.content());
        for (Trace.Step step : timeline.steps()) {
            span.addEvent(step.name(), Attributes.builder().put("jangada.member", step.member())
                    .put("thread.name", step.thread()).build(), begun.plusNanos(step.nanos()));
        }
        STAGES.forEach(stage -> add(stage, timeline));
        span.end(begun.plusNanos(timeline.tookNanos()));
    }

    private void add(Stage stage, Trace timeline) {
        Optional<Instant> from = time(stage.from(), timeline);
        Optional<Instant> to = time(stage.to(), timeline);
        if (from.isPresent() && to.isPresent()) {
            tracer.spanBuilder(stage.name()).setParent(Context.root().with(span))
                    .setStartTimestamp(from.get()).startSpan().end(to.get());
        }
    }

    private Optional<Instant> time(String name, Trace timeline) {
        return timeline.steps().stream()
                .filter(step -> step.name().equals(name) && step.member().equals(timeline.member()))
                .findFirst().map(step -> begun.plusNanos(step.nanos()));
    }
}
