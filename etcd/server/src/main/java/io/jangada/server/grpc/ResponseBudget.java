// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.server.error.EtcdError;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory for answers that clients have not received yet. When it is used up, the member refuses calls that may have large answers.
 * Answers to earlier calls are still sent until a quarter more is used; beyond that, they are dropped. Thread-safe.
 *
 * @deprecated a member does not use it: its scheduler counts the answers
 */
@Deprecated
public final class ResponseBudget implements ServerInterceptor {
    private static final Set<String> LARGE = Set.of(KVGrpc.getRangeMethod().getFullMethodName(),
            KVGrpc.getRangeStreamMethod().getFullMethodName(),
            KVGrpc.getTxnMethod().getFullMethodName(),
            KVGrpc.getDeleteRangeMethod().getFullMethodName());

    /** Answers up to this size are never dropped. */
    private static final int SMALL_BYTES = 4 << 10;
    /** Calls that began before the budget was used up may exceed it by a quarter. */
    private static final int SPARE_PART = 4;

    private final long bytesMax;
    private final AtomicLong pendingBytes = new AtomicLong();

    /** A budget of {@code bytesMax}. */
    public ResponseBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    @Override
    public <A, B> ServerCall.Listener<A> interceptCall(ServerCall<A, B> call, Metadata headers,
            ServerCallHandler<A, B> next) {
        if (!LARGE.contains(call.getMethodDescriptor().getFullMethodName())) {
            return next.startCall(call, headers);
        }
        if (pendingBytes.get() >= bytesMax) {
            call.close(EtcdError.TOO_MANY_REQUESTS.status(), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        if (call.getMethodDescriptor().getType() != MethodType.UNARY) {
            return next.startCall(call, headers); // Streams handle slow clients themselves.
        }
        Counted<A, B> counted = new Counted<>(call);
        return new SimpleForwardingServerCallListener<>(next.startCall(counted, headers)) {
            @Override
            public void onCancel() {
                counted.release();
                super.onCancel();
            }

            @Override
            public void onComplete() {
                counted.release();
                super.onComplete();
            }
        };
    }

    /** Counts {@code bytes} of an answer that outlives its call, until {@link #letGo}. */
    public void hold(long bytes) {
        pendingBytes.addAndGet(bytes);
    }

    /** Releases {@code bytes}: the client has received them, or never will. */
    public void letGo(long bytes) {
        pendingBytes.addAndGet(-bytes);
    }

    /** The bytes of all answers that clients have not received yet. */
    public long pendingBytes() {
        return pendingBytes.get();
    }

    /* The error for a dropped answer. If the request may have written something, the error must not look like a refusal. */
    private static Status errorForDropped(MethodDescriptor<?, ?> method) {
        return (method.getFullMethodName().equals(KVGrpc.getRangeMethod().getFullMethodName())
                ? EtcdError.TOO_MANY_REQUESTS
                : EtcdError.TIMEOUT).status();
    }

    private final class Counted<A, B> extends SimpleForwardingServerCall<A, B> {
        /** The bytes that are counted for this call; below 0 once it is over. */
        private final AtomicLong bytes = new AtomicLong();
        /** Only the thread that answers uses it. */
        private boolean dropped;

        Counted(ServerCall<A, B> call) {
            super(call);
        }

        @Override
        public void sendMessage(B message) {
            long size = message instanceof MessageLite one ? one.getSerializedSize() : 0;
            if (size > SMALL_BYTES && pendingBytes.get() >= bytesMax + bytesMax / SPARE_PART) {
                dropped = true;
                super.close(errorForDropped(getMethodDescriptor()), new Metadata());
                return;
            }
            if (bytes.compareAndSet(0, size)) {
                pendingBytes.addAndGet(size);
            }
            super.sendMessage(message);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (!dropped) {
                super.close(status, trailers);
            }
        }

        private void release() {
            long counted = bytes.getAndSet(-1);
            if (counted > 0) {
                pendingBytes.addAndGet(-counted);
            }
        }
    }
}
