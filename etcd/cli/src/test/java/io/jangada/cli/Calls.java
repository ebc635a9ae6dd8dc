// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.server.error.EtcdError;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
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
                boolean mayPass = failed.getStatus().getCode() == Status.Code.UNAVAILABLE
                        || is(failed, EtcdError.TOO_MANY_REQUESTS);
                if (!mayPass || !member.isAlive() || System.nanoTime() - end > 0) {
                    throw failed;
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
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
