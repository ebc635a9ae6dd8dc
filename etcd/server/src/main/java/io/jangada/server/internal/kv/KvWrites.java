// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.CompactionResponse;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.DeleteRangeResponse;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.PutResponse;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.mvcc.KeyRange;
import io.jangada.mvcc.RangeOptions;
import io.jangada.mvcc.RangeSize;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.backend.NotInMemoryException;
import io.jangada.server.internal.apply.EntryMemory;
import io.jangada.server.internal.auth.AccessControl;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.turns.NoTurn;
import io.jangada.server.internal.turns.ReaderTurn;
import io.jangada.server.internal.turns.ResponseMemory;
import io.jangada.server.internal.turns.ScheduledCall;
import io.jangada.server.internal.turns.Unary;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** The writes of the KV service. It finds out what each one costs, and proposes it in its turn. Thread-safe; no method blocks. */
public final class KvWrites {
    private static final long PHYSICAL_POLL_NANOS = Duration.ofMillis(10).toNanos();
    private static final RequestAdmission ADMISSION = new RequestAdmission(EntryMemory.ofProcess());

    private final LocalMember member;
    private final LongRanges ranges;
    private final AccessControl access;
    private final WaitingWrites waiting;

    /** Proposes a write if it fits with the data in a view, and returns whether it did. */
    private interface Attempt {
        boolean maybePropose(ReadView view, ReaderTurn reader);
    }

    public KvWrites(LocalMember member, Quota quota, LongRanges ranges, AccessControl access) {
        this.member = member;
        this.ranges = ranges;
        this.access = access;
        this.waiting = new WaitingWrites(member, quota);
    }

    public void put(PutRequest request, ScheduledCall<PutResponse> call) {
        WriteCost cost = request.getPrevKv()
                ? plusValue(WriteCost.ONE, request.getKey())
                : WriteCost.ONE;
        new WriteCall(waiting, call).propose(
                InternalRaftRequest.newBuilder().setPut(request).build(), cost,
                new Unary<>(call.out(), (applied, _) -> {
                    PutResponse response = (PutResponse) applied;
                    long own = response.getHeader().getRevision();
                    return response.toBuilder().setHeader(member.header(own)).build();
                }));
    }

    public void delete(DeleteRangeRequest request, ScheduledCall<DeleteRangeResponse> call) {
        Unary<DeleteRangeResponse> answer = new Unary<>(call.out(), (applied, revision) -> {
            DeleteRangeResponse response = (DeleteRangeResponse) applied;
            return response.toBuilder().setHeader(member.header(revision)).build();
        });
        WriteCall write = new WriteCall(waiting, call);
        HeldRanges held = HeldRanges.of(request);
        if (needsNoSurvey(held)) {
            write.propose(proposal(request),
                    request.getPrevKv()
                            ? plusValue(WriteCost.ONE, request.getKey())
                            : WriteCost.ONE,
                    answer);
            return;
        }
        boolean hasParts = request.getPrevKv() && !request.getRangeEnd().isEmpty()
                && call.takesParts();
        Attempt whole = ifFits(held,
                hasParts
                        ? Math.min(responseBytesMax(), ResponseMemory.wholeBytesMax(call.ticket()))
                        : responseBytesMax(),
                cost -> write.propose(proposal(request), cost.plus(WriteCost.ONE), answer));
        survey(call, (view, reader) -> whole.maybePropose(view, reader)
                || (hasParts && deletionInParts(request, call, write).maybePropose(view, reader)));
    }

    /* The entry returns no key-values. This member reads them from the history, and has the memory for that before it proposes. So it opens
     * its view as soon as the entry is applied, and a later compaction cannot take the key-values away. */
    private Attempt deletionInParts(DeleteRangeRequest request,
            ScheduledCall<DeleteRangeResponse> call, WriteCall write) {
        DeleteRangeRequest withoutPrevKvs = request.toBuilder().clearPrevKv().build();
        WriteCost parts = WriteCost.ofResponse(
                PartedAnswer
                        .turnBytes(ResponseMemory.FIRST_BYTES + member.config().maxRequestBytes()));
        LocalMember.Answer answer = new LocalMember.Answer() {
            @Override
            public void done(MessageLite applied, long revision) {
                long deleted = ((DeleteRangeResponse) applied).getDeleted();
                // The keys are deleted. So the client must not get an error that looks like a refusal.
                ranges.send(call.failingWith(_ -> call.fail(EtcdError.TIMEOUT)),
                        new LongDeletion(member, access, call.caller(), request, deleted, revision),
                        write.takeMemory(),
                        DeleteRangeResponse.getDefaultInstance());
            }

            @Override
            public void failed(EtcdError error) {
                call.fail(error);
            }
        };
        return ifFits(HeldRanges.of(withoutPrevKvs), 0,
                cost -> write.propose(proposal(withoutPrevKvs), cost.plus(parts), answer));
    }

    private static InternalRaftRequest proposal(DeleteRangeRequest request) {
        return InternalRaftRequest.newBuilder().setDeleteRange(request).build();
    }

    public void txn(TxnRequest request, ScheduledCall<TxnResponse> call) {
        InternalRaftRequest proposal = InternalRaftRequest.newBuilder().setTxn(request).build();
        Unary<TxnResponse> answer = new Unary<>(call.out(), (applied, revision) -> {
            TxnResponse response = (TxnResponse) applied;
            return response.toBuilder().setHeader(member.header(revision)).build();
        });
        WriteCall write = new WriteCall(waiting, call);
        HeldRanges held = HeldRanges.of(request);
        if (needsNoSurvey(held)) {
            write.propose(proposal, costOfKeys(request), answer);
        } else {
            survey(call, ifFits(held, responseBytesMax(),
                    cost -> write.propose(proposal, cost.plus(WriteCost.of(request)), answer)));
        }
    }

    /* Ignores the values of the failure branch. A compare-and-swap seldom takes that branch, and must not wait behind lists for it. */
    private WriteCost costOfKeys(TxnRequest request) {
        WriteCost cost = WriteCost.of(request);
        for (RequestOp op : request.getSuccessList()) {
            RangeRequest range = op.getRequestRange();
            if (op.hasRequestRange() && !range.getCountOnly() && !range.getKeysOnly()) {
                cost = plusValue(cost, range.getKey());
            } else if (op.getRequestPut().getPrevKv()) {
                cost = plusValue(cost, op.getRequestPut().getKey());
            } else if (op.getRequestDeleteRange().getPrevKv()) {
                cost = plusValue(cost, op.getRequestDeleteRange().getKey());
            }
        }
        return cost;
    }

    private WriteCost plusValue(WriteCost cost, ByteString key) {
        try (ReadView view = member.store().viewInMemory()) {
            RangeSize size = view.measure(KeyRange.single(key), RangeOptions.LATEST,
                    Long.MAX_VALUE);
            return size.count() == 0 ? cost : cost.plus(WriteCost.ofReturned(1, size.bytes()));
        } catch (NotInMemoryException _) {
            return cost; // The size is not worth a reader thread. The transport counts the response when it exists.
        }
    }

    private boolean needsNoSurvey(HeldRanges held) {
        return ADMISSION.surelyAdmits(held, member.config().maxRequestBytes(), responseBytesMax());
    }

    private long responseBytesMax() {
        return member.config().limits().responseBytesMax();
    }

    private static Attempt ifFits(HeldRanges held, long answerBytesMax,
            Consumer<WriteCost> propose) {
        return (view, reader) -> {
            Optional<WriteCost> cost = new WriteSurvey(ADMISSION, view, reader::becomeLong)
                    .cost(held, answerBytesMax);
            cost.ifPresent(propose);
            return cost.isPresent();
        };
    }

    /* If the request does not fit, this member may only have missed a deletion. So it catches up and tries once more. */
    private void survey(ScheduledCall<?> call, Attempt attempt) {
        Runnable lastAttempt = () -> survey(call, Lane.SHORT_READS, attempt, view -> {
            ADMISSION.logRefusal(view);
            call.fail(EtcdError.REQUEST_TOO_LARGE);
        });
        survey(call, Lane.SHORT_READS, attempt,
                _ -> member.readIndex(call.context(), lastAttempt, call::fail));
    }

    private void survey(ScheduledCall<?> call, Lane lane, Attempt attempt,
            Consumer<ReadView> tooLarge) {
        ReaderTurn.ask(call, lane, reader -> {
            try (ReadView view = member.store().view()) {
                if (!attempt.maybePropose(view, reader)) {
                    tooLarge.accept(view);
                }
            } catch (NoTurn missing) {
                survey(call, missing.lane(), attempt, tooLarge);
            }
        });
    }

    /** A compaction frees space, so it waits for no turn. */
    public void compact(RequestContext context, CompactionRequest request,
            StreamObserver<CompactionResponse> out) {
        member.propose(context,
                InternalRaftRequest.newBuilder().setCompaction(request).build(),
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
}
