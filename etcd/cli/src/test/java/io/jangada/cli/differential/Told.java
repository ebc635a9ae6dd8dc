// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.differential;

import com.google.protobuf.Message;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.WatchCancelRequest;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.api.mvcc.Event;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A watch stream at one server, with the received responses. Thread-safe through its monitor; gRPC's threads add responses. */
final class Told implements StreamObserver<WatchResponse> {
    private final List<Message> answers = new ArrayList<>();
    private final Map<Long, List<Event>> events = new HashMap<>();
    private final Set<Long> unrecorded = new HashSet<>();
    private final StreamObserver<WatchRequest> requests;

    Told(Server server, String caller) {
        requests = WatchGrpc.newStub(server.channel()).withInterceptors(
                MetadataUtils.newAttachHeadersInterceptor(server.metadata(caller))).watch(this);
    }

    void send(WatchRequest request) {
        requests.onNext(request);
    }

    /** Cancels a watch, and keeps the confirmation out of {@link #answers}. */
    synchronized void cancelUnrecorded(long watcher) {
        unrecorded.add(watcher);
        send(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(watcher)).build());
    }

    /** All responses without events, normalized and in order. If the stream failed, the last one describes the error. */
    synchronized List<Message> answers() {
        return List.copyOf(answers);
    }

    /** The events of a watcher in order, regardless of how the responses grouped them. */
    synchronized List<Event> events(long watcher) {
        return List.copyOf(events.getOrDefault(watcher, List.of()));
    }

    void close() {
        requests.onCompleted();
    }

    @Override
    public synchronized void onNext(WatchResponse response) {
        if (response.getCanceled() && unrecorded.remove(response.getWatchId())) {
            return;
        }
        if (response.getEventsCount() == 0) {
            answers.add(Normal.of(response.getCreated() ? withoutRevision(response) : response));
        } else {
            events.computeIfAbsent(response.getWatchId(), _ -> new ArrayList<>())
                    .addAll(response.getEventsList());
        }
    }

    /* See KnownDifference.CREATED_IN_THE_PAST. */
    private static WatchResponse withoutRevision(WatchResponse created) {
        return created.toBuilder().setHeader(created.getHeader().toBuilder().clearRevision())
                .build();
    }

    @Override
    public synchronized void onError(Throwable failed) {
        answers.add(WatchResponse.newBuilder().setCancelReason("stream: " + failed).build());
    }

    @Override
    public void onCompleted() {}
}
