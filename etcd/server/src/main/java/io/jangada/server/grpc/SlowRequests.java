// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.jangada.api.etcd.DeleteRangeResponse;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.server.config.GoDuration;
import io.jangada.server.trace.Finished;
import io.jangada.server.trace.Moment;
import io.jangada.server.trace.RequestTrace;
import io.jangada.server.trace.Sampler;
import io.jangada.server.trace.Timelines;
import io.jangada.server.trace.internal.KeptTrace;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Logs unary calls that took too long, with the same fields as etcd (etcd: logUnaryRequestStats), and has their timelines made. With
 * {@code --log-level=debug} it logs all calls. Thread-safe: each call has its own state.
 */
public final class SlowRequests implements ServerInterceptor {
    private static final Logger LOGGER = LoggerFactory.getLogger(SlowRequests.class);

    private final long slowNanos;
    private final LongSupplier nanos;
    private final @Nullable Timelines timelines;
    private final Sampler sampler;

    /**
     * Logs calls that take longer than {@code slow}.
     *
     * @param nanos a clock that never goes back
     * @deprecated use the constructor that takes {@link Timelines} and a {@link Sampler}
     */
    @Deprecated
    public SlowRequests(Duration slow, LongSupplier nanos) {
        this.slowNanos = slow.toNanos();
        this.nanos = nanos;
        this.timelines = null;
        this.sampler = Sampler.NONE;
    }

    /**
     * Logs calls that take longer than {@code slow}. {@code timelines} makes the timelines of slow calls, and of those whose clients want
     * one.
     *
     * @deprecated use the constructor that takes a {@link Sampler}
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
    public SlowRequests(Duration slow, LongSupplier nanos, Timelines timelines) {
        this(slow, nanos, timelines, Sampler.NONE);
    }

    /** Logs slow calls and makes timelines. {@code sampler} gets the timelines of the calls that it chooses. */
    public SlowRequests(Duration slow, LongSupplier nanos, Timelines timelines, Sampler sampler) {
        this.slowNanos = slow.toNanos();
        this.nanos = nanos;
        this.timelines = timelines;
        this.sampler = sampler;
    }

    @Override
    public <A, B> ServerCall.Listener<A> interceptCall(ServerCall<A, B> call, Metadata headers,
            ServerCallHandler<A, B> next) {
        if (call.getMethodDescriptor().getType() != MethodType.UNARY) {
            return next.startCall(call, headers);
        }
        String method = call.getMethodDescriptor().getFullMethodName();
        boolean isWanted = timelines != null && headers.containsKey(RequestTrace.WANTED);
        Measured<A, B> measured = new Measured<>(call, isWanted,
                timelines != null && timelines.claimNextWrite(method),
                sampler.sample(method, headers).orElse(null));
        if (measured.sample != null && call.getAttributes()
                .get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR) instanceof InetSocketAddress local) {
            measured.sample.receivedAt(local);
        }
        ServerCall.Listener<A> listener = measured.requestTrace != RequestTrace.NONE
                ? Contexts.interceptCall(measured.requestTrace.context(), measured, headers, next)
                : next.startCall(measured, headers);
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onMessage(A message) {
                measured.request = message;
                super.onMessage(message);
            }
        };
    }

    /** A call under measurement. The threads that serve the call write the fields, one after the other. */
    private final class Measured<A, B> extends SimpleForwardingServerCall<A, B> {
        private final long begunNanos = nanos.getAsLong();
        private final String begunThread = Thread.currentThread().getName();
        /** Whether the client wants the timeline. */
        private final boolean isWanted;
        /** Whether the console wants it. */
        private final boolean isForConsole;
        private final Sampler.@Nullable Sample sample;
        /** {@link RequestTrace#NONE} unless the call is wanted, sampled or for the console. */
        private final RequestTrace requestTrace;
        private @Nullable Object request;
        private @Nullable Object response;

        Measured(ServerCall<A, B> call, boolean isWanted, boolean isForConsole,
                Sampler.@Nullable Sample sample) {
            super(call);
            this.isWanted = isWanted;
            this.isForConsole = isForConsole;
            this.sample = sample;
            requestTrace = isWanted || isForConsole || sample != null
                    ? new RequestTrace()
                    : RequestTrace.NONE;
        }

        @Override
        public void sendMessage(B message) {
            response = message;
            super.sendMessage(message);
            if (requestTrace != RequestTrace.NONE) {
                requestTrace.answer(Moment.here(nanos.getAsLong()));
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (!isWanted) {
                super.close(status, trailers);
            }
            long took = nanos.getAsLong() - begunNanos;
            boolean isSlow = took > slowNanos;
            if (timelines != null && (isSlow || requestTrace != RequestTrace.NONE)) {
                makeTimelines(timelines, took, status, trailers);
            }
            if (isSlow || LOGGER.isDebugEnabled()) {
                log(isSlow ? LOGGER.atWarn() : LOGGER.atDebug(), Duration.ofNanos(took));
            }
            request = null;
            response = null; // Frees the memory: the call object exists until the client has received the answer.
        }

        private void makeTimelines(Timelines made, long took, Status status, Metadata trailers) {
            RequestTrace known = requestTrace == RequestTrace.NONE
                    ? RequestTrace.current()
                    : requestTrace;
            RequestTrace taken = known == RequestTrace.NONE ? new RequestTrace() : known;
            taken.close(status);
            Finished call = finished(took, taken);
            if (took > slowNanos) {
                made.slow(call);
            }
            if (sample != null) {
                made.sampled(call, trace -> sample.ended(status, trace));
            }
            if (isWanted) { // The answer is complete, and only the trailers wait for the timeline.
                made.wanted(call, trace -> {
                    trailers.put(RequestTrace.TIMELINE,
                            KeptTrace.withError(trace.json(), status)
                                    .getBytes(StandardCharsets.UTF_8));
                    super.close(status, trailers);
                });
            } else if (isForConsole) {
                made.wanted(call, ignored -> {});
            }
        }

        private Finished finished(long took, RequestTrace taken) {
            return new Finished(String.valueOf(getMethodDescriptor().getBareMethodName()),
                    content(), new Moment(begunNanos, begunThread),
                    Moment.here(begunNanos + took), Instant.now().minusNanos(took), taken);
        }

        private String content() {
            return isKv() && request instanceof Message content
                    ? LoggedRequest.text(content)
                    : "";
        }

        private boolean isKv() {
            return getMethodDescriptor().getFullMethodName().startsWith("etcdserverpb.KV/");
        }

        private void log(LoggingEventBuilder line, Duration took) {
            boolean isKv = isKv();
            line.addKeyValue("start time", Instant.now().minus(took))
                    .addKeyValue("time spent", GoDuration.text(took))
                    .addKeyValue("remote", String.valueOf(
                            getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)).replace("/", ""))
                    .addKeyValue("response type", "/" + getMethodDescriptor().getFullMethodName())
                    .addKeyValue("request count", isKv ? requestCount() : -1)
                    .addKeyValue("request size", isKv ? size(request) : -1)
                    .addKeyValue("response count", isKv ? responseCount() : -1)
                    .addKeyValue("response size", isKv ? size(response) : -1)
                    .addKeyValue("request content", content())
                    .log("request stats");
        }

        private long requestCount() {
            return switch (request) {
                case PutRequest ignored -> 1;
                case TxnRequest txn ->
                    response instanceof TxnResponse done && done.getSucceeded()
                            ? txn.getSuccessCount()
                            : txn.getFailureCount();
                case null, default -> 0;
            };
        }

        private long responseCount() {
            return switch (response) {
                case RangeResponse range -> range.getCount();
                case DeleteRangeResponse deletion -> deletion.getDeleted();
                case null, default -> 0;
            };
        }

        private static int size(@Nullable Object message) {
            return message instanceof MessageLite known ? known.getSerializedSize() : 0;
        }
    }
}
