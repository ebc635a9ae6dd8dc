// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.node;

import io.jangada.raft.BasicStatus;
import io.jangada.raft.DropReason;
import io.jangada.raft.LocalEvent;
import io.jangada.raft.ProposeOutcome;
import io.jangada.raft.RawNode;
import io.jangada.raft.ReadOutcome;
import io.jangada.raft.Status;
import io.jangada.raft.StepOutcome;
import io.jangada.raft.TransferEnd;
import io.jangada.raft.TransferOutcome;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Message;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The core for callers on any thread (etcd raft: Node). It puts bounded queues in front of one
 * loop, which owns the {@link RawNode}.
 *
 * <p>Each run of the loop takes all waiting items. It steps the messages, counts the ticks, and
 * handles events and requests in their order. Then it gives all proposals to the core in one batch,
 * which causes one round of appends and one write. The Ready comes last, so it covers all of these.
 * The loop never waits to fill a batch.
 *
 * <p>Thread-safe: any thread may call any method, and none blocks. Callbacks run on the loop, or on
 * the caller's thread if the node refuses a request at once. They must not block or throw. An
 * exception of the core or the handler {@linkplain #stopped stops the node}, and propagates out of
 * the loop's task.
 *
 * <p>Only the loop completes this class's futures, so no task on the loop may wait for one. The node
 * detects the commonest case: a handler or a callback that calls {@code join()} or {@code get()} on
 * an incomplete result of {@link #applyConfChange} or {@link #fullStatus} gets an
 * IllegalStateException.
 */
public final class Node {
    /** The fields down to {@code slotTaken} belong to the loop. */
    private final RawNode raw;
    private final ReadyHandler handler;
    private final Mailbox.Batch batch = new Mailbox.Batch();
    private final ProposalQueue proposals;
    private final TransferWaiters transfers = new TransferWaiters();
    private boolean slotTaken;

    private final Executor loop;
    private final SuspendableClock clock;
    private final boolean needsTime;
    private final boolean async;
    private final Mailbox mailbox;
    private final Runnable run = this::run;
    private final LoopFuture.Runner runner = new LoopFuture.Runner();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    /** Written by the loop after each run; read by any thread. */
    private volatile BasicStatus status;

    /**
     * Wraps {@code raw}, which from now on belongs to {@code loop}. Does not start: see
     * {@link #start}.
     *
     * @param raw the core. If its {@code asyncStorageWrites} is false, the next Ready comes
     *     only after {@link #advance}
     * @param loop runs one task at a time, in order. A scheduled executor swallows a task's
     *     exception, so watch {@link #stopped}
     * @param limits the limits of the queues
     * @param handler receives each Ready, on the loop
     * @throws IllegalArgumentException if {@code raw} uses leases, which need a clock
     */
    public Node(RawNode raw, Executor loop, NodeLimits limits, ReadyHandler handler) {
        this(withoutLeases(raw), loop, limits, () -> 0, handler);
    }

    private static RawNode withoutLeases(RawNode raw) {
        if (raw.needsTime()) {
            throw new IllegalArgumentException(
                    "lease reads need a clock: use the Node constructor that takes one");
        }
        return raw;
    }

    /**
     * As above, with a clock for lease reads. Each run of the loop reads the clock after it has
     * taken the waiting items, and before it steps them.
     *
     * @param monotonicNanos returns nanoseconds from any origin; they never decrease, and
     *     continue while the machine is suspended. Called on the loop
     */
    public Node(RawNode raw, Executor loop, NodeLimits limits, LongSupplier monotonicNanos,
            ReadyHandler handler) {
        this(raw, loop, limits, new SuspendableClock() {
            @Override
            public long nanos() {
                return monotonicNanos.getAsLong();
            }

            @Override
            public long suspensions() {
                return 0;
            }
        }, handler);
    }

    /**
     * As above, with a clock that may stand still while the machine is suspended.
     *
     * @param clock called on the loop
     */
    public Node(RawNode raw, Executor loop, NodeLimits limits, SuspendableClock clock,
            ReadyHandler handler) {
        this.raw = raw;
        this.loop = loop;
        this.clock = clock;
        this.handler = handler;
        needsTime = raw.needsTime();
        async = raw.asyncStorageWrites();
        mailbox = new Mailbox(limits);
        proposals = new ProposalQueue(raw, mailbox, limits);
        status = raw.basicStatus();
    }

    /** Starts the node: it checks for a first Ready, which a restart may have left. */
    public void start() {
        submit(Request.certain(_ -> {}, _ -> {}));
    }

    /**
     * Proposes a command. While there is no leader, the command waits, within the limits.
     *
     * @param outcome receives the core's answer, once
     */
    public void propose(Bytes data, Consumer<? super ProposeOutcome> outcome) {
        propose(new Proposal(data) {
            @Override
            protected void proposed(ProposeOutcome answer) {
                outcome.accept(answer);
            }
        });
    }

    /**
     * Proposes a change of membership. While there is no leader, it waits, within the limits.
     *
     * @param outcome receives the core's answer, once
     */
    public void proposeConfChange(ConfChange change, Consumer<? super ProposeOutcome> outcome) {
        propose(new Proposal(change) {
            @Override
            protected void proposed(ProposeOutcome answer) {
                outcome.accept(answer);
            }
        });
    }

    /** Proposes {@code proposal}. While there is no leader, it waits, within the limits. */
    public void propose(Proposal proposal) {
        follow(mailbox.put(proposal), proposal);
    }

    /**
     * Like {@link #propose(Proposal)}, but does not wake the loop. Use it for several proposals in a
     * row, and then call {@link #flush}: the core takes them together, and sends them in one message.
     * If the loop runs for another reason, such as a tick, it takes them earlier.
     */
    public void enqueue(Proposal proposal) {
        follow(mailbox.putQuietly(proposal), proposal);
    }

    /** Wakes the loop, if proposals from {@link #enqueue} still wait for it. */
    public void flush() {
        wakeIfNeeded(mailbox.flush());
    }

    private void follow(Mailbox.Put put, Proposal proposal) {
        switch (put) {
            case QUEUED -> {
            }
            case WAKE -> loop.execute(run);
            case FULL -> proposal.proposed(dropped(DropReason.OVERLOADED));
            case STOPPED -> proposal.proposed(dropped(DropReason.STOPPED));
        }
    }

    private ProposeOutcome dropped(DropReason reason) {
        return new ProposeOutcome.Dropped(reason, status.softState().leader());
    }

    /**
     * Queues a message from a peer.
     *
     * @return false if the message was dropped, because too many wait or the node has stopped
     */
    public boolean step(Message message) {
        return wakeIfNeeded(mailbox.put(message));
    }

    /** Queues an event from this process. It is only dropped after {@link #stop}. */
    public void step(LocalEvent event) {
        Request request = Request.certain(core -> core.step(event), _ -> {});
        boolean advances = event instanceof LocalEvent.StorageAppended
                || event instanceof LocalEvent.StorageApplied;
        wakeIfNeeded(advances ? mailbox.putAdvance(request) : mailbox.put(request));
    }

    /** Queues a tick. If too many wait, it is dropped and counted. */
    public void tick() {
        wakeIfNeeded(mailbox.putTick());
    }

    /** Starts a campaign, if this member may campaign. */
    public void campaign() {
        step(new LocalEvent.Campaign());
    }

    /**
     * Forgets the leader, so that this member can vote before the election timeout has passed. Has
     * no effect in lease mode.
     */
    public void forgetLeader() {
        step(new LocalEvent.ForgetLeader());
    }

    /**
     * Reports that messages do not reach {@code peer}. A leader then probes the peer before it
     * sends more.
     */
    public void reportUnreachable(long peer) {
        step(new LocalEvent.Unreachable(peer));
    }

    /** Reports that the process of {@code peer} has ended: see {@link RawNode#reportGone}. */
    public void reportGone(long peer, Comparator<Long> precedence) {
        submit(Request.certain(core -> core.reportGone(peer, precedence), _ -> {}));
    }

    /**
     * Reports the end of a snapshot's transfer to {@code peer}. Without this report, the peer gets
     * nothing more.
     */
    public void reportSnapshot(long peer, boolean delivered) {
        step(new LocalEvent.SnapshotReport(peer, delivered));
    }

    /** Reports that the storage has loaded entries: see {@link RawNode#entriesLoaded}. */
    public void entriesLoaded() {
        submit(Request.certain(RawNode::entriesLoaded, _ -> {}));
    }

    private boolean wakeIfNeeded(Mailbox.Put put) {
        if (put == Mailbox.Put.WAKE) {
            loop.execute(run);
        }
        return put == Mailbox.Put.WAKE || put == Mailbox.Put.QUEUED;
    }

    /**
     * Puts a committed change of membership into force: see {@link RawNode#applyConfChange}. Call
     * this before {@link #advance}. The change takes effect after the handler has returned, so the
     * handler must not wait for the result.
     *
     * <p><b>A snapshot must have the membership at its index</b>, or the member restarts with the
     * wrong quorum. If you take the membership from this result, take the snapshot at the start of
     * the next Ready, not in this one.
     *
     * @return the new membership, completed on the loop. It fails with an
     *     IllegalArgumentException if the change does not fit, or with a
     *     {@link NodeStoppedException}
     */
    public CompletableFuture<ConfState> applyConfChange(ConfChange change) {
        return future(core -> core.applyConfChange(change));
    }

    /**
     * The complete status. The future completes on the loop, or fails with a
     * {@link NodeStoppedException}.
     */
    public CompletableFuture<Status> fullStatus() {
        return future(RawNode::status);
    }

    private <T> CompletableFuture<T> future(Function<RawNode, T> question) {
        var answer = new LoopFuture<T>(runner);
        submit(Request.certain(core -> {
            try {
                answer.complete(question.apply(core));
            } catch (IllegalArgumentException refused) {
                answer.completeExceptionally(refused);
            }
        }, _ -> answer.completeExceptionally(new NodeStoppedException())));
        return answer;
    }

    /**
     * Asks the leader, which may be this member, to transfer leadership to {@code target}. Does not
     * report the result.
     */
    public void transferLeader(long target, Consumer<? super TransferOutcome> outcome) {
        transferLeader(target, outcome, _ -> {});
    }

    /**
     * Asks the leader, which may be this member, to transfer leadership to {@code target} (Raft
     * thesis 3.10).
     *
     * @param outcome receives the core's answer, once
     * @param end receives the result of an accepted transfer, once: after two election timeouts
     *     at the latest, or when the node stops
     */
    public void transferLeader(long target, Consumer<? super TransferOutcome> outcome,
            Consumer<? super TransferEnd> end) {
        submit(Request.refusable(core -> {
            beforeProposals();
            TransferOutcome begun = core.transferLeader(target);
            if (begun instanceof TransferOutcome.Accepted) {
                transfers.add(target, end);
            }
            outcome.accept(begun);
        }, reason -> outcome.accept(
                new TransferOutcome.Dropped(reason, status.softState().leader()))));
    }

    /**
     * Requests a read index. Without a leader, the node refuses it at once; it is safe to ask
     * again.
     *
     * @param context identifies the read in the Ready that has the answer. <b>It must be unique,
     *     also across restarts</b>: see {@link RawNode#readIndex}
     */
    public void readIndex(Bytes context, Consumer<? super ReadOutcome> outcome) {
        submit(Request.refusable(core -> outcome.accept(core.readIndex(context)),
                reason -> outcome.accept(
                        new ReadOutcome.Dropped(reason, status.softState().leader()))));
    }

    /**
     * In synchronous mode, reports that the last Ready is finished, so that the next one may come.
     */
    public void advance() {
        wakeIfNeeded(mailbox.putAdvance(Request.certain(core -> {
            core.advance();
            slotTaken = false;
        }, _ -> {})));
    }

    private void submit(Request request) {
        switch (mailbox.put(request)) {
            case QUEUED -> {
            }
            case WAKE -> loop.execute(run);
            case FULL -> request.refusal().accept(DropReason.OVERLOADED);
            case STOPPED -> request.refusal().accept(DropReason.STOPPED);
        }
    }

    /** The status after the last run of the loop. */
    public BasicStatus status() {
        return status;
    }

    /** The traffic in the node's queues. */
    public Channels channels() {
        return mailbox.channels();
    }

    /** The number of peers' messages that were dropped because too many waited. */
    public long droppedMessages() {
        return mailbox.droppedMessages();
    }

    /** The number of ticks that were dropped because too many waited. */
    public long droppedTicks() {
        return mailbox.droppedTicks();
    }

    /**
     * Stops the node. It takes no more items, and answers all waiting ones as dropped, on the loop.
     */
    public void stop() {
        if (mailbox.stop()) {
            loop.execute(run);
        }
    }

    /**
     * A future that completes on the loop once the node has stopped, and calls the handler no more.
     * If an exception of the core or the handler has stopped the node, the future fails with it. The
     * member must then restart from its disk. All callers share this future, so do not complete it.
     */
    public CompletableFuture<Void> stopped() {
        return stopped;
    }

    private void run() {
        runner.begin();
        try {
            mailbox.drain(batch, proposals.held());
            if (mailbox.isStopped()) {
                dropAll();
                stopped.complete(null);
            } else {
                if (needsTime) {
                    raw.timeIs(clock.nanos(), clock.suspensions());
                }
                stepAll();
                if (!proposals.held().isEmpty()) {
                    beforeProposals();
                }
                proposals.proposeAll();
                handOut();
                status = raw.basicStatus();
                transfers.tell(raw.takeTransferEnds());
            }
        } catch (Throwable failure) {
            fail(failure);
            throw failure;
        } finally {
            runner.end();
        }
        boolean more = canHandOut() && raw.hasReady();
        if (mailbox.finishRun(more)) {
            loop.execute(run);
        }
    }

    private void fail(Throwable failure) {
        mailbox.stop();
        mailbox.drain(batch, proposals.held());
        try {
            dropAll();
        } finally { // A callback may throw too.
            stopped.completeExceptionally(failure);
        }
    }

    private void stepAll() {
        while (!batch.messages.isEmpty()) {
            Message message = batch.messages.remove();
            if (handler instanceof InputHandler input) {
                input.received(message);
            }
            if (message instanceof Message.Propose || message instanceof Message.TransferLeader) {
                beforeProposals();
            }
            if (raw.step(message) instanceof StepOutcome.Dropped(DropReason reason)
                    && message instanceof Message.Propose proposed) {
                handler.dropped(proposed, reason);
            }
        }
        for (; batch.ticks > 0; batch.ticks--) {
            raw.tick();
        }
        while (!batch.requests.isEmpty()) {
            batch.requests.remove().question().accept(raw);
        }
    }

    private void beforeProposals() {
        if (handler instanceof InputHandler input) {
            input.beforeProposals();
        }
    }

    private boolean canHandOut() {
        return !slotTaken && !mailbox.isStopped();
    }

    private void handOut() {
        if (canHandOut() && raw.hasReady()) {
            slotTaken = !async;
            handler.handle(raw.ready());
        }
    }

    private void dropAll() {
        batch.messages.clear();
        batch.ticks = 0;
        while (!batch.requests.isEmpty()) {
            batch.requests.remove().refusal().accept(DropReason.STOPPED);
        }
        proposals.dropAll(dropped(DropReason.STOPPED));
        transfers.stop(status.softState().leader());
    }
}
