// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.rpc;

import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.CompactionResponse;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.DeleteRangeResponse;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.PutResponse;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.RangeStreamResponse;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.server.internal.apply.RequestRejected;
import io.jangada.server.internal.apply.TxnReader;
import io.jangada.server.internal.auth.AccessControl;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.kv.KvCheck;
import io.jangada.server.internal.kv.KvReads;
import io.jangada.server.internal.kv.KvWrites;
import io.jangada.server.internal.kv.LongRanges;
import io.jangada.server.internal.kv.Quota;
import io.jangada.server.internal.kv.RangeStream;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.turns.ScheduledCall;
import io.netty.util.concurrent.EventExecutor;

/** The KV service. It checks each request, and passes it on as a read or as a write. */
public final class KvService {
    private final LocalMember member;
    private final Quota quota;
    private final Iterable<EventExecutor> loops;
    private final KvReads reads;
    private final KvWrites writes;

    /** Serves {@code member}. After a wait, a call continues on the loop that received it, if that loop is among {@code loops}. */
    public KvService(LocalMember member, Quota quota, LongRanges ranges, AccessControl access,
            Iterable<EventExecutor> loops) {
        this.loops = loops;
        this.member = member;
        this.quota = quota;
        this.reads = new KvReads(member, ranges, access);
        this.writes = new KvWrites(member, quota, ranges, access);
    }

    public void range(RequestContext context, RangeRequest request,
            StreamObserver<RangeResponse> out) {
        if (passes(out, () -> KvCheck.check(request))) {
            reads.range(request, call(context, out));
        }
    }

    public void rangeStream(RequestContext context, RangeRequest request,
            StreamObserver<RangeStreamResponse> out) {
        if (!passes(out, () -> KvCheck.check(request))) {
            return;
        }
        if (RangeStream.isSupported(request)) {
            reads.stream(request, call(context, out));
        } else {
            out.onError(RangeStream.unsupported().asRuntimeException());
        }
    }

    public void put(RequestContext context, PutRequest request, StreamObserver<PutResponse> out) {
        if (passes(out, () -> {
            KvCheck.check(request);
            quota.check(Quota.bytes(request));
        })) {
            writes.put(request, call(context, out));
        }
    }

    public void deleteRange(RequestContext context, DeleteRangeRequest request,
            StreamObserver<DeleteRangeResponse> out) {
        if (passes(out, () -> KvCheck.check(request))) {
            writes.delete(request, call(context, out));
        }
    }

    public void txn(RequestContext context, TxnRequest request, StreamObserver<TxnResponse> out) {
        if (!passes(out, () -> {
            KvCheck.check(request, member.config().maxTxnOps());
            quota.check(Quota.bytes(request));
        })) {
            return;
        }
        if (TxnReader.isReadOnly(request)) {
            reads.txn(request, call(context, out));
        } else {
            writes.txn(request, call(context, out));
        }
    }

    public void compact(RequestContext context, CompactionRequest request,
            StreamObserver<CompactionResponse> out) {
        writes.compact(context, request, out);
    }

    private <T> ScheduledCall<T> call(RequestContext context, StreamObserver<T> out) {
        return ScheduledCall.of(member, loops, context, out);
    }

    static boolean passes(StreamObserver<?> out, Runnable check) {
        try {
            check.run();
            return true;
        } catch (RequestRejected rejected) {
            out.onError(rejected.error().exception());
            return false;
        }
    }
}
