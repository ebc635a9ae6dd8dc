// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.bench;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.toolclient.connection.Refusals;
import io.jangada.toolclient.output.CommandFailure;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Watchers of all keys of a run, each on its own stream. A value begins with the time at which its put began, so each event tells its own
 * latency. The run counts these events instead of the puts. Thread-safe; the streams end with their connections.
 */
final class Watchers implements Requests.Completion {
    private final int count;
    private final Measurement measurement;
    private final Timeline timeline;
    private final CountDownLatch created;
    private final CompletableFuture<Status> firstEnd = new CompletableFuture<>();
    /** For each acknowledged put, one for each watcher; less the events that have come. */
    private final LongAdder missing = new LongAdder();

    Watchers(int count, Measurement measurement, Timeline timeline) {
        this.count = count;
        this.measurement = measurement;
        this.timeline = timeline;
        created = new CountDownLatch(count);
    }

    /**
     * Creates the watchers, and waits for them.
     *
     * @throws CommandFailure if the cluster refuses one, or takes longer than {@code patience}
     */
    void open(Connections connections, Keys keys, Duration patience) throws InterruptedException {
        WatchRequest request = WatchRequest.newBuilder().setCreateRequest(
                WatchCreateRequest.newBuilder().setKey(keys.key(0)).setRangeEnd(keys.end()))
                .build();
        for (int i = 0; i < count; i++) {
            var call = connections.channel(i).newCall(WatchGrpc.getWatchMethod(),
                    CallOptions.DEFAULT);
            call.start(new Watcher(), new Metadata());
            call.request(Integer.MAX_VALUE);
            call.sendMessage(request);
        }
        if (!created.await(patience.toMillis(), TimeUnit.MILLISECONDS) || firstEnd.isDone()) {
            throw CommandFailure.error("cannot create the watchers for the benchmark: "
                    + Refusals.text(firstEnd.getNow(Status.DEADLINE_EXCEEDED)));
        }
    }

    /** A put has ended. */
    @Override
    public void completed(long startNanos, Status status) {
        if (status.isOk()) {
            missing.add(count);
        } else {
            measurement.completed(startNanos, timeline.nanos(), status);
        }
    }

    /** The events of acknowledged puts that have not come yet. */
    long missing() {
        return Math.max(0, missing.sum());
    }

    /** Belongs to its connection's event loop. */
    private final class Watcher extends ClientCall.Listener<WatchResponse> {
        private boolean hasAnswer;

        @Override
        public void onMessage(WatchResponse response) {
            long nowNanos = timeline.nanos();
            for (var event : response.getEventsList()) {
                ByteString value = event.getKv().getValue();
                if (value.size() >= Long.BYTES) {
                    measurement.completed(value.asReadOnlyByteBuffer().getLong(), nowNanos,
                            Status.OK);
                }
            }
            missing.add(-response.getEventsCount());
            if (response.getCanceled()) {
                ended(Status.CANCELLED.withDescription(response.getCancelReason()));
            }
            answered();
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            ended(status.isOk() ? Status.CANCELLED : status);
            answered();
        }

        private void ended(Status why) {
            firstEnd.complete(why);
            measurement.completed(timeline.nanos(), timeline.nanos(), why);
        }

        private void answered() {
            if (!hasAnswer) {
                hasAnswer = true;
                created.countDown();
            }
        }
    }
}
