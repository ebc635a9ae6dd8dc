// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.member;

import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftStatus;
import io.jangada.server.apply.ApplyResult;
import io.jangada.server.auth.Caller;
import io.jangada.server.error.EtcdError;
import io.jangada.server.member.LocalMember.Answer;
import io.jangada.server.trace.RequestTrace;
import io.jangada.server.trace.RequestTrace.Way;
import org.jspecify.annotations.Nullable;

/** Proposes requests to the Raft group and answers them. It refuses them if their {@link Backlog} is full. Thread-safe; no method blocks. */
final class Proposer {
    /** The limit for committed entries that are not applied yet (etcd: maxGapBetweenApplyAndCommitIndex). */
    private static final long APPLY_GAP_MAX = 5_000;
    /** The same limit for requests with priority (etcd: the gate PriorityRequest). */
    private static final long PRIORITY_APPLY_GAP_MAX = 10_000;
    /** A standby gets the largest request of its source in a wrapping. The group's entries have this much room. */
    private static final int STANDBY_EXTRA_BYTES = 32 << 10;

    private final RaftNode<ApplyResult> node;
    private final Clock clock;
    private final Retries retries;
    private final RequestTracer tracer;
    private final int requestBytesMax;
    private final Backlog usual;
    private final Backlog withPriority = new Backlog(PRIORITY_APPLY_GAP_MAX, Long.MAX_VALUE);

    /** A request on its way into the log. It arrived in {@code term}, at {@code begunNanos}. */
    private record Proposal(Bytes command, long term, long begunNanos, Caller caller,
            RequestTrace trace, Backlog backlog) {}

    Proposer(RaftNode<ApplyResult> node, Clock clock, Retries retries, RequestTracer tracer,
            int requestBytesMax, long pendingBytesMax) {
        this.node = node;
        this.clock = clock;
        this.retries = retries;
        this.tracer = tracer;
        this.requestBytesMax = requestBytesMax;
        // The two lanes for writes have pendingBytesMax together, and each may exceed its part by one request.
        this.usual = new Backlog(APPLY_GAP_MAX, 2 * pendingBytesMax + requestBytesMax);
    }

    void propose(Caller caller, InternalRaftRequest request, Answer answer) {
        RaftStatus status = node.status();
        Backlog backlog = hasPriority(caller, request) ? withPriority : usual;
        if (backlog.isFull(status.commit() - status.applied())) {
            answer.failed(EtcdError.TOO_MANY_REQUESTS);
            return;
        }
        byte[] encoded = caller.equals(Caller.ANONYMOUS)
                ? request.toByteArray()
                : request.toBuilder().setHeader(caller.header()).build().toByteArray();
        if (encoded.length - (request.hasStandby() ? STANDBY_EXTRA_BYTES : 0) > requestBytesMax) {
            answer.failed(EtcdError.REQUEST_TOO_LARGE);
            return;
        }
        backlog.add(encoded.length);
        long now = clock.nanos();
        RequestTrace trace = tracer.begin(Way.PROPOSAL, caller, now);
        attempt(new Proposal(Bytes.wrap(encoded), status.term(), now, caller, trace, backlog),
                answer);
    }

    /**
     * Whether {@code request} is accepted even under load: it frees space, ends leases or lowers an alarm, or a member itself proposes it.
     */
    static boolean hasPriority(Caller caller, InternalRaftRequest request) {
        return caller.equals(Caller.MEMBER) || request.hasLeaseRevoke() || request.hasAlarm()
                || request.hasCompaction();
    }

    private void attempt(Proposal proposal, Answer answer) {
        var ignored = node.propose(proposal.command()).whenComplete((result, failure) -> {
            proposal.backlog().remove(proposal.command().size(), result);
            Answer traced = RequestTracer.carry(endTrace(proposal, result), answer);
            if (failure != null) {
                traced.failed(EtcdError.STOPPED);
                return;
            }
            switch (result) {
                case ProposalResult.Applied<ApplyResult> applied ->
                    answer(applied.result(), traced);
                case ProposalResult.Refused<ApplyResult> refused -> {
                    if (retries.maybeReserve(refused.reason(), traced, proposal.begunNanos())) {
                        proposal.backlog().add(proposal.command().size());
                        retries.schedule(answer, proposal.begunNanos(),
                                once -> attempt(proposal, once));
                    }
                }
                case ProposalResult.Unknown<ApplyResult> unknown -> traced.failed(
                        GroupErrors.unknown(unknown.cause(), proposal.term(), node.status()));
            }
        });
    }

    private RequestTrace endTrace(Proposal proposal, @Nullable ProposalResult<?> result) {
        long index = result instanceof ProposalResult.Applied<?> applied ? applied.id().index() : 0;
        return tracer.end(proposal.trace(), Way.PROPOSAL, proposal.caller(), proposal.begunNanos(),
                index);
    }

    private static void answer(ApplyResult result, Answer answer) {
        switch (result) {
            case ApplyResult.Done(MessageLite response, long revision) ->
                answer.done(response, revision);
            case ApplyResult.Rejected(EtcdError error) -> answer.failed(error);
        }
    }
}
