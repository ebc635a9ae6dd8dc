// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.locks;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.raftnode.EventLoop;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.locks.Queues.Place;
import io.jangada.server.internal.member.LocalMember;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client that waits for its turn in a queue. It loses its place if it disconnects, if its lease or permission ends, or if the member
 * stops. The watch loop owns all state.
 */
final class Waiting<R> {
    private static final Logger LOGGER = LoggerFactory.getLogger(Waiting.class);
    /** How long a client keeps its place after a clean stop has begun. The rest of the stop's wait for open calls is for deleting the key. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final QueueAccess queues;
    private final EventLoop loop;
    private final LocalKv kv;
    private final ByteString prefix;
    private final BiFunction<Place, RangeResponse, R> answer;
    private final Status expired;
    private final ServerCallStreamObserver<R> out;
    private @Nullable Place place;
    private @Nullable Predecessors predecessors;
    private boolean canceled;
    private boolean isOutOfTime;
    private boolean hasWaited;

    /**
     * Must be called while the call starts.
     *
     * @param answer makes the response from the place and from its key at the time of the turn
     * @param expired the error if the key no longer exists then
     */
    Waiting(QueueAccess queues, LocalKv kv, ByteString prefix,
            BiFunction<Place, RangeResponse, R> answer, Status expired,
            ServerCallStreamObserver<R> out) {
        this.queues = queues;
        this.loop = queues.watchLoop();
        this.kv = kv;
        this.prefix = prefix;
        this.answer = answer;
        this.expired = expired;
        this.out = out;
        out.setOnCancelHandler(() -> loop.execute(this::cancel));
        kv.context().whenDraining(() -> loop.schedule(() -> {
            isOutOfTime = true;
            maybeGiveUp();
        }, GRACE_NANOS));
    }

    /** Waits for the turn of the place that is being created; any thread. */
    void begin(CompletableFuture<Place> taking) {
        var _ = taking.whenComplete((taken, failure) -> loop.execute(() -> {
            if (failure != null) {
                fail(failure);
                return;
            }
            place = taken;
            if (canceled) {
                leave(taken);
                return;
            }
            predecessors = new Predecessors(queues, prefix, taken.revision(),
                    () -> confirm(taken));
            predecessors.watchPrevious();
            hasWaited = true;
            maybeGiveUp();
        }));
    }

    /*
     * A stopping member still completes a call whose turn has come: its client may already hold the
     * lock. Any other call fails only after its key is gone, because the stop waits just for calls.
     */
    private void maybeGiveUp() {
        if (isOutOfTime && place != null && predecessors != null && predecessors.isWaiting()) {
            predecessors.cancel();
            leave(place, () -> loop.execute(() -> fail(EtcdError.STOPPED.exception())));
        }
    }

    /*
     * While the client waited, its lease or its permission may have ended. Without a wait, the
     * store has just applied this call's own write. Its state is then newer than the call's start,
     * and so a local read is linearizable (etcd: Mutex.Lock).
     */
    private void confirm(Place taken) {
        var _ = kv
                .range(RangeRequest.newBuilder().setKey(taken.key()).setKeysOnly(true)
                        .setSerializable(!hasWaited).build())
                .whenComplete((found, failure) -> loop.execute(() -> {
                    Optional<EtcdError> refusal = kv.context().permit().refusalOfWait();
                    if (failure != null) {
                        fail(failure);
                    } else if (refusal.isPresent()) {
                        fail(refusal.get().exception());
                    } else if (found.getKvsCount() == 0
                            || found.getKvs(0).getCreateRevision() != taken.revision()) {
                        fail(expired.asRuntimeException());
                    } else if (!canceled) {
                        out.onNext(answer.apply(taken, found));
                        out.onCompleted();
                        place = null;
                    }
                }));
    }

    private void cancel() {
        canceled = true;
        if (predecessors != null) {
            predecessors.cancel();
        }
        if (place != null) {
            leave(place);
        }
    }

    private void leave(Place taken) {
        leave(taken, () -> {});
    }

    /*
     * Deletes the client's key in the member's own name. The client may have lost the permission to
     * delete its key, but other clients wait behind it. Nor does the member need a turn, which a
     * call that is over would never get.
     */
    private void leave(Place taken, Runnable then) {
        place = null;
        queues.member().propose(Caller.MEMBER, InternalRaftRequest.newBuilder()
                .setTxn(Queues.deletionOf(taken)).build(),
                new LocalMember.Answer() {
                    @Override
                    public void done(MessageLite response, long revision) {
                        then.run();
                    }

                    @Override
                    public void failed(EtcdError error) {
                        LOGGER.warn(
                                "could not delete the key of a client that stopped waiting for a lock or election;"
                                        + " the key remains until its lease expires"
                                        + " error=\"{}\"",
                                error);
                        then.run();
                    }
                });
    }

    private void fail(Throwable failure) {
        if (place != null) {
            leave(place);
        }
        if (!canceled) {
            out.onError(cause(failure));
        }
    }

    /** The original exception, without the wrapper that futures add. */
    static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null
                ? failure.getCause()
                : failure;
    }
}
