// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.member;
import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.ResponseHeader;
import io.jangada.api.membership.Member;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.raft.DropReason;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.ReadResult;
import io.jangada.raftnode.UnknownCause;
import io.jangada.server.apply.ApplyResult;
import io.jangada.server.apply.Members;
import io.jangada.server.auth.Caller;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.internal.Sizes;
import io.jangada.server.error.EtcdError;
import io.jangada.server.trace.Moment;
import io.jangada.server.trace.RequestTrace;
import io.jangada.server.trace.RequestTrace.Way;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * This member, from the services' point of view: it proposes requests, permits reads, and makes the headers of answers. Thread-safe; no
 * method blocks.
 */
public final class LocalMember {
    /** If more committed entries are not yet applied, requests are refused (etcd: maxGapBetweenApplyAndCommitIndex). */
    private static final long APPLY_GAP_MAX = 5_000;
    /** The same limit for requests with priority (etcd: the gate PriorityRequest). */
    private static final long PRIORITY_APPLY_GAP_MAX = 10_000;
    /** Of the time after which a request is slow. */
    private static final int NOTED_PART = 10;
    private static final int WAITING_MAX = 65_536;
    private static final long RETRY_NANOS = Duration.ofMillis(20).toNanos();
    /** A read that waits longer is counted as slow; etcd asks again after this time. */
    private static final long SLOW_READ_NANOS = Duration.ofMillis(500).toNanos();

    private final ServerConfig config;
    private final long clusterId;
    private final long memberId;
    private final MvccStore store;
    private final RaftNode<ApplyResult> node;
    private final EventLoop loop;
    private final Clock clock;
    /** A request that takes longer may turn out to be slow: the member takes notes of it. */
    private final long notedNanos;
    /** For how long a proposal is repeated that is certainly not in the log. */
    private final long patienceNanos;
    private final Executor readers;
    private final Executor shortReaders;
    private final LongAdder readIndexFailures = new LongAdder();
    private final LongAdder slowReadIndexes = new LongAdder();
    private final AtomicInteger waiting = new AtomicInteger();
    /** The size of the commands that have no result yet. */
    private final AtomicLong pendingBytes = new AtomicLong();
    private final long pendingBytesMax;

    /** A request on its way into the log; {@code term} is the one in which it arrived. */
    private record Proposal(Bytes command, long term, long deadlineNanos, Caller caller,
            RequestTrace notes) {}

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
     * @param readers runs all reads that may take long; rejects them if too many wait
     */
    public LocalMember(ServerConfig config, long clusterId, long memberId, MvccStore store,
            RaftNode<ApplyResult> node, EventLoop loop, Clock clock, Executor readers) {
        this(config, clusterId, memberId, store, node, loop, clock, readers, readers);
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
        this.pendingBytesMax = sizes.pendingWritesBytes();
        this.shortReaders = shortReaders;
        this.config = config;
        this.clusterId = clusterId;
        this.memberId = memberId;
        this.store = store;
        this.node = node;
        this.loop = loop;
        this.clock = clock;
        notedNanos = config.limits().warningRequestDuration().toNanos() / NOTED_PART;
        // The group counts in ticks, so that it may give up one of them early.
        patienceNanos = config.requestTimeout().toNanos()
                - Duration.ofMillis(config.heartbeatIntervalMillis()).toNanos();
        this.readers = readers;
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
     * Runs short reads, so that they do not wait behind long ones: single keys, the first megabytes of a range, and estimates of a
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

    /**
     * Proposes {@code request} for the {@linkplain Caller#current caller} that this thread serves. Without a leader it waits, up to the
     * request timeout.
     */
    public void propose(InternalRaftRequest request, Answer answer) {
        propose(Caller.current(), request, answer);
    }

    /** Proposes {@code request} for {@code caller}: the caller of an earlier request, or {@link Caller#MEMBER}. */
    public void propose(Caller caller, InternalRaftRequest request, Answer answer) {
        RaftStatus status = node.status();
        boolean hasPriority = hasPriority(caller, request);
        long gapMax = hasPriority ? PRIORITY_APPLY_GAP_MAX : APPLY_GAP_MAX;
        if (status.commit() - status.applied() > gapMax
                || (!hasPriority && pendingBytes.get() >= pendingBytesMax)) {
            answer.failed(EtcdError.TOO_MANY_REQUESTS);
            return;
        }
        byte[] encoded = caller.equals(Caller.ANONYMOUS)
                ? request.toByteArray()
                : request.toBuilder().setHeader(caller.header()).build().toByteArray();
        if (encoded.length > config.maxRequestBytes()) {
            answer.failed(EtcdError.REQUEST_TOO_LARGE);
            return;
        }
        pendingBytes.addAndGet(encoded.length);
        long now = clock.nanos();
        RequestTrace notes = RequestTrace.current();
        if (notes != RequestTrace.NONE) {
            notes.begin(Way.PROPOSAL, caller.user(), Moment.here(now));
        }
        propose(new Proposal(Bytes.wrap(encoded), status.term(), now + patienceNanos, caller,
                notes),
                answer);
    }

    /**
     * Whether {@code request} is accepted even under load: it frees space, ends leases or lowers an alarm, or a member itself proposes it.
     */
    static boolean hasPriority(Caller caller, InternalRaftRequest request) {
        return caller.equals(Caller.MEMBER) || request.hasLeaseRevoke() || request.hasAlarm()
                || request.hasCompaction();
    }

    private void propose(Proposal proposal, Answer answer) {
        var ignored = node.propose(proposal.command()).whenComplete((result, failure) -> {
            pendingBytes.addAndGet(-proposal.command().size());
            long deadlineNanos = proposal.deadlineNanos();
            RequestTrace taken = proposal.notes() == RequestTrace.NONE
                    ? lateNotes(Way.PROPOSAL, proposal.caller(), deadlineNanos - patienceNanos)
                    : proposal.notes();
            Answer noted = taken == RequestTrace.NONE
                    ? answer
                    : NotedAnswer.of(answer, taken, result, clock.nanos());
            if (failure != null) {
                noted.failed(EtcdError.STOPPED);
                return;
            }
            switch (result) {
                case ProposalResult.Applied<ApplyResult> applied ->
                    answer(applied.result(), noted);
                case ProposalResult.Refused<ApplyResult> refused -> {
                    if (mayWait(refused.reason(), noted, deadlineNanos)) {
                        pendingBytes.addAndGet(proposal.command().size());
                        Answer once = InTime.of(answer, loop, deadlineNanos - clock.nanos());
                        loop.schedule(() -> {
                            waiting.decrementAndGet();
                            propose(proposal, once);
                        }, RETRY_NANOS);
                    }
                }
                case ProposalResult.Unknown<ApplyResult> unknown ->
                    noted.failed(unknown(unknown.cause(), proposal.term()));
            }
        });
    }

    /** Notes on a request that began at {@code begunNanos}, if it has taken so long that it may be slow in the end. */
    private RequestTrace lateNotes(Way way, Caller caller, long begunNanos) {
        if (clock.nanos() - begunNanos <= notedNanos) {
            return RequestTrace.NONE;
        }
        RequestTrace notes = new RequestTrace();
        notes.begin(way, caller.user(), new Moment(begunNanos, ""));
        return notes;
    }

    private static void answer(ApplyResult result, Answer answer) {
        switch (result) {
            case ApplyResult.Done(MessageLite response, long revision) ->
                answer.done(response, revision);
            case ApplyResult.Rejected(EtcdError error) -> answer.failed(error);
        }
    }

    /** The error for an unknown outcome of a request that began in {@code term} (etcd: parseProposeCtxErr). */
    private EtcdError unknown(UnknownCause cause, long term) {
        if (cause == UnknownCause.STOPPED) {
            return EtcdError.STOPPED;
        }
        RaftStatus now = node.status();
        return now.leader() == 0 || now.term() != term
                ? EtcdError.TIMEOUT_LEADER_FAIL
                : EtcdError.TIMEOUT;
    }

    /* Proposes a request again only if it will never be committed (law 11). */
    private boolean mayWait(DropReason reason, Answer answer, long deadlineNanos) {
        boolean waits = reason == DropReason.NO_LEADER || reason == DropReason.LEADER_CHANGED
                || reason == DropReason.TRANSFER_IN_PROGRESS;
        if (!waits) {
            answer.failed(error(reason));
        } else if (clock.nanos() - deadlineNanos >= 0) {
            answer.failed(EtcdError.NEVER_PROPOSED);
        } else if (waiting.incrementAndGet() > WAITING_MAX) {
            waiting.decrementAndGet();
            answer.failed(EtcdError.TOO_MANY_REQUESTS);
        } else {
            return true;
        }
        return false;
    }

    private static EtcdError error(DropReason reason) {
        return switch (reason) {
            case NO_LEADER, NO_ANSWER, LAGGING, TRANSFER_IN_PROGRESS, FORWARDING_DISABLED,
                    CLOCK_AHEAD ->
                EtcdError.TIMEOUT;
            case LEADER_CHANGED -> EtcdError.LEADER_CHANGED;
            case BAD_TRANSFER_TARGET -> EtcdError.BAD_LEADER_TRANSFEREE;
            case MALFORMED, OLDER_VERSION -> EtcdError.NOT_CAPABLE;
            case OVERLOADED, UNCOMMITTED_LIMIT -> EtcdError.TOO_MANY_REQUESTS;
            case DISK_FULL -> EtcdError.NO_SPACE;
            case NOT_A_MEMBER, ANOTHER_LOG, STOPPED -> EtcdError.STOPPED;
        };
    }

    /** The number of calls of {@link #readIndex} that were refused. */
    public long readIndexFailures() {
        return readIndexFailures.sum();
    }

    /** The number of calls of {@link #readIndex} that took longer than 500 ms. */
    public long slowReadIndexes() {
        return slowReadIndexes.sum();
    }

    /** Runs {@code read} on the apply loop once the store is at least as new as this call, or {@code failed} if that is impossible. */
    public void readIndex(Runnable read, Consumer<EtcdError> failed) {
        whenPermitted(node::readIndex, read, failed);
    }

    /** The same, but {@code reader} runs it, and it does not wait for the apply loop's turn. */
    public void readIndex(Executor reader, Runnable read, Consumer<EtcdError> failed) {
        whenPermitted(() -> node.readIndex(reader), read, failed);
    }

    private void whenPermitted(Supplier<CompletableFuture<ReadResult>> permit, Runnable read,
            Consumer<EtcdError> failed) {
        long begunNanos = clock.nanos();
        Caller caller = Caller.current();
        RequestTrace notes = RequestTrace.current();
        if (notes != RequestTrace.NONE) {
            notes.begin(Way.READ, caller.user(), Moment.here(begunNanos));
        }
        var ignored = permit.get().whenComplete((result, failure) -> {
            if (clock.nanos() - begunNanos > SLOW_READ_NANOS) {
                slowReadIndexes.increment();
            }
            if (failure != null) {
                failed.accept(EtcdError.STOPPED);
                return;
            }
            RequestTrace taken = notes == RequestTrace.NONE
                    ? lateNotes(Way.READ, caller, begunNanos)
                    : notes;
            if (taken == RequestTrace.NONE) {
                goOn(result, read, failed);
            } else {
                taken.end(result instanceof ReadResult.Ready(long index) ? index : 0,
                        Moment.here(clock.nanos()));
                taken.context().run(() -> goOn(result, read, failed));
            }
        });
    }

    private void goOn(ReadResult result, Runnable read, Consumer<EtcdError> failed) {
        switch (result) {
            case ReadResult.Ready ignored -> read.run();
            case ReadResult.Refused refused -> {
                readIndexFailures.increment();
                failed.accept(error(refused.reason()));
            }
        }
    }
}
