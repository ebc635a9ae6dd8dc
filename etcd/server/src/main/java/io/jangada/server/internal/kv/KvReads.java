// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.RangeStreamResponse;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.server.internal.apply.TxnReader;
import io.jangada.server.internal.auth.AccessControl;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.turns.ScheduledCall;
import java.util.Optional;

/** The reads of the KV service. Their requests are checked already. Thread-safe; no method blocks. */
public final class KvReads {
    private final LocalMember member;
    private final LongRanges ranges;
    private final AccessControl access;
    private final PageCounts counts = new PageCounts();

    public KvReads(LocalMember member, LongRanges ranges, AccessControl access) {
        this.member = member;
        this.ranges = ranges;
        this.access = access;
    }

    public void range(RangeRequest request, ScheduledCall<RangeResponse> call) {
        permit(call, request, request.getSerializable(),
                readCall(call, new RangeRead(member, counts, request),
                        RangeResponse.getDefaultInstance())::begin);
    }

    public void txn(TxnRequest request, ScheduledCall<TxnResponse> call) {
        permit(call, request, TxnReader.isSerializable(request),
                readCall(call,
                        new TxnCall(member, counts, access, call.context().permit()::renewedCaller,
                                request),
                        TxnResponse.getDefaultInstance())::begin);
    }

    public void stream(RangeRequest request, ScheduledCall<RangeStreamResponse> call) {
        permit(call, request, request.getSerializable(), new RangeStream(call, request)::resume);
    }

    private <T extends Message, R extends Read<T> & LongRead> ReadCall<T> readCall(
            ScheduledCall<T> call, R read, T empty) {
        return read.shape() != Read.Shape.KEY && call.takesParts()
                ? new ReadCall<>(call, read, memory -> ranges.send(call, read, memory, empty))
                : new ReadCall<>(call, read);
    }

    private void permit(ScheduledCall<?> call, Message request, boolean isSerializable,
            Runnable read) {
        if (isSerializable) {
            read.run();
        } else {
            member.readIndex(call.context(), call.loop(),
                    call.guarded(() -> readUnlessStale(call, request, read)), call::fail);
        }
    }

    private static void readUnlessStale(ScheduledCall<?> call, Message request, Runnable read) {
        Optional<Status> refusal = call.context().gate().refusalOfRead(request);
        if (refusal.isPresent()) {
            call.out().onError(refusal.get().asRuntimeException());
        } else {
            read.run();
        }
    }
}
