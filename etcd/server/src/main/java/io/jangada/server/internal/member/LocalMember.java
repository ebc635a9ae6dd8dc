// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.member;

import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.ResponseHeader;
import io.jangada.api.membership.Member;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.apply.ApplyResult;
import io.jangada.server.internal.apply.EntryMemory;
import io.jangada.server.internal.apply.Members;
import io.jangada.server.internal.audit.AuditLog;
import io.jangada.server.internal.call.Audit;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.call.Timing;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.sizes.Sizes;
import io.jangada.server.internal.trace.RequestTrace.Way;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * This member, as the services see it. They look up its parts here, and pass proposals and linearizable reads to its Raft group.
 * Thread-safe; no method blocks.
 */
public final class LocalMember {
    /** The limit for committed entries that are not applied yet (etcd: maxGapBetweenApplyAndCommitIndex). */
    private static final long APPLY_GAP_MAX = 5_000;
    /** The same limit for requests with priority (etcd: the gate PriorityRequest). */
    private static final long PRIORITY_APPLY_GAP_MAX = 10_000;
    /** A standby gets the largest request of its source in a wrapping. The group's entries have this much room. */
    private static final int STANDBY_EXTRA_BYTES = 32 << 10;

    private final ServerConfig config;
    private final long clusterId;
    private final long memberId;
    private final MvccStore store;
    private final RaftNode<ApplyResult> node;
    private final GroupInternals internals;
    private final EventLoop loop;
    private final Clock clock;
    private final Executor readers;
    private final Executor shortReaders;
    private final Retries retries;
    private final RequestTracer tracer;
    private final Backlog usual;
    private final Backlog withPriority = new Backlog(PRIORITY_APPLY_GAP_MAX, Long.MAX_VALUE);
    private final ReadPermits permits;
    /** The starting thread writes it once, before the member proposes anything; any thread reads it. */
    private volatile @Nullable AuditLog auditLog;

    /** A request on its way into the log. It arrived in {@code term}, at {@code begunNanos}. */
    private record Proposal(Bytes command, long term, long begunNanos, Caller caller,
            Timing timing, Backlog backlog) {}

    /** Receives the outcome of a proposal. A loop calls one of the methods, once; they must not block it. */
    public interface Answer {
        /** The request was applied; see {@link ApplyResult.Done}. */
        void done(MessageLite response, long revision);

        /** The request was refused, or its outcome is unknown: {@code error} says which. */
        void failed(EtcdError error);
    }

    /**
     * A member made of these parts.
     *
     * @param readers runs reads that may take long; rejects them if too many wait
     * @param shortReaders runs short reads that may wait for the disk; rejects them if too many wait
     */
    public LocalMember(ServerConfig config, long clusterId, long memberId, MvccStore store,
            RaftNode<ApplyResult> node, EventLoop loop, Clock clock, Executor readers,
            Executor shortReaders) {
        this(config, clusterId, memberId, store, node, loop, clock, readers, shortReaders,
                Sizes.ofProcess());
    }

    LocalMember(ServerConfig config, long clusterId, long memberId, MvccStore store,
            RaftNode<ApplyResult> node, EventLoop loop, Clock clock, Executor readers,
            Executor shortReaders, Sizes sizes) {
        this.config = config;
        this.clusterId = clusterId;
        this.memberId = memberId;
        this.store = store;
        this.node = node;
        this.internals = GroupInternals.of(node);
        this.loop = loop;
        this.clock = clock;
        this.readers = readers;
        this.shortReaders = shortReaders;
        this.tracer = new RequestTracer(clock, config.limits().warningRequestDuration());
        this.retries = new Retries(config, loop, clock);
        // The two lanes for writes have pendingWritesBytes together, and may exceed that by half, and by one request.
        this.usual = new Backlog(APPLY_GAP_MAX,
                2 * sizes.pendingWritesBytes() + config.maxRequestBytes());
        this.permits = new ReadPermits(node, clock, tracer);
    }

    /** Gives the member an audit log. Call it once, before the member serves. */
    public void auditTo(AuditLog log) {
        auditLog = log;
    }

    /** The audit log; empty if the member has none. */
    public Optional<AuditLog> auditLog() {
        return Optional.ofNullable(auditLog);
    }

    /** The audit for an {@code entry} that the member proposes by itself. */
    public Audit auditOfOwn(InternalRaftRequest entry) {
        AuditLog log = auditLog;
        return log == null ? Audit.NONE : log.ofOwn(entry);
    }

    /** The member's configuration. */
    public ServerConfig config() {
        return config;
    }

    /** The ID of this member. */
    public long memberId() {
        return memberId;
    }

    /** The store, for reading. */
    public MvccStore store() {
        return store;
    }

    /** The member's Raft group. */
    public RaftNode<ApplyResult> node() {
        return node;
    }

    /** The current status of the group. */
    public RaftStatus status() {
        return node.status();
    }

    /**
     * Whether this member was added as a learner. A voter that lost its data and is a learner only until it has caught up does not count.
     */
    public boolean isLearner() {
        if (node.status().confState().voters().contains(memberId)) {
            return false;
        }
        // The store decides: after a snapshot, it has the new membership a moment before the group.
        try (ReadView view = store.view()) {
            return Members.find(view, memberId)
                    .map(own -> own.getRaftAttributes().getIsLearner()).orElse(false);
        }
    }

    /** Whether this member has lost data, so that its store proves nothing. That ends before it votes again. */
    public boolean hasLoss() {
        return internals.hasLoss();
    }

    /** Whether the store has the name and client URLs that this member publishes. A member that has never served has not published them. */
    public boolean hasPublished() {
        try (ReadView view = store.view()) {
            return Members.find(view, memberId)
                    .filter(Member::hasMemberAttributes).isPresent();
        }
    }

    /** Runs reads that may take long, such as ranges. Rejects them if too many wait. */
    public Executor readers() {
        return readers;
    }

    /**
     * Runs short reads, so that they do not wait behind long ones: single keys, the first page of a range, and estimates of a
     * request's size. Rejects them if too many wait.
     */
    public Executor shortReaders() {
        return shortReaders;
    }

    /** The server loop, for leases, retries and timers. */
    public EventLoop loop() {
        return loop;
    }

    /** The current time, by the clock of the loops. */
    public long nanos() {
        return clock.nanos();
    }

    /** The name of the member {@code id}, or its ID in hexadecimal digits if it has not published one. */
    public String name(long id) {
        try (ReadView view = store.view()) {
            return Members.find(view, id).map(one -> one.getMemberAttributes().getName())
                    .filter(name -> !name.isEmpty()).orElse(Long.toHexString(id));
        }
    }

    /** The header of an answer at {@code revision}. */
    public ResponseHeader header(long revision) {
        return ResponseHeader.newBuilder().setClusterId(clusterId).setMemberId(memberId)
                .setRevision(revision).setRaftTerm(node.status().term()).build();
    }

    /** Proposes {@code request} for the caller of {@code context}, and records that in the call's timeline and audit. */
    public void propose(RequestContext context, InternalRaftRequest request, Answer answer) {
        propose(context.permit().caller(), context.timing(), request,
                AuditedAnswer.of(context.audit(), request, answer));
    }

    /** Proposes {@code request} outside of a call, usually for {@link Caller#MEMBER}. */
    public void propose(Caller caller, InternalRaftRequest request, Answer answer) {
        propose(caller, Timing.NONE, request,
                AuditedAnswer.of(auditOfOwn(request), request, answer));
    }

    /**
     * Proposes {@code request} for {@code caller}. Without a leader it waits, up to the request timeout. Refuses the request if it is too
     * large, or if too many proposals have no result yet.
     */
    public void propose(Caller caller, Timing timing, InternalRaftRequest request, Answer answer) {
        RaftStatus status = node.status();
        Backlog backlog = hasPriority(caller, request) ? withPriority : usual;
        if (backlog.isFull(status.commit() - status.applied())) {
            answer.failed(EtcdError.TOO_MANY_REQUESTS);
            return;
        }
        byte[] encoded = caller.equals(Caller.ANONYMOUS)
                ? request.toByteArray()
                : request.toBuilder().setHeader(caller.header()).build().toByteArray();
        int extraBytes = request.hasStandby() ? STANDBY_EXTRA_BYTES : 0;
        if (encoded.length - extraBytes > config.maxRequestBytes()
                || !EntryMemory.canAllParse(encoded, store)) {
            answer.failed(EtcdError.REQUEST_TOO_LARGE);
            return;
        }
        backlog.add(encoded.length);
        long now = clock.nanos();
        tracer.begin(caller, timing, Way.PROPOSAL, now);
        attempt(new Proposal(Bytes.wrap(encoded), status.term(), now, caller, timing, backlog),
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
        var _ = node.propose(proposal.command()).whenComplete((result, failure) -> {
            proposal.backlog().remove(proposal.command().size(), result);
            tracer.end(proposal.caller(), proposal.timing(), Way.PROPOSAL, proposal.begunNanos(),
                    result instanceof ProposalResult.Applied<?> done ? done.id().index() : 0);
            if (failure != null) {
                answer.failed(EtcdError.STOPPED);
                return;
            }
            switch (result) {
                case ProposalResult.Applied<ApplyResult> applied ->
                    answer(applied.result(), answer);
                case ProposalResult.Refused<ApplyResult> refused -> {
                    if (retries.maybeReserve(refused.reason(), answer, proposal.begunNanos())) {
                        proposal.backlog().add(proposal.command().size());
                        retries.schedule(answer, proposal.begunNanos(),
                                once -> attempt(proposal, once));
                    }
                }
                case ProposalResult.Unknown<ApplyResult> unknown -> answer.failed(
                        GroupErrors.unknown(unknown.cause(), proposal.term(), node.status()));
            }
        });
    }

    private static void answer(ApplyResult result, Answer answer) {
        switch (result) {
            case ApplyResult.Done(MessageLite response, long revision) ->
                answer.done(response, revision);
            case ApplyResult.Rejected(EtcdError error) -> answer.failed(error);
        }
    }

    /** The number of calls of {@link #readIndex} that were refused. */
    public long readIndexFailures() {
        return permits.refusedCount();
    }

    /** The number of calls of {@link #readIndex} that took longer than 500 ms. */
    public long slowReadIndexes() {
        return permits.slowCount();
    }

    /** Runs {@code read} on the apply loop once the store is at least as new as this call, or {@code failed} if that is impossible. */
    public void readIndex(Runnable read, Consumer<EtcdError> failed) {
        readIndex(RequestContext.NONE, read, failed);
    }

    /** Like {@link #readIndex(Runnable, Consumer)}, and records the wait in the timeline of the call with {@code context}. */
    public void readIndex(RequestContext context, Runnable read, Consumer<EtcdError> failed) {
        permits.whenPermitted(context, null, read, failed);
    }

    /** The same, but {@code reader} runs {@code read}, which need not queue on the apply loop. */
    public void readIndex(RequestContext context, Executor reader, Runnable read,
            Consumer<EtcdError> failed) {
        permits.whenPermitted(context, reader, read, failed);
    }
}
