// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.standby;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.jangada.api.internal.StandbyRecord;
import io.jangada.server.calls.internal.EndableCall;
import io.jangada.server.error.EtcdError;
import io.jangada.server.internal.Loggers;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;

/**
 * Refuses the calls that would mislead the clients of a standby: renewals of leases, which only the source can promise, and reads while a
 * snapshot fills the store. The state machine refuses the writes; this guard adds the reason. Thread-safe.
 */
public final class StandbyGuard implements ServerInterceptor {
    /** A call with this header may read a store that is only partly filled. */
    public static final Metadata.Key<String> READS_UNFINISHED = Metadata.Key
            .of("jangada-unfinished", Metadata.ASCII_STRING_MARSHALLER);

    private static final Logger LOGGER = Loggers.SERVER;
    private static final Status FILLING = Status.UNAVAILABLE
            .withDescription("jangada: a snapshot is filling this standby");
    private static final Status READ_ONLY = Status.FAILED_PRECONDITION
            .withDescription("jangada: this cluster is a standby, and refuses writes");
    private static final String RENEWAL = "etcdserverpb.Lease/LeaseKeepAlive";
    private static final Set<String> READS = Set.of("etcdserverpb.KV/Range",
            "etcdserverpb.KV/RangeStream", "etcdserverpb.KV/Txn",
            "etcdserverpb.Watch/Watch", "etcdserverpb.Maintenance/Snapshot",
            "v3electionpb.Election/Leader",
            "v3electionpb.Election/Observe");

    private final Set<EndableCall<?, ?>> streams = ConcurrentHashMap.newKeySet();
    /** Written by the apply loop; read by the threads of the calls. */
    private volatile StandbyRecord record = StandbyRecord.getDefaultInstance();

    /** Takes the current record, and ends the streams that it forbids. One caller at a time. */
    public void set(StandbyRecord now) {
        if (now.getSource() != record.getSource()) {
            LOGGER.info(now.getSource() == 0
                    ? "cluster is open for writes"
                    : "cluster is a standby source-cluster-id="
                            + Long.toHexString(now.getSource()));
        }
        record = now;
        List.copyOf(streams).forEach(stream -> refusal(stream).ifPresent(stream::end));
    }

    /** The current record, without a read of the store. */
    public StandbyRecord record() {
        return record;
    }

    @Override
    public <A, B> ServerCall.Listener<A> interceptCall(ServerCall<A, B> call, Metadata headers,
            ServerCallHandler<A, B> next) {
        if (record.getSource() != 0 && headers.containsKey(READS_UNFINISHED)) {
            return next.startCall(call, headers);
        }
        Optional<Status> refusal = refusal(call);
        if (refusal.isPresent()) {
            call.close(refusal.get(), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        if (call.getMethodDescriptor().getType() == MethodType.UNARY) {
            return next.startCall(checkedAtItsEnd(call), headers);
        }
        EndableCall<A, B> stream = new EndableCall<>(call, streams);
        ServerCall.Listener<A> listener = stream.listener(next.startCall(stream, headers));
        refusal(call).ifPresent(stream::end); // The record may have changed while the stream began.
        return listener;
    }

    /* A read may wait for entries that begin a fill. A client drops the answer of a call that ends with an error. */
    private <A, B> ServerCall<A, B> checkedAtItsEnd(ServerCall<A, B> call) {
        return new SimpleForwardingServerCall<>(call) {
            @Override
            public void close(Status status, Metadata trailers) {
                boolean wasWrite = record.getSource() != 0
                        && Objects.equals(status.getDescription(),
                                EtcdError.NOT_CAPABLE.status().getDescription());
                super.close(wasWrite ? READ_ONLY : refusal(call).orElse(status), trailers);
            }
        };
    }

    private Optional<Status> refusal(ServerCall<?, ?> call) {
        StandbyRecord now = record;
        String method = call.getMethodDescriptor().getFullMethodName();
        if (now.getSource() != 0 && method.equals(RENEWAL)) {
            return Optional.of(READ_ONLY);
        }
        return !now.getFilledTo().isEmpty() && READS.contains(method)
                ? Optional.of(FILLING)
                : Optional.empty();
    }
}
