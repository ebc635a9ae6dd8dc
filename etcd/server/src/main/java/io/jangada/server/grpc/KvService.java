// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.CompactionResponse;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.DeleteRangeResponse;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.PutResponse;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.RangeStreamResponse;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.backend.NotInMemoryException;
import io.jangada.server.answer.LongAnswers;
import io.jangada.server.apply.Allowance;
import io.jangada.server.apply.RangeReader;
import io.jangada.server.apply.RequestRejected;
import io.jangada.server.apply.TxnReader;
import io.jangada.server.apply.internal.EntryMemory;
import io.jangada.server.auth.AccessGuard;
import io.jangada.server.auth.Caller;
import io.jangada.server.error.EtcdError;
import io.jangada.server.internal.admission.HeldRanges;
import io.jangada.server.internal.admission.RequestAdmission;
import io.jangada.server.member.LocalMember;
import io.jangada.server.trace.RequestTrace;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * The KV service. The Netty loop answers a read of a single key in memory. The reader threads run all other reads and read-only
 * transactions.
 */
public final class KvService extends KVGrpc.KVImplBase {
    private static final long PHYSICAL_POLL_NANOS = Duration.ofMillis(10).toNanos();
    private static final RequestAdmission ADMISSION = new RequestAdmission(EntryMemory.ofProcess());

    private final LocalMember member;
    private final Quota quota;
    private final LongRanges ranges;
    private final AccessGuard access;
    private final Iterable<EventExecutor> loops;

    /**
     * Serves {@code member}.
     *
     * @param ranges sends the answers that are too large for memory
     * @param access checks the permissions of each client
     */
    public KvService(LocalMember member, Quota quota, LongRanges ranges, AccessGuard access) {
        this(member, quota, ranges, access, List.of());
    }

    /** Serves {@code member}. A linearizable read continues on the loop that received it, if that loop is among {@code loops}. */
    public KvService(LocalMember member, Quota quota, LongRanges ranges, AccessGuard access,
            Iterable<EventExecutor> loops) {
        this.loops = loops;
        this.member = member;
        this.quota = quota;
        this.ranges = ranges;
        this.access = access;
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> out) {
        if (!passes(out, () -> KvCheck.check(request))) {
            return;
        }
        permit(read(request, out), request.getSerializable(), out);
    }

    private void permit(Runnable read, boolean isSerializable, StreamObserver<?> out) {
        if (isSerializable) {
            read.run();
        } else {
            member.readIndex(receiver(), Unexpected.guarded(read, out),
                    error -> out.onError(error.exception()));
        }
    }

    /* The loop of the call's connection. The member's own calls have none. */
    private Executor receiver() {
        for (EventExecutor loop : loops) {
            if (loop.inEventLoop()) {
                return loop;
            }
        }
        return member.loop();
    }

    /** The work that answers {@code request}. It runs once the read is permitted. */
    private Runnable read(RangeRequest request, StreamObserver<RangeResponse> out) {
        if (request.getRangeEnd().isEmpty()) {
            return () -> answerKey(request, out);
        }
        if (request.getCountOnly() || !LongAnswers.arePossible()
                || !(out instanceof ServerCallStreamObserver<RangeResponse> client)) {
            boolean isShort = request.getRevision() <= 0 && request.getCountOnly();
            return () -> dispatch(readers(isShort),
                    () -> answerWhole(new PlannedRange(member, request),
                            EtcdError.TOO_MANY_REQUESTS, out),
                    out);
        }
        if (RangeCall.isSupported(request)) {
            RangeCall call = new RangeCall(member, ranges, request, client);
            return () -> dispatch(readers(request.getRevision() <= 0), call::run, out);
        }
        PlannedCall<RangeResponse> call = new PlannedCall<>(member, ranges, client,
                RangeResponse.getDefaultInstance());
        return () -> dispatch(member.readers(),
                () -> call.run(new PlannedRange(member, request)), out);
    }

    @Override
    public void rangeStream(RangeRequest request, StreamObserver<RangeStreamResponse> out) {
        if (!passes(out, () -> KvCheck.check(request))) {
            return;
        }
        if (!RangeStream.isSupported(request)) {
            out.onError(RangeStream.unsupported().asRuntimeException());
            return;
        }
        var client = (ServerCallStreamObserver<RangeStreamResponse>) out;
        RangeStream stream = new RangeStream(member, request, client);
        AtomicBoolean permitted = new AtomicBoolean(request.getSerializable());
        client.setOnCancelHandler(() -> {});
        client.setOnReadyHandler(() -> {
            if (permitted.get()) {
                stream.pump();
            }
        });
        if (!request.getSerializable()) {
            member.readIndex(() -> {
                permitted.set(true);
                stream.pump();
            }, error -> out.onError(error.exception()));
        }
    }

    private Executor readers(boolean isShort) {
        return isShort ? member.shortReaders() : member.readers();
    }

    /** Runs {@code read} on {@code readers}. If it fails, or too many reads wait, {@code out} gets an error. */
    static void dispatch(Executor readers, Runnable read, StreamObserver<?> out) {
        try {
            readers.execute(RequestTrace.carry(Unexpected.guarded(() -> {
                if (!isCanceled(out)) {
                    read.run();
                }
            }, out)));
        } catch (RejectedExecutionException full) {
            out.onError(EtcdError.TOO_MANY_REQUESTS.exception());
        }
    }

    /* Clients may cancel any number of calls. The readers skip cancelled calls. */
    private static boolean isCanceled(StreamObserver<?> out) {
        return out instanceof ServerCallStreamObserver<?> call && call.isCancelled();
    }

    /* Runs on an event loop, which must not wait for the disk: if the key is on disk, a reader thread continues. */
    private void answerKey(RangeRequest request, StreamObserver<RangeResponse> out) {
        try (ReadView view = member.store().viewInMemory()) {
            answer(view, Allowance.unlimited(), request, out);
        } catch (NotInMemoryException onDisk) {
            dispatch(member.shortReaders(), () -> answer(Allowance.unlimited(), request, out),
                    out);
        }
    }

    /* For callers inside this process, such as the JSON gateway: they need the whole answer in memory. */
    private <T> void answerWhole(PlannedCall.Read<T> read, EtcdError tooLarge,
            StreamObserver<T> out) {
        T response;
        try (ReadView view = member.store().view()) {
            response = read.whole(view,
                    new Allowance(member.config().limits().responseBytesMax(), tooLarge));
        } catch (RequestRejected rejected) {
            out.onError(rejected.error() == tooLarge
                    ? LongAnswers.tooLong(tooLarge.status())
                    : rejected.error().exception());
            return;
        }
        out.onNext(response);
        out.onCompleted();
    }

    private void answer(Allowance allowance, RangeRequest request,
            StreamObserver<RangeResponse> out) {
        try (ReadView view = member.store().view()) {
            answer(view, allowance, request, out);
        }
    }

    private void answer(ReadView view, Allowance allowance, RangeRequest request,
            StreamObserver<RangeResponse> out) {
        RangeResponse response;
        try {
            response = RangeReader.read(RangeReader.Source.of(view), request, allowance)
                    .setHeader(member.header(view.revision())).build();
        } catch (RequestRejected rejected) {
            out.onError(rejected.error().exception());
            return;
        }
        out.onNext(response);
        out.onCompleted();
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> out) {
        if (passes(out, () -> {
            KvCheck.check(request);
            quota.check(Quota.bytes(request));
        })) {
            member.propose(InternalRaftRequest.newBuilder().setPut(request).build(),
                    new Unary<>(out, (applied, revision) -> {
                        PutResponse response = (PutResponse) applied;
                        long own = response.getHeader().getRevision();
                        return response.toBuilder().setHeader(member.header(own)).build();
                    }));
        }
    }

    @Override
    public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> out) {
        if (!passes(out, () -> KvCheck.check(request))) {
            return;
        }
        Unary<DeleteRangeResponse> answer = new Unary<>(out, (applied, revision) -> {
            DeleteRangeResponse response = (DeleteRangeResponse) applied;
            return response.toBuilder().setHeader(member.header(revision)).build();
        });
        if (request.getPrevKv() && !request.getRangeEnd().isEmpty() && LongAnswers.arePossible()
                && out instanceof ServerCallStreamObserver<DeleteRangeResponse> client) {
            PlannedCall<DeleteRangeResponse> call = new PlannedCall<>(member, ranges, client,
                    DeleteRangeResponse.getDefaultInstance());
            Caller caller = Caller.current();
            proposeIfFits(() -> maybeDeleteAndReturn(caller, request, answer, call), answer);
        } else {
            proposeIfHeld(HeldRanges.of(request), proposal(request), answer);
        }
    }

    private static InternalRaftRequest proposal(DeleteRangeRequest request) {
        return InternalRaftRequest.newBuilder().setDeleteRange(request).build();
    }

    /* If the deleted key-values are too large for the answer, this member proposes the deletion without them. Afterwards it reads them from
     * the history. */
    private boolean maybeDeleteAndReturn(Caller caller, DeleteRangeRequest request,
            LocalMember.Answer answer, PlannedCall<DeleteRangeResponse> call) {
        DeleteRangeRequest withoutPrevKvs = request.toBuilder().clearPrevKv().build();
        boolean isSmall;
        boolean fits;
        try (ReadView view = member.store().view()) {
            isSmall = ADMISSION.admits(HeldRanges.of(request), view,
                    PlannedCall.smallBytesMax(member));
            fits = isSmall || ADMISSION.admits(HeldRanges.of(withoutPrevKvs), view, 0);
        }
        if (isSmall) {
            member.propose(caller, proposal(request), answer);
        } else if (fits) {
            member.propose(caller, proposal(withoutPrevKvs), new LocalMember.Answer() {
                @Override
                public void done(MessageLite applied, long revision) {
                    long deleted = ((DeleteRangeResponse) applied).getDeleted();
                    if (deleted == 0) {
                        answer.done(applied, revision);
                    } else {
                        call.runLong(new LongDeletion(member, access, caller, request, deleted,
                                revision));
                    }
                }

                @Override
                public void failed(EtcdError error) {
                    answer.failed(error);
                }
            });
        }
        return fits;
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> out) {
        if (!passes(out, () -> {
            KvCheck.check(request, member.config().maxTxnOps());
            quota.check(Quota.bytes(request));
        })) {
            return;
        }
        if (TxnReader.isReadOnly(request)) {
            permit(read(new TxnCall(member, access, Caller.current(), request), out),
                    TxnReader.isSerializable(request), out);
        } else {
            proposeIfHeld(HeldRanges.of(request),
                    InternalRaftRequest.newBuilder().setTxn(request).build(),
                    new Unary<>(out, (applied, revision) -> {
                        TxnResponse response = (TxnResponse) applied;
                        return response.toBuilder().setHeader(member.header(revision)).build();
                    }));
        }
    }

    private Runnable read(TxnCall txn, StreamObserver<TxnResponse> out) {
        boolean isShort = HeldRanges.of(txn.request()).surelyFit(member.config().maxRequestBytes(),
                member.config().limits().responseBytesMax());
        if (LongAnswers.arePossible()
                && out instanceof ServerCallStreamObserver<TxnResponse> client) {
            PlannedCall<TxnResponse> call = new PlannedCall<>(member, ranges, client,
                    TxnResponse.getDefaultInstance());
            return () -> dispatch(readers(isShort), () -> call.run(txn), out);
        }
        return () -> dispatch(readers(isShort),
                () -> answerWhole(txn, EtcdError.REQUEST_TOO_LARGE, out), out);
    }

    private void proposeIfHeld(HeldRanges held, InternalRaftRequest request, Unary<?> answer) {
        long answerBytesMax = member.config().limits().responseBytesMax();
        if (ADMISSION.surelyAdmits(held, member.config().maxRequestBytes(), answerBytesMax)) {
            member.propose(request, answer);
            return;
        }
        Caller caller = Caller.current();
        proposeIfFits(() -> {
            boolean fits;
            try (ReadView view = member.store().view()) {
                fits = ADMISSION.admits(held, view, answerBytesMax);
            }
            if (fits) {
                member.propose(caller, request, answer);
            }
            return fits;
        }, answer);
    }

    /**
     * Runs {@code maybePropose} on a reader thread. If the request does not fit, this member may only have missed a deletion. So it catches up
     * and tries once more.
     */
    private void proposeIfFits(BooleanSupplier maybePropose, Unary<?> answer) {
        Runnable lastAttempt = () -> {
            if (!maybePropose.getAsBoolean()) {
                try (ReadView view = member.store().view()) {
                    ADMISSION.logRefusal(view);
                }
                answer.failed(EtcdError.REQUEST_TOO_LARGE);
            }
        };
        dispatch(member.shortReaders(), () -> {
            if (!maybePropose.getAsBoolean()) {
                member.readIndex(() -> dispatch(member.shortReaders(), lastAttempt, answer.out()),
                        answer::failed);
            }
        }, answer.out());
    }

    @Override
    public void compact(CompactionRequest request, StreamObserver<CompactionResponse> out) {
        member.propose(InternalRaftRequest.newBuilder().setCompaction(request).build(),
                new LocalMember.Answer() {
                    @Override
                    public void done(MessageLite applied, long revision) {
                        finish(request, out, revision);
                    }

                    @Override
                    public void failed(EtcdError error) {
                        out.onError(error.exception());
                    }
                });
    }

    private void finish(CompactionRequest request, StreamObserver<CompactionResponse> out,
            long revision) {
        boolean isOpen = request.getPhysical()
                && member.store().finishedCompactRevision() < request.getRevision();
        if (isOpen && !member.status().stopped()) {
            member.loop().schedule(() -> finish(request, out, revision), PHYSICAL_POLL_NANOS);
            return;
        }
        out.onNext(CompactionResponse.newBuilder().setHeader(member.header(revision)).build());
        out.onCompleted();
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
