// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.server.internal.error.EtcdError;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;

/** Calls that outlast elections and busy members, and the parts of their requests. Any thread. */
final class Calls {
    private static final Duration TIME_MAX = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofMillis(50);

    private Calls() {}

    /**
     * Repeats {@code call} until {@code member} gives a final answer. Each attempt may have been carried out.
     *
     * @throws StatusRuntimeException if the answer is an error, or the member has ended
     */
    static <T> T answered(MemberProcess member, Function<KVGrpc.KVBlockingStub, T> call) {
        long end = System.nanoTime() + TIME_MAX.toNanos();
        while (true) {
            try {
                return call.apply(member.kv(TIME_MAX.toMillis()));
            } catch (StatusRuntimeException failed) {
                if (!mayPass(failed) || !member.isAlive() || System.nanoTime() - end > 0) {
                    throw failed;
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    /* A member that finds no leader in time answers with DEADLINE_EXCEEDED. */
    private static boolean mayPass(StatusRuntimeException failed) {
        Status.Code code = failed.getStatus().getCode();
        return code == Status.Code.UNAVAILABLE || code == Status.Code.DEADLINE_EXCEEDED
                || is(failed, EtcdError.TOO_MANY_REQUESTS)
                || is(failed, EtcdError.INVALID_AUTH_TOKEN);
    }

    /**
     * Repeats a {@code call} that the cluster carries out only once.
     *
     * @param repeated the error that shows that an earlier attempt was carried out; the first attempt must not get it
     */
    static void carriedOut(MemberProcess member, EtcdError repeated,
            Consumer<KVGrpc.KVBlockingStub> call) {
        Consumer<KVGrpc.KVBlockingStub> attempt = once(repeated, call);
        answered(member, kv -> {
            attempt.accept(kv);
            return true;
        });
    }

    /** The attempts of {@link #carriedOut}, for a caller that repeats them itself. */
    static Consumer<KVGrpc.KVBlockingStub> once(EtcdError repeated,
            Consumer<KVGrpc.KVBlockingStub> call) {
        var attemptCount = new AtomicInteger();
        return kv -> {
            boolean isFirst = attemptCount.getAndIncrement() == 0;
            try {
                call.accept(kv);
            } catch (StatusRuntimeException failed) {
                if (isFirst || !is(failed, repeated)) {
                    throw failed;
                }
            }
        };
    }

    static boolean is(StatusRuntimeException failed, EtcdError error) {
        return String.valueOf(failed.getStatus().getDescription())
                .equals(error.status().getDescription());
    }

    /** The revision of {@code member} after it has applied all writes that were acknowledged before this call. */
    static long revision(MemberProcess member) {
        return answered(member, kv -> kv.range(RangeRequest.newBuilder().setKey(bytes("any"))
                .build())).getHeader().getRevision();
    }

    /** A stub for leases with the connection and the deadline of {@code kv}. */
    static LeaseGrpc.LeaseBlockingStub leases(KVGrpc.KVBlockingStub kv) {
        return LeaseGrpc.newBlockingStub(kv.getChannel())
                .withDeadline(kv.getCallOptions().getDeadline());
    }

    /** The same for maintenance. */
    static MaintenanceGrpc.MaintenanceBlockingStub maintenance(KVGrpc.KVBlockingStub kv) {
        return MaintenanceGrpc.newBlockingStub(kv.getChannel())
                .withDeadline(kv.getCallOptions().getDeadline());
    }

    static PutRequest.Builder put(String key, ByteString value) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(value);
    }

    static RequestOp op(PutRequest.Builder put) {
        return RequestOp.newBuilder().setRequestPut(put).build();
    }

    static RangeRequest.Builder range(String from, String to) {
        return RangeRequest.newBuilder().setKey(bytes(from)).setRangeEnd(bytes(to));
    }

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    static ByteString zeros(int count) {
        return ByteString.copyFrom(new byte[count]);
    }
}
