// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.locks;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.jangada.api.election.LeaderResponse;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.mvcc.Event;
import io.jangada.mvcc.EventType;
import io.jangada.mvcc.KeyRange;
import io.jangada.mvcc.Watch;
import io.jangada.mvcc.WatchBatch;
import io.jangada.mvcc.WatchHub;
import io.jangada.mvcc.WatchListener;
import io.jangada.mvcc.WatchRequest;
import io.jangada.raftnode.EventLoop;
import io.jangada.server.internal.apply.KvMessages;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.internal.scheduler.Turn;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A client that observes an election: it gets each new leader, and each value that the leader proclaims. It finds the first key of the
 * queue and watches it. When the key is deleted, it finds the next one. A client that does not read gets the events later, from the
 * history. Belongs to the watch loop.
 */
final class Observation {
    private final LocalMember member;
    private final WatchHub hub;
    private final EventLoop loop;
    private final LocalKv kv;
    private final ByteString name;
    private final ServerCallStreamObserver<LeaderResponse> out;
    private @Nullable Watch watch;
    private final Ticket ticket;
    /** The turn that the observer has waited for, until the watch offers its events again. */
    private @Nullable Turn awaited;
    private boolean isWaiting;
    private boolean over;

    /** Must be called while the call starts. */
    Observation(QueueAccess queues, RequestContext context, ByteString name,
            ServerCallStreamObserver<LeaderResponse> out) {
        this.member = queues.member();
        this.hub = queues.hub();
        this.loop = queues.watchLoop();
        this.kv = queues.servicesFor(context);
        this.name = name;
        this.out = out;
        this.ticket = context.ticket();
        out.setOnReadyHandler(() -> loop.execute(() -> {
            if (watch != null) {
                watch.resume();
            }
        }));
        out.setOnCancelHandler(() -> loop.execute(() -> {
            over = true;
            cancelWatch();
        }));
    }

    /** Finds the leader; any thread. */
    void begin() {
        var _ = kv.range(Queues.first(name)).thenApply(this::sendLeader)
                .whenComplete((found, failure) -> loop.execute(() -> {
                    if (over) {
                        return;
                    }
                    if (failure != null) {
                        over = true;
                        out.onError(Waiting.cause(failure));
                    } else {
                        found(found);
                    }
                }));
    }

    /* Runs on the thread that has read, while the read has its turn for memory. No watch is open, so the loop sends nothing meanwhile. */
    private RangeResponse sendLeader(RangeResponse found) {
        if (found.getKvsCount() > 0) {
            send(found.getKvs(0), found.getHeader().getRevision());
        }
        return found;
    }

    private void found(RangeResponse found) {
        long next = found.getHeader().getRevision() + 1;
        if (found.getKvsCount() == 0) {
            ByteString prefix = Queues.prefix(name);
            watch(new KeyRange(prefix, Queues.end(prefix)), next, Set.of(EventType.DELETE));
            return;
        }
        KeyValue leader = found.getKvs(0);
        watch(new KeyRange(leader.getKey(), ByteString.EMPTY), next, Set.of());
    }

    private void watch(KeyRange keys, long from, Set<EventType> suppressed) {
        boolean isQueue = !keys.rangeEnd().isEmpty();
        watch = hub.register(new WatchRequest(keys, from, suppressed, false),
                new WatchListener() {
                    @Override
                    public boolean offer(WatchBatch batch) {
                        if (isWaiting || !out.isReady()) {
                            endAwaited();
                            return false;
                        }
                        if (isQueue && !batch.events().isEmpty()) {
                            findNext();
                            return true;
                        }
                        return maybeSend(batch.events());
                    }

                    @Override
                    public void compacted(long compactRevision) {
                        findNext();
                    }
                });
    }

    private boolean maybeSend(List<Event> events) {
        List<Event> puts = events.stream().takeWhile(event -> event.type() != EventType.DELETE)
                .toList();
        long bytes = puts.stream().mapToLong(event -> event.keyValue().encodedBytes()).sum();
        Turn turn = awaited != null ? awaited : ticket.maybeTake(Lane.ofResponse(bytes), bytes);
        if (turn == null) {
            await(bytes);
            return false;
        }
        awaited = null;
        puts.forEach(event -> send(KvMessages.message(event.keyValue()), event.revision()));
        turn.end();
        if (puts.size() < events.size()) {
            findNext();
        }
        return true;
    }

    /* The events stay in the history. The turn may come at once, but the watch can resume only after it has seen the refusal. */
    private void await(long bytes) {
        isWaiting = true;
        Watch refused = watch;
        ticket.ask(Lane.ofResponse(bytes), bytes, loop, turn -> loop.execute(() -> {
            isWaiting = false;
            if (watch != null && watch.equals(refused)) {
                awaited = turn;
            } else {
                turn.end();
            }
            if (watch != null) {
                watch.resume();
            }
        }));
    }

    /* Ignores later events of the same key: after the deletion, a new key belongs to a candidate at the end of the queue. */
    private void findNext() {
        cancelWatch();
        loop.execute(this::begin);
    }

    private void send(KeyValue leader, long revision) {
        out.onNext(LeaderResponse.newBuilder().setHeader(member.header(revision)).setKv(leader)
                .build());
    }

    private void endAwaited() {
        if (awaited != null) {
            awaited.end();
            awaited = null;
        }
    }

    private void cancelWatch() {
        endAwaited();
        if (watch != null) {
            watch.cancel();
            watch = null;
        }
    }
}
