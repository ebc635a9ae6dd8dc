// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.turns;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.scheduler.Ticket;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A call whose work moves between threads while it waits for its turns. Immutable.
 *
 * @param loop continues the call after a wait; it must not block
 */
public record ScheduledCall<T>(LocalMember member, RequestContext context, Executor loop,
        StreamObserver<T> out) {
    /** The call that {@code out} answers. It continues on the server loop. */
    public static <T> ScheduledCall<T> of(LocalMember member, RequestContext context,
            StreamObserver<T> out) {
        return new ScheduledCall<>(member, context, member.loop(), out);
    }

    /** The same, but the call continues on the loop that has received it, if that loop is among {@code loops}. */
    public static <T> ScheduledCall<T> of(LocalMember member, Iterable<EventExecutor> loops,
            RequestContext context, StreamObserver<T> out) {
        for (EventExecutor loop : loops) {
            if (loop.inEventLoop()) {
                return new ScheduledCall<>(member, context, loop, out);
            }
        }
        return of(member, context, out);
    }

    public Ticket ticket() {
        return context.ticket();
    }

    public Caller caller() {
        return context.permit().caller();
    }

    /** Whether the transport can send a response in parts. */
    public boolean takesParts() {
        return out instanceof ServerCallStreamObserver<T>;
    }

    /** Whether nobody waits for the response any more. */
    boolean isOver() {
        return ticket().isClosed()
                || (out instanceof ServerCallStreamObserver<T> client && client.isCancelled());
    }

    /** Wraps {@code work} for another thread: the client gets an error if it throws. */
    public Runnable guarded(Runnable work) {
        return Unexpected.guarded(work, out);
    }

    /** The same call, but its errors go to {@code failed}. */
    public ScheduledCall<T> failingWith(Consumer<Throwable> failed) {
        return answering(new StreamObserver<>() {
            @Override
            public void onNext(T response) {
                out.onNext(response);
            }

            @Override
            public void onError(Throwable failure) {
                failed.accept(failure);
            }

            @Override
            public void onCompleted() {
                out.onCompleted();
            }
        });
    }

    /** The same call, but its response goes to {@code other}. */
    public <V> ScheduledCall<V> answering(StreamObserver<V> other) {
        return new ScheduledCall<>(member, context, loop, other);
    }

    public void fail(EtcdError error) {
        out.onError(error.exception());
    }
}
