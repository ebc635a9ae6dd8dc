// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.workload;

import io.grpc.Status;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.WatchCancelRequest;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchProgressRequest;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.checker.history.Event;
import io.jangada.checker.history.KeyRange;
import io.jangada.checker.history.WatchRecorder;
import io.jangada.checker.history.WatchResponse.Compacted;
import io.jangada.checker.history.WatchResponse.Created;
import io.jangada.checker.history.WatchResponse.Events;
import io.jangada.checker.history.WatchResponse.Progress;
import io.jangada.simulation.internal.client.Call;
import io.jangada.simulation.internal.client.Client;
import io.jangada.simulation.internal.kit.Stage;
import io.jangada.simulation.wire.EtcdWords;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Watches a range on a stream of its own, and resumes on a new stream if that one fails. */
public final class Watcher {
    private static final Duration PAUSE_MAX = Duration.ofMillis(300);
    /** So long after {@link #finish}, a slow watcher stops pausing. Otherwise its own backlog could outlast the run. */
    private static final Duration HURRIES_AFTER = Duration.ofSeconds(30);

    private final Script script;
    private final Stage stage;
    private final KeyRange range;
    private final Set<Event.Kind> suppressed;
    private final boolean isSlow;
    /** 0 before the first response. */
    private long nextRevision;
    private long lastRevision = Long.MAX_VALUE;
    private long hurriesAtNanos = Long.MAX_VALUE;
    private Runnable created = () -> {};
    private Runnable done = () -> {};
    private @Nullable Attempt current;
    private boolean hasPaused;

    /** A watcher of the client in {@code script}. */
    public Watcher(Script script, KeyRange range) {
        this(script, range, Set.of());
    }

    Watcher(Script script, KeyRange range, Set<Event.Kind> suppressed) {
        this.suppressed = suppressed;
        this.script = script;
        this.stage = script.stage();
        this.range = range;
        isSlow = script.chance().once(5);
    }

    /** Begins with the events of {@code revision}; 0 means from now on. */
    public void beginAt(long revision) {
        nextRevision = revision;
        begin();
    }

    /** Asks up to which revision the watcher has all events, if it has a stream. */
    public void requestProgress() {
        if (current != null) {
            current.requestProgress();
        }
    }

    /** Begins from now on, and runs {@code then} once a member has created the watcher. */
    void create(Runnable then) {
        created = then;
        begin();
    }

    void begin() {
        current = null;
        script.client().open(WatchGrpc.getWatchMethod(), call -> current = new Attempt(call));
    }

    /** Ends the watcher once it has all events up to the cluster's present revision. */
    public void finish(Runnable then) {
        done = then;
        hurriesAtNanos = stage.nanos() + HURRIES_AFTER.toNanos();
        script.client().insist(KVGrpc.getRangeMethod(), Client.PROBE, response -> {
            lastRevision = response.getHeader().getRevision();
            requestProgress();
        });
    }

    private static WatchCreateRequest.FilterType filter(Event.Kind kind) {
        return switch (kind) {
            case PUT -> WatchCreateRequest.FilterType.NOPUT;
            case DELETE -> WatchCreateRequest.FilterType.NODELETE;
        };
    }

    /** Whether the watcher has ever stopped reading. */
    public boolean hasPaused() {
        return hasPaused;
    }

    /** One stream. */
    private final class Attempt {
        private final Call<WatchRequest, WatchResponse> call;
        private final WatchRecorder recorder;
        private final long begunNanos = stage.nanos();
        /** A resumed watcher may be too late from its start. */
        private boolean hasCaughtUp = nextRevision == 0;
        private boolean isLeaving;

        Attempt(Call<WatchRequest, WatchResponse> call) {
            this.call = call;
            boolean prevKv = script.chance().once(3);
            recorder = script.recorder().watch(script.client(), range, nextRevision, prevKv,
                    suppressed);
            call.listen(this::received, this::ended);
            call.send(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder()
                    .setKey(EtcdWords.bytes(range.key()))
                    .setRangeEnd(EtcdWords.bytes(range.end())).setStartRevision(nextRevision)
                    .addAllFilters(suppressed.stream().sorted().map(Watcher::filter).toList())
                    .setPrevKv(prevKv).setProgressNotify(true)).build());
        }

        void requestProgress() {
            call.send(WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance()).build());
        }

        private void received(WatchResponse response) {
            if (response.getCanceled()) {
                canceled(response);
                return;
            }
            record(response);
            if (nextRevision > lastRevision && !isLeaving) {
                isLeaving = true;
                call.send(WatchRequest.newBuilder()
                        .setCancelRequest(WatchCancelRequest.getDefaultInstance()).build());
            } else if (isSlow && stage.nanos() < hurriesAtNanos && script.chance().once(10)) {
                call.pause();
                hasPaused = true;
                script.sleep(PAUSE_MAX).start(call::resume);
            }
        }

        private void record(WatchResponse response) {
            long revision = response.getHeader().getRevision();
            if (response.getCreated()) {
                recorder.told(new Created(stage.nanos(), revision));
                if (nextRevision == 0) {
                    nextRevision = revision + 1;
                    stage.tell("client " + script.client().id() + ": Watch begins at revision "
                            + nextRevision);
                    created.run();
                }
            } else if (response.getEventsCount() == 0) {
                recorder.told(new Progress(stage.nanos(), revision));
                nextRevision = Math.max(nextRevision, revision + 1);
                hasCaughtUp = true;
            } else {
                List<Event> events = response.getEventsList().stream().map(EtcdWords::event)
                        .toList();
                recorder.told(new Events(stage.nanos(), revision, events));
                nextRevision = events.getLast().revision() + 1;
            }
        }

        private void canceled(WatchResponse response) {
            long compacted = response.getCompactRevision();
            if (response.getCancelReason().contains("permission denied")) {
                throw stage.broken("every error has a cause",
                        "a watcher of " + range + " got " + response.getCancelReason());
            }
            if (!response.getCreated()) {
                checkEnd("compact revision " + compacted + " " + response.getCancelReason());
            }
            if (compacted != 0) {
                recorder.told(new Compacted(stage.nanos(), compacted));
                nextRevision = compacted;
            }
            isLeaving = true;
            call.cancel();
        }

        private void ended(Status status) {
            stage.tell("client " + script.client().id() + ": Watch ends before revision "
                    + nextRevision);
            checkEnd(status.toString());
            stage.later(Client.BACKOFF, nextRevision > lastRevision ? done : Watcher.this::begin);
        }

        private void checkEnd(String why) {
            if (hasCaughtUp && !isSlow && !isLeaving
                    && stage.troubleSince(begunNanos) == Stage.Trouble.NONE) {
                throw stage.broken("a watcher that keeps up is not cancelled",
                        "it needs revision " + nextRevision + " of " + range + ", and got " + why);
            }
        }
    }
}
