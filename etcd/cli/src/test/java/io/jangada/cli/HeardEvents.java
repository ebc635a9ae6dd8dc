// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.api.mvcc.Event;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A watcher with its own stream that reads only on request. It checks that events arrive in the order of their revisions, and none twice.
 * If the member ends its stream, it continues after the last event, as clients do. The connection's event loop writes it; the test reads
 * it.
 */
final class HeardEvents {
    private final ManagedChannel channel;
    private final ByteString from;
    private final ByteString to;
    private final AtomicReference<@Nullable String> wrong = new AtomicReference<>();
    private final AtomicLong count = new AtomicLong();
    private final AtomicInteger endings = new AtomicInteger();
    /** The connection's event loop writes this field and the ones below; the test reads them. */
    private volatile boolean isCreated;
    private volatile boolean reads;
    private volatile long lastRevision;
    private volatile @Nullable ClientCallStreamObserver<WatchRequest> stream;

    HeardEvents(ManagedChannel channel, ByteString from, ByteString to) {
        this.channel = channel;
        this.from = from;
        this.to = to;
    }

    /** Opens a stream that starts after {@code revision}. Unless {@code reading} is set, it reads only the confirmation. */
    void open(long revision, boolean reading) {
        reads = reading;
        lastRevision = revision;
        var _ = WatchGrpc.newStub(channel).watch(new Responses());
    }

    /** Reads all events from now on. */
    void read() {
        reads = true;
        ClientCallStreamObserver<WatchRequest> present = stream;
        if (present == null) {
            open(lastRevision, true); // The member has ended the stream in the meantime.
        } else {
            present.request(1);
        }
    }

    long count() {
        return count.get();
    }

    boolean isCreated() {
        return isCreated;
    }

    /** How many times the member has ended the stream. */
    int endings() {
        return endings.get();
    }

    /** The first error in the received events; null if there is none. */
    @Nullable
    String wrong() {
        return wrong.get();
    }

    private final class Responses implements ClientResponseObserver<WatchRequest, WatchResponse> {
        @Override
        public void beforeStart(ClientCallStreamObserver<WatchRequest> requests) {
            requests.disableAutoRequestWithInitial(1);
            requests.setOnReadyHandler(() -> {
                if (stream == null) {
                    stream = requests;
                    requests.onNext(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest
                            .newBuilder().setKey(from).setRangeEnd(to)
                            .setStartRevision(lastRevision + 1)).build());
                }
            });
        }

        @Override
        public void onNext(WatchResponse response) {
            if (response.getCanceled()) {
                wrong.set("canceled: " + response.getCancelReason());
            }
            isCreated |= response.getCreated();
            for (Event event : response.getEventsList()) {
                long revision = event.getKv().getModRevision();
                if (revision <= lastRevision) {
                    wrong.compareAndSet(null, revision + " after " + lastRevision);
                }
                lastRevision = revision;
                count.incrementAndGet();
            }
            ClientCallStreamObserver<WatchRequest> present = stream;
            if (reads && present != null) {
                present.request(1);
            }
        }

        @Override
        public void onError(Throwable ended) {
            endings.incrementAndGet();
            stream = null;
            if (!(ended instanceof StatusRuntimeException)) {
                wrong.set(ended.toString());
            }
            if (reads && !channel.isShutdown()) {
                open(lastRevision, true);
            }
        }

        @Override
        public void onCompleted() {
            onError(new IllegalStateException("completed"));
        }
    }
}
