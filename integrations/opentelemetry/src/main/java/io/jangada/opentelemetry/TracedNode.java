// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.opentelemetry;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.QueryResult;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.ReadResult;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The proposals and reads of a {@link RaftNode}, each in a span. The span is a child of the
 * caller's current span, and lasts until the call has a result. It never has the content of a
 * command or an answer. Immutable.
 *
 * @param <R> the state machine's result
 */
public final class TracedNode<R> {
    private final RaftNode<R> node;
    private final long group;
    private final Tracer tracer;

    /** Traces the calls of {@code node}, which runs the group with the number {@code group}. */
    public TracedNode(RaftNode<R> node, long group, OpenTelemetry telemetry) {
        this.node = requireNonNull(node, "node");
        this.group = group;
        this.tracer = requireNonNull(telemetry, "telemetry").getTracer("io.jangada");
    }

    /** As {@link RaftNode#propose(Bytes)}. */
    public CompletableFuture<ProposalResult<R>> propose(Bytes command) {
        return around(proposing(command), () -> node.propose(command), TracedNode::proposed);
    }

    /** As {@link RaftNode#propose(Bytes, int)}. */
    public CompletableFuture<ProposalResult<R>> propose(Bytes command, int version) {
        return around(proposing(command), () -> node.propose(command, version),
                TracedNode::proposed);
    }

    /** As {@link RaftNode#read(Consistency)}. */
    public CompletableFuture<ReadResult> read(Consistency how) {
        return around(reading(how), () -> node.read(how), (span, result) -> {
            switch (result) {
                case ReadResult.Ready ready -> succeeded(span, "ready", ready.index());
                case ReadResult.Refused refused -> failed(span, "refused", refused.reason().name());
            }
        });
    }

    /** As {@link RaftNode#read(Consistency, Supplier)}. */
    public <T extends @Nullable Object> CompletableFuture<QueryResult<T>> read(Consistency how,
            Supplier<? extends T> query) {
        return around(reading(how), () -> node.<T>read(how, query), (span, result) -> {
            switch (result) {
                case QueryResult.Answered<T> answered ->
                    succeeded(span, "answered", answered.index());
                case QueryResult.Refused<T> refused ->
                    failed(span, "refused", refused.reason().name());
            }
        });
    }

    private Span proposing(Bytes command) {
        int bytes = requireNonNull(command, "command").size();
        return start("jangada.propose").setAttribute("jangada.command.size", bytes);
    }

    private Span reading(Consistency how) {
        String consistency = switch (requireNonNull(how, "how")) {
            case Consistency.Linearizable _ -> "linearizable";
            case Consistency.Stale _ -> "stale";
        };
        return start("jangada.read").setAttribute("jangada.consistency", consistency);
    }

    private Span start(String name) {
        return tracer.spanBuilder(name).setAttribute("jangada.group", group)
                .setAttribute("jangada.member", node.status().memberId()).startSpan();
    }

    /** Returns the node's own future, so that a caller who cancels it reaches the node. */
    private static <T> CompletableFuture<T> around(Span span, Supplier<CompletableFuture<T>> call,
            BiConsumer<Span, T> describe) {
        CompletableFuture<T> future;
        try {
            future = call.get();
        } catch (RuntimeException mistake) {
            thrown(span, mistake);
            span.end();
            throw mistake;
        }
        CompletableFuture<?> _ = future.whenComplete((result, failure) -> {
            if (failure == null) {
                describe.accept(span, result);
            } else {
                thrown(span, failure);
            }
            span.end();
        });
        return future;
    }

    private static void proposed(Span span, ProposalResult<?> result) {
        switch (result) {
            case ProposalResult.Applied<?> applied ->
                succeeded(span, "applied", applied.id().index());
            case ProposalResult.Refused<?> refused ->
                failed(span, "refused", refused.reason().name());
            case ProposalResult.Unknown<?> unknown ->
                failed(span, "unknown", unknown.cause().name());
        }
    }

    private static void succeeded(Span span, String result, long index) {
        span.setAttribute("jangada.result", result).setAttribute("jangada.index", index);
    }

    private static void thrown(Span span, Throwable failure) {
        failed(span.recordException(failure), "exception", failure.getClass().getName());
    }

    private static void failed(Span span, String result, String reason) {
        span.setAttribute("jangada.result", result).setAttribute("error.type", reason)
                .setStatus(StatusCode.ERROR);
    }
}
