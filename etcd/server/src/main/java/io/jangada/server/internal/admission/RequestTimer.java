// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.admission;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.jangada.api.etcd.DeleteRangeResponse;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.server.config.GoDuration;
import io.jangada.server.internal.call.Timing;
import io.jangada.server.internal.methods.ApiMethod;
import io.jangada.server.internal.trace.Finished;
import io.jangada.server.internal.trace.KeptTrace;
import io.jangada.server.internal.trace.Moment;
import io.jangada.server.internal.trace.RequestTrace;
import io.jangada.server.internal.trace.Sampler;
import io.jangada.server.internal.trace.Timelines;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Logs unary calls that took too long, with the same fields as etcd (etcd: logUnaryRequestStats), and has their timelines made. With
 * {@code --log-level=debug} it logs all calls. Thread-safe: each call has its own state.
 */
public final class RequestTimer implements Timing.Source {
    private static final Logger LOGGER = LoggerFactory.getLogger(RequestTimer.class);

    private final long slowNanos;
    private final LongSupplier nanos;
    private final Timelines timelines;
    private final Sampler sampler;

    /**
     * @param nanos a clock that never goes back
     * @param sampler gets the timelines of the calls that it chooses
     */
    public RequestTimer(Duration slow, LongSupplier nanos, Timelines timelines,
            Sampler sampler) {
        this.slowNanos = slow.toNanos();
        this.nanos = nanos;
        this.timelines = timelines;
        this.sampler = sampler;
    }

    @Override
    public Timing of(ApiMethod method, ServerCall<?, ?> call, Metadata headers) {
        if (call.getMethodDescriptor().getType() != MethodType.UNARY) {
            return Timing.NONE;
        }
        Measured measured = new Measured(method, headers);
        if (measured.sample != null && call.getAttributes()
                .get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR) instanceof InetSocketAddress local) {
            measured.sample.receivedAt(local);
        }
        return measured;
    }

    private final class Measured implements Timing {
        private final ApiMethod method;
        private final long begunNanos = nanos.getAsLong();
        private final String begunThread = Thread.currentThread().getName();
        /** Whether the client wants the timeline. */
        private final boolean isWanted;
        /** Whether the console wants it. */
        private final boolean isForConsole;
        private final Sampler.@Nullable Sample sample;
        /** Written by the thread that gets the group's result; read by the one that closes the call, also at a timeout. */
        private volatile RequestTrace trace;
        private @Nullable Object request;
        private @Nullable Object response;

        Measured(ApiMethod method, Metadata headers) {
            this.method = method;
            isWanted = headers.containsKey(RequestTrace.WANTED);
            isForConsole = timelines.claimNextWrite(method.name());
            sample = sampler.sample(method.name(), headers).orElse(null);
            trace = isChosen() ? new RequestTrace() : RequestTrace.NONE;
        }

        /** Whether the call gets a timeline, however fast it is. */
        private boolean isChosen() {
            return isWanted || isForConsole || sample != null;
        }

        @Override
        public RequestTrace trace() {
            return trace;
        }

        @Override
        public void becameSlow(RequestTrace late) {
            trace = late;
        }

        @Override
        public void received(Object message) {
            request = message;
        }

        @Override
        public void sent(Object message) {
            response = message;
            if (isChosen()) {
                trace.answer(Moment.here(nanos.getAsLong()));
            }
        }

        @Override
        public void close(ServerCall<?, ?> call, Status status, Metadata trailers) {
            if (!isWanted) {
                call.close(status, trailers);
            }
            long took = nanos.getAsLong() - begunNanos;
            boolean isSlow = took > slowNanos;
            if (isSlow || isChosen()) {
                RequestTrace taken = trace == RequestTrace.NONE ? new RequestTrace() : trace;
                taken.close(status);
                Finished finished = finished(call, took, taken);
                if (isSlow) {
                    timelines.slow(finished);
                }
                makeChosenTimelines(finished, status, json -> {
                    trailers.put(RequestTrace.TIMELINE, json.getBytes(StandardCharsets.UTF_8));
                    call.close(status, trailers);
                });
            }
            if (isSlow) {
                log(LOGGER.atWarn(), call, Duration.ofNanos(took));
            } else if (LOGGER.isDebugEnabled()) {
                log(LOGGER.atDebug(), call, Duration.ofNanos(took));
            }
            request = null;
            response = null; // Frees the memory: the call object exists until the client has received the answer.
        }

        private void makeChosenTimelines(Finished call, Status status,
                Consumer<String> client) {
            if (sample != null) {
                timelines.sampled(call, timeline -> sample.ended(status, timeline));
            }
            if (isWanted) {
                timelines.wanted(call,
                        timeline -> client.accept(KeptTrace.withError(timeline.json(), status)));
            } else if (isForConsole) {
                timelines.wanted(call, _ -> {});
            }
        }

        private Finished finished(ServerCall<?, ?> call, long took, RequestTrace taken) {
            return new Finished(String.valueOf(call.getMethodDescriptor().getBareMethodName()),
                    content(), new Moment(begunNanos, begunThread),
                    Moment.here(begunNanos + took), Instant.now().minusNanos(took), taken);
        }

        private String content() {
            return method.isKv() && request instanceof Message content
                    ? LoggedRequest.text(content)
                    : "";
        }

        private void log(LoggingEventBuilder line, ServerCall<?, ?> call, Duration took) {
            boolean isKv = method.isKv();
            String remote = String
                    .valueOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
            line.addKeyValue("start time", Instant.now().minus(took))
                    .addKeyValue("time spent", GoDuration.text(took))
                    .addKeyValue("remote", remote.replace("/", ""))
                    .addKeyValue("response type", "/" + method.name())
                    .addKeyValue("request count", isKv ? requestCount() : -1)
                    .addKeyValue("request size", isKv ? size(request) : -1)
                    .addKeyValue("response count", isKv ? responseCount() : -1)
                    .addKeyValue("response size", isKv ? size(response) : -1)
                    .addKeyValue("request content", content()).log("request stats");
        }

        private long requestCount() {
            return switch (request) {
                case PutRequest _ -> 1;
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
