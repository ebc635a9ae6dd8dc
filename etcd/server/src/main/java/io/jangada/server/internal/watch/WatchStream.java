// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.Status;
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
import io.jangada.server.internal.auth.AccessControl;
import io.jangada.server.internal.auth.AuthState;
import io.jangada.server.internal.call.Audit;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.call.Permit;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.scheduler.Ticket;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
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
final class WatchStream {
    private static final Logger LOGGER = LoggerFactory.getLogger(WatchStream.class);
    private static final long NO_WATCH = -1;
    private static final int OVERHEAD_BYTES = 512 << 10;
    /** Estimates of the objects that make up a watcher and a queued request, without their keys. */
    static final int WATCHER_BYTES = 576;
    private static final int REQUEST_BYTES = 256;
    /** The number of requests that are received but not yet answered. Further ones wait in the client's own buffers (etcd: ctrlStream). */
    private static final int WINDOW = 128;
    private static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[]{0});

    private final LocalMember member;
    private final WatchHub hub;
    private final EventLoop loop;
    private final ServerCallStreamObserver<WatchResponse> out;
    private final AccessControl access;
    private final WatchStreams all;
    private final EventMessages messages;
    private final Ticket ticket;
    private final Permit permit;
    private final Audit audit;
    private final EventTurns turns;
    private final Map<Long, Watcher> watchers = new TreeMap<>();
    private final ProgressRequests progress;
    /** The number of handled requests for which the client has not yet been allowed to send new ones. */
    private int handled;
    /** Whether progress notifications wait until the client reads. */
    private boolean isProgressDue;
    private long nextId;
    private boolean closed;

    WatchStream(LocalMember member, WatchHub hub, EventLoop loop,
            ServerCallStreamObserver<WatchResponse> out, AccessControl access,
            WatchStreams all, EventMessages messages, RequestContext context) {
        this.messages = messages;
        this.ticket = context.ticket();
        this.permit = context.permit();
        this.audit = context.audit();
        this.turns = new EventTurns(ticket, loop, out::isReady);
        this.member = member;
        this.hub = hub;
        this.loop = loop;
        this.out = out;
        this.access = access;
        this.all = all;
        this.progress = new ProgressRequests(hub, member.store()::revision, ticket,
                watchers.values(), revision -> write(response(NO_WATCH, revision).build()));
        loop.execute(this::open);
        out.setOnReadyThreshold(EventTurns.READY_BYTES);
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
                Caller caller = permit.caller();
                Optional<EtcdError> refusal = permit.refusalInStream();
                long bytes = REQUEST_BYTES + (long) request.getSerializedSize();
                ticket.hold(bytes);
                loop.execute(() -> {
                    ticket.hold(-bytes);
                    handle(request, caller, refusal);
                    handled++;
                    if (out.isReady()) {
                        requestMore();
                    }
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
        if (!closed && handled > 0) {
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
        if (closed || ticket.isClosed()) {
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
                    progress.add();
                }
            }
            case REQUESTUNION_NOT_SET -> {
            }
        }
        progress.respond();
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
        ticket.hold(watcher.heapBytes());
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
        Watcher watcher = watchers.get(id);
        if (watcher != null) {
            long revision = watcher.isSynced() ? hub.revision() : before(watcher.nextRevision);
            watcher.cancel();
            write(response(id, revision).setCanceled(true).build());
        }
    }

    /** Sends the current revision to each watcher that asked for progress and has received no event since the last time. */
    void notifyProgress() {
        isProgressDue = true;
        if (out.isReady()) {
            sendDueProgress();
        }
    }

    private void sendDueProgress() {
        if (isProgressDue) {
            isProgressDue = false;
            List.copyOf(watchers.values()).forEach(Watcher::notifyProgress);
        }
    }

    /* Events may have filled the stream again. Requests and notifications go on anyway, or a busy watcher would starve them. */
    private void taken() {
        turns.askIfReady();
        requestMore();
        sendDueProgress();
    }

    /** Ends the watchers whose callers may no longer read their keys. */
    void lookAgain() {
        List.copyOf(watchers.values()).forEach(Watcher::checkPermission);
        progress.respond();
    }

    private void close() {
        closed = true;
        all.remove(this);
        progress.clear();
        List.copyOf(watchers.values()).forEach(Watcher::cancel);
    }

    /* If a write fails, the stream is over. The exception must not reach the hub, which also serves other streams. */
    private void write(WatchResponse response) {
        if (closed) {
            return;
        }
        try {
            out.onNext(response);
        } catch (RuntimeException gone) {
            if (Status.fromThrowable(gone).getCode() != Status.Code.CANCELLED) {
                LOGGER.warn(
                        "watch stream failed unexpectedly while sending a response, closing the stream",
                        gone);
            }
            close();
        }
    }

    private WatchResponse.Builder response(long id, long revision) {
        return WatchResponse.newBuilder().setHeader(member.header(revision)).setWatchId(id);
    }

    private final class Watcher implements WatchListener, ProgressRequests.Position {
        private final long id;
        private final WatchCreateRequest request;
        private final Caller caller;
        private final long createdRevision = member.store().revision();
        private @Nullable Watch watch;
        private @Nullable AuthState decidedBy;
        private boolean sentEvents;
        /** The client has all of this watcher's events before this revision. */
        private long nextRevision;

        Watcher(long id, WatchCreateRequest request, Caller caller, long startRevision) {
            this.id = id;
            // Filters and unknown fields could take far more heap than their encoding.
            this.request = request.toBuilder().clearFilters()
                    .setUnknownFields(UnknownFieldSet.getDefaultInstance()).build();
            this.caller = caller;
            this.nextRevision = startRevision;
        }

        long heapBytes() {
            return WATCHER_BYTES + (long) request.getSerializedSize();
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
            cancel();
            audit.revoked(caller, request, refusal.get());
            write(response(id, before(nextRevision)).setCanceled(true)
                    .setCancelReason(asGo(refusal.get())).build());
            return false;
        }

        @Override
        public int offerDivisible(WatchBatch batch) {
            List<io.jangada.mvcc.Event> events = batch.events();
            if (closed || !checkPermission()) {
                return events.size();
            }
            long revisionMax = progress.revisionMax();
            if (batch.revision() <= revisionMax) {
                return sendInTurns(batch);
            }
            List<io.jangada.mvcc.Event> due = events.stream()
                    .takeWhile(event -> event.revision() <= revisionMax).toList();
            int count = due.isEmpty() ? 0 : sendInTurns(new WatchBatch(due, revisionMax));
            if (count == due.size() && count < events.size()) {
                progress.hold(this);
            }
            return count;
        }

        private int sendInTurns(WatchBatch batch) {
            List<io.jangada.mvcc.Event> events = batch.events();
            return turns.send(Objects.requireNonNull(watch), events, count -> offer(
                    count == events.size()
                            ? batch
                            : new WatchBatch(events.subList(0, count),
                                    events.get(count - 1).revision())));
        }

        /** Sends a batch that has a turn. */
        @Override
        public boolean offer(WatchBatch batch) {
            sentEvents = true;
            nextRevision = batch.revision() + 1;
            send(response(id, batch.revision())
                    .addAllEvents(
                            messages.of(batch.events(), Objects.requireNonNull(watch).request()))
                    .build());
            return true;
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
            cancel();
            if (!closed) {
                // The revision in this header is 0: the message has the revision of the compaction instead (etcd: chooseAll).
                write(response(id, 0).setCanceled(true).setCompactRevision(compactRevision)
                        .build());
            }
        }

        @Override
        public long completeRevision() {
            return Objects.requireNonNull(watch).completeRevision();
        }

        @Override
        public long reportedRevision() {
            return nextRevision - 1;
        }

        @Override
        public boolean isInThePast() {
            return completeRevision() < createdRevision;
        }

        @Override
        public void resume() {
            Objects.requireNonNull(watch).resume();
        }

        boolean isSynced() {
            Watch present = watch;
            return present != null && present.isSynced();
        }

        void notifyProgress() {
            if (request.getProgressNotify() && isSynced() && !sentEvents) {
                nextRevision = hub.revision() + 1;
                write(response(id, hub.revision()).build());
            }
            sentEvents = false;
        }

        void cancel() {
            if (watchers.remove(id, this)) {
                ticket.hold(-heapBytes());
                progress.forget(this);
            }
            Watch present = watch;
            if (present != null) {
                turns.remove(present);
                present.cancel();
            }
        }
    }
}
