// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.server.auth.Caller;
import io.jangada.server.calls.internal.WholeAnswers;
import io.jangada.server.error.EtcdError;
import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.member.LocalMember;
import io.jangada.server.trace.RequestTrace;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A call whose work moves between threads while it waits for its turns. Immutable.
 *
 * @param context is cancelled when the call is over
 * @param loop continues the call after a wait; it must not block
 */
record ScheduledCall<T>(LocalMember member, Context context, Executor loop, StreamObserver<T> out) {
    /** The call that this thread serves. It continues on the server loop. */
    static <T> ScheduledCall<T> current(LocalMember member, StreamObserver<T> out) {
        return new ScheduledCall<>(member, Context.current(), member.loop(), out);
    }

    /** The same, but the call continues on the loop that has received it, if that loop is among {@code loops}. */
    static <T> ScheduledCall<T> current(LocalMember member, Iterable<EventExecutor> loops,
            StreamObserver<T> out) {
        for (EventExecutor loop : loops) {
            if (loop.inEventLoop()) {
                return new ScheduledCall<>(member, Context.current(), loop, out);
            }
        }
        return current(member, out);
    }

    Ticket ticket() {
        return Ticket.KEY.get(context);
    }

    Caller caller() {
        return inContext(Caller::current);
    }

    /** Whether the transport can send a response in parts. */
    boolean takesParts() {
        return out instanceof ServerCallStreamObserver<T>
                && WholeAnswers.WITHOUT_PORT.get(context) == null;
    }

    <V> V inContext(Supplier<V> work) {
        Context before = context.attach();
        try {
            return work.get();
        } finally {
            context.detach(before);
        }
    }

    /** Whether nobody waits for the response any more. */
    boolean isOver() {
        return ticket().isClosed()
                || (out instanceof ServerCallStreamObserver<T> client && client.isCancelled());
    }

    /** Wraps {@code work} for another thread: it keeps the request's trace, and the client gets an error if it throws. */
    Runnable carry(Runnable work) {
        return RequestTrace.carry(Unexpected.guarded(work, out));
    }

    /** The same call, but its errors go to {@code failed}. */
    ScheduledCall<T> failingWith(Consumer<Throwable> failed) {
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
    <V> ScheduledCall<V> answering(StreamObserver<V> other) {
        return new ScheduledCall<>(member, context, loop, other);
    }

    void fail(EtcdError error) {
        out.onError(error.exception());
    }
}
