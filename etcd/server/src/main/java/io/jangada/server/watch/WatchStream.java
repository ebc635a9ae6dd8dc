// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.watch;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.api.mvcc.Event;
import io.jangada.mvcc.EventType;
import io.jangada.mvcc.KeyRange;
import io.jangada.mvcc.Watch;
import io.jangada.mvcc.WatchBatch;
import io.jangada.mvcc.WatchHub;
import io.jangada.mvcc.WatchListener;
import io.jangada.raftnode.EventLoop;
import io.jangada.server.apply.KvMessages;
import io.jangada.server.auth.AccessGuard;
import io.jangada.server.auth.AuthState;
import io.jangada.server.auth.Caller;
import io.jangada.server.error.EtcdError;
import io.jangada.server.member.LocalMember;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's stream of watchers. A client that does not read delays only its own watchers: they continue from the history once it reads
 * again. The watch loop owns everything except {@link #requests}.
 *
 * <p>The revision in a header is never ahead of the watcher's events. Some clients resume after it, and etcd's gRPC proxy merges watchers by
 * it (etcd: watchBroadcasts.coalesce). The fragments of one answer share its header.
 */
final class WatchStream implements WatchMemory.Holder {
    private static final Logger LOGGER = LoggerFactory.getLogger(WatchStream.class);
    private static final long NO_WATCH = -1;
    private static final int OVERHEAD_BYTES = 512 << 10;
    /** A client counts as slow when so many bytes wait for it. */
    private static final int READY_BYTES = 8 << 10;
    /** The number of requests that are received but not yet answered. Further ones wait in the client's own buffers (etcd: ctrlStream). */
    private static final int WINDOW = 128;
    private static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[]{0});

    private final LocalMember member;
    private final WatchHub hub;
    private final EventLoop loop;
    private final ServerCallStreamObserver<WatchResponse> out;
    private final AccessGuard access;
    private final WatchStreams all;
    private final WatchMemory memory;
    private final Runnable reset;
    private final Map<Long, Watcher> watchers = new TreeMap<>();
    /** The number of handled requests for which the client has not yet been allowed to send new ones. */
    private int handled;
    /** Whether a watcher has declined events since the last time that all were resumed. */
    private boolean declined;
    private long nextId;
    private boolean closed;

    WatchStream(LocalMember member, WatchHub hub, EventLoop loop,
            ServerCallStreamObserver<WatchResponse> out, AccessGuard access,
            WatchStreams all, WatchMemory memory, Runnable reset) {
        this.memory = memory;
        this.reset = reset;
        this.member = member;
        this.hub = hub;
        this.loop = loop;
        this.out = out;
        this.access = access;
        this.all = all;
        loop.execute(this::open);
        out.setOnReadyThreshold(READY_BYTES);
        out.setOnReadyHandler(() -> loop.execute(this::taken));
        out.setOnCancelHandler(() -> loop.execute(this::close));
        out.disableAutoRequest();
        out.request(WINDOW);
    }

    /** Handles the client's requests; a Netty loop calls it. */
    StreamObserver<WatchRequest> requests() {
        return new StreamObserver<>() {
            @Override
            public void onNext(WatchRequest request) {
                Caller caller = Caller.current();
                Optional<EtcdError> refusal = AccessGuard.currentRefusal();
                loop.execute(() -> {
                    handle(request, caller, refusal);
                    handled++;
                    requestMore();
                });
            }

            @Override
            public void onError(Throwable canceled) {
                loop.execute(WatchStream.this::close);
            }

            /* The watchers continue after the last request, as in etcd. */
            @Override
            public void onCompleted() {}
        };
    }

    private void requestMore() {
        if (!closed && handled > 0 && out.isReady()) {
            out.request(handled);
            handled = 0;
        }
    }

    private void open() {
        if (!closed) {
            all.add(this);
        }
    }

    private void handle(WatchRequest request, Caller caller, Optional<EtcdError> refusal) {
        if (closed) {
            return;
        }
        switch (request.getRequestUnionCase()) {
            case CREATE_REQUEST -> {
                if (refusal.isPresent()) {
                    refuse(request.getCreateRequest(), asGo(refusal.get()));
                } else {
                    create(request.getCreateRequest(), caller);
                }
            }
            case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
            case PROGRESS_REQUEST -> {
                // An open watcher proves that the client was authenticated, even if its token has expired since.
                if (refusal.isEmpty() || !watchers.isEmpty()) {
                    progress();
                }
            }
            case REQUESTUNION_NOT_SET -> {
            }
        }
    }

    /* The error as Go's clients print it: etcd's clients search for that text. */
    private static String asGo(EtcdError error) {
        String[] words = error.status().getCode().name().toLowerCase(Locale.ROOT).split("_", -1);
        StringBuilder code = new StringBuilder();
        for (String word : words) {
            code.append(word.substring(0, 1).toUpperCase(Locale.ROOT)).append(word.substring(1));
        }
        return "rpc error: code = " + code + " desc = " + error.status().getDescription();
    }

    private void create(WatchCreateRequest request, Caller caller) {
        KeyRange range = new KeyRange(request.getKey().isEmpty() ? FIRST_KEY : request.getKey(),
                request.getRangeEnd());
        if (request.getStartRevision() < 0) {
            refuse(request, EtcdError.COMPACTED.status().getDescription());
        } else if (range.isEmpty()) {
            refuse(request, "mvcc: watcher range is empty");
        } else if (request.getWatchId() != 0 && watchers.containsKey(request.getWatchId())) {
            refuse(request, "mvcc: duplicate watch ID provided on the WatchStream");
        } else {
            register(request, range, caller);
        }
    }

    private long startRevision(WatchCreateRequest request) {
        return request.getStartRevision() > 0
                ? request.getStartRevision()
                : member.store().revision() + 1;
    }

    /** The revision for a header, if the client may lack the events from {@code next} on. */
    private long before(long next) {
        return Math.clamp(next - 1, 1, member.store().revision());
    }

    private void refuse(WatchCreateRequest request, @Nullable String reason) {
        write(response(NO_WATCH, before(startRevision(request))).setCreated(true).setCanceled(true)
                .setCancelReason(reason == null ? "" : reason).build());
    }

    private void register(WatchCreateRequest request, KeyRange range, Caller caller) {
        long id = request.getWatchId();
        if (id == 0) {
            while (watchers.containsKey(nextId)) {
                nextId++;
            }
            id = nextId++;
        }
        long start = startRevision(request);
        Watcher watcher = new Watcher(id, request, caller, start);
        watchers.put(id, watcher);
        watcher.watch = hub.register(new io.jangada.mvcc.WatchRequest(range, start,
                suppressed(request), request.getPrevKv()), watcher);
        write(response(id, before(start)).setCreated(true).build());
    }

    private static Set<EventType> suppressed(WatchCreateRequest request) {
        Set<EventType> types = EnumSet.noneOf(EventType.class);
        for (WatchCreateRequest.FilterType filter : request.getFiltersList()) {
            switch (filter) {
                case NOPUT -> types.add(EventType.PUT);
                case NODELETE -> types.add(EventType.DELETE);
                case UNRECOGNIZED -> {
                }
            }
        }
        return types;
    }

    private void cancel(long id) {
        Watcher watcher = watchers.remove(id);
        if (watcher != null) {
            long revision = watcher.isSynced() ? hub.revision() : before(watcher.nextRevision);
            watcher.cancel();
            write(response(id, revision).setCanceled(true).build());
        }
    }

    /* Sent only when all watchers are up to date: the revision in the header must not be newer than events that are still to come. */
    private void progress() {
        if (watchers.values().stream().allMatch(Watcher::isSynced)) {
            write(response(NO_WATCH, hub.revision()).build());
        }
    }

    /** Sends the current revision to each watcher that asked for progress and has received no event since the last time. */
    void notifyProgress() {
        List.copyOf(watchers.values()).forEach(Watcher::notifyProgress);
    }

    private void taken() {
        if (out.isReady()) {
            memory.taken(this);
        }
        requestMore();
        resume();
    }

    @Override
    public void resume() {
        if (declined) {
            declined = false;
            List.copyOf(watchers.values()).forEach(Watcher::resume);
        }
    }

    /* The reset drops the messages that wait for the client. Calls without a client port cannot be reset, and get the error instead. */
    @Override
    public void cut() {
        if (closed) {
            return;
        }
        close();
        try {
            reset.run();
            out.onError(EtcdError.TOO_MANY_REQUESTS.exception());
        } catch (RuntimeException gone) {
            LOGGER.debug("watch stream ended", gone);
        }
    }

    /** Ends the watchers whose callers may no longer read their keys. */
    void lookAgain() {
        List.copyOf(watchers.values()).forEach(Watcher::checkPermission);
    }

    private void close() {
        closed = true;
        all.remove(this);
        memory.leave(this);
        List<Watcher> ended = List.copyOf(watchers.values());
        watchers.clear();
        ended.forEach(Watcher::cancel);
    }

    /* If a write fails, the stream is over. The exception must not reach the hub, which also serves other streams. */
    private void write(WatchResponse response) {
        if (closed) {
            return;
        }
        try {
            out.onNext(response);
            if (!out.isReady()) {
                memory.hold(this, response.getSerializedSize());
            }
        } catch (RuntimeException gone) {
            LOGGER.debug("watch stream ended", gone);
            close();
        }
    }

    private WatchResponse.Builder response(long id, long revision) {
        return WatchResponse.newBuilder().setHeader(member.header(revision)).setWatchId(id);
    }

    private final class Watcher implements WatchListener {
        private final long id;
        private final WatchCreateRequest request;
        private final Caller caller;
        private @Nullable Watch watch;
        private @Nullable AuthState decidedBy;
        private boolean sentEvents;
        /** The client has all of this watcher's events before this revision. */
        private long nextRevision;

        Watcher(long id, WatchCreateRequest request, Caller caller, long startRevision) {
            this.id = id;
            this.request = request;
            this.caller = caller;
            this.nextRevision = startRevision;
        }

        /** Whether the caller may still read the keys. If not, ends this watcher with an error. */
        boolean checkPermission() {
            AuthState state = access.state();
            if (state == decidedBy) {
                return true;
            }
            Optional<EtcdError> refusal = access.refusal(caller, request);
            if (refusal.isEmpty()) {
                decidedBy = state;
                return true;
            }
            watchers.remove(id);
            cancel();
            write(response(id, before(nextRevision)).setCanceled(true)
                    .setCancelReason(asGo(refusal.get())).build());
            return false;
        }

        @Override
        public boolean offer(WatchBatch batch) {
            if (closed) {
                return true;
            }
            boolean hasRoom = (out.isReady() || memory.allowsAhead(WatchStream.this))
                    && memory.isFree(WatchStream.this);
            if (!hasRoom) {
                declined = true;
                return false;
            }
            if (!checkPermission()) {
                return true;
            }
            sentEvents = true;
            nextRevision = batch.revision() + 1;
            WatchResponse.Builder all = response(id, batch.revision());
            for (io.jangada.mvcc.Event event : batch.events()) {
                all.addEvents(message(event));
            }
            send(all.build());
            return true;
        }

        private Event message(io.jangada.mvcc.Event event) {
            Event.Builder message = Event.newBuilder()
                    .setType(event.type() == EventType.PUT
                            ? Event.EventType.PUT
                            : Event.EventType.DELETE)
                    .setKv(KvMessages.message(event.keyValue()));
            if (request.getPrevKv()) {
                event.previous().map(KvMessages::message).ifPresent(message::setPrevKv);
            }
            return message.build();
        }

        private void send(WatchResponse all) {
            long bytesMax = (long) member.config().maxRequestBytes() + OVERHEAD_BYTES;
            boolean isWhole = !request.getFragment() || all.getEventsCount() < 2
                    || all.getSerializedSize() < bytesMax;
            if (isWhole) {
                write(all);
                return;
            }
            List<Event> part = new ArrayList<>();
            long bytes = 0;
            for (Event event : all.getEventsList()) {
                if (!part.isEmpty() && bytes + event.getSerializedSize() >= bytesMax) {
                    write(all.toBuilder().clearEvents().addAllEvents(part).setFragment(true)
                            .build());
                    part.clear();
                    bytes = 0;
                }
                part.add(event);
                bytes += event.getSerializedSize();
            }
            write(all.toBuilder().clearEvents().addAllEvents(part).build());
        }

        @Override
        public void compacted(long compactRevision) {
            watchers.remove(id);
            if (!closed) {
                // The revision in this header is 0: the message has the revision of the compaction instead (etcd: chooseAll).
                write(response(id, 0).setCanceled(true).setCompactRevision(compactRevision)
                        .build());
            }
        }

        boolean isSynced() {
            Watch present = watch;
            return present != null && present.isSynced();
        }

        void notifyProgress() {
            if (request.getProgressNotify() && isSynced() && !sentEvents) {
                write(response(id, hub.revision()).build());
            }
            sentEvents = false;
        }

        void resume() {
            Watch present = watch;
            if (present != null) {
                present.resume();
            }
        }

        void cancel() {
            Watch present = watch;
            if (present != null) {
                present.cancel();
            }
        }
    }
}
