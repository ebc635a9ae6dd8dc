// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.internal.scheduler.Turn;
import io.jangada.server.internal.turns.ResponseMemory;
import io.jangada.server.internal.turns.ScheduledCall;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes a client's write through the scheduler: first the memory for a large response, then a turn to write. That turn lasts until the
 * proposal has a result, even if the client cancels; {@link ApplyPace} shrinks it before. For one thread at a time;
 * any thread may let it expire.
 *
 * <p>If the member compacts by size, the write also needs space within the quota. It asks for that after the memory, so that a client that
 * does not read keeps no space reserved. And it asks before the turn, so that deletions pass the puts that wait.
 */
public final class WriteCall {
    private final WaitingWrites waiting;
    private final ScheduledCall<?> call;
    private final Proposing proposing;
    private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.NEEDS_MEMORY);
    private @Nullable ResponseMemory memory;
    /** Null unless the write needs space. Written before the write waits for it; read by any thread that ends the write. */
    private volatile SpaceQueue.@Nullable Claim space;
    private boolean hasWaited;

    private enum Stage {
        NEEDS_MEMORY, NEEDS_TURN, PROPOSED, ANSWERED
    }

    /** Takes a request through the log, with one entry or with several. */
    @FunctionalInterface
    public interface Proposing {
        void propose(RequestContext context, InternalRaftRequest request,
                LocalMember.Answer answer);
    }

    public WriteCall(WaitingWrites waiting, ScheduledCall<?> call) {
        this(waiting, call, call.member()::propose);
    }

    public WriteCall(WaitingWrites waiting, ScheduledCall<?> call, Proposing proposing) {
        this.proposing = proposing;
        this.waiting = waiting;
        this.call = call;
    }

    /** Proposes {@code request} in its turn. If the call ends before, {@code answer} gets no result. */
    public void propose(InternalRaftRequest request, WriteCost cost, LocalMember.Answer answer) {
        if (cost.hasLargeResponse()) {
            memory = new ResponseMemory(call);
            if (!memory.maybeCover(cost.responseBytes())) {
                beginWait();
                memory.await(cost.responseBytes(), () -> askSpace(request, cost, answer));
                return;
            }
        }
        askSpace(request, cost, answer);
    }

    private void askSpace(InternalRaftRequest request, WriteCost cost, LocalMember.Answer answer) {
        if (!stage.compareAndSet(Stage.NEEDS_MEMORY, Stage.NEEDS_TURN)) {
            return;
        }
        SpaceQueue.Claim claim = waiting.quota().maybeClaim(request);
        if (claim == null) {
            askTurn(request, cost, answer);
            return;
        }
        space = claim;
        call.context().whenOver(() -> {
            if (stage.get() != Stage.PROPOSED) {
                claim.end();
            }
        });
        if (claim.maybeReserve()) {
            askTurn(request, cost, answer);
            return;
        }
        beginWait();
        claim.await(() -> call.loop().execute(call.guarded(() -> askTurn(request, cost, answer))),
                this::fail);
    }

    private void askTurn(InternalRaftRequest request, WriteCost cost, LocalMember.Answer answer) {
        Ticket ticket = call.ticket();
        long bytes = (long) request.getSerializedSize() + call.caller().user().length();
        Lane lane = cost.lane(bytes);
        long amount = cost.amount(bytes, ticket.capacity(lane));
        long amountInFlight = cost.amountInFlight(bytes, ticket.capacity(lane));
        ApplyPace pace = waiting.pace();
        Consumer<Turn> begin = turn -> {
            new Proposal(lane, turn, answer).begin(request);
            turn.proposed(amountInFlight);
        };
        Turn free = ticket.maybeTake(lane, amount);
        if (free != null) {
            begin.accept(free);
            return;
        }
        beginWait();
        ticket.ask(lane, amount, call.loop(), turn -> {
            call.guarded(() -> begin.accept(turn)).run();
            pace.step(ticket); // For the writes behind this one.
        });
        pace.step(ticket);
    }

    private void beginWait() {
        if (!hasWaited) {
            hasWaited = true;
            waiting.add(this);
            call.context().whenOver(() -> waiting.remove(this));
        }
    }

    /** Hands the turn for a large response to an answer that goes on after its result. */
    public ResponseMemory takeMemory() {
        ResponseMemory taken = Objects.requireNonNull(memory);
        memory = null;
        return taken;
    }

    /** Fails the write, since the member has applied nothing for the request timeout. */
    void maybeExpire() {
        boolean hasLeader = call.member().status().leader() != 0;
        if (hasLeader && stage.get() == Stage.NEEDS_MEMORY) {
            return; // The cluster may only be idle.
        }
        Stage before = stage.getAndSet(Stage.ANSWERED);
        waiting.remove(this);
        endSpace();
        if (before != Stage.ANSWERED) {
            call.fail(hasLeader || before == Stage.PROPOSED
                    ? EtcdError.TIMEOUT
                    : EtcdError.NEVER_PROPOSED);
        }
    }

    private void fail(EtcdError error) {
        waiting.remove(this);
        if (stage.getAndSet(Stage.ANSWERED) != Stage.ANSWERED) {
            call.fail(error);
        }
    }

    private void endSpace() {
        SpaceQueue.Claim claim = space;
        if (claim != null) {
            claim.end();
        }
    }

    /** The write while it has its turn. */
    private final class Proposal implements LocalMember.Answer {
        private final Lane lane;
        private final Turn turn;
        private final LocalMember.Answer answer;

        Proposal(Lane lane, Turn turn, LocalMember.Answer answer) {
            this.lane = lane;
            this.turn = turn;
            this.answer = answer;
        }

        void begin(InternalRaftRequest request) {
            boolean isProposed = false;
            try {
                if (stage.compareAndSet(Stage.NEEDS_TURN, Stage.PROPOSED)) {
                    proposing.propose(call.context(), request, this);
                    isProposed = true;
                }
            } finally {
                if (!isProposed) {
                    turn.end();
                    endSpace();
                }
            }
        }

        @Override
        public void done(MessageLite response, long revision) {
            if (end()) {
                answer.done(response, revision);
            }
            endMemory();
        }

        @Override
        public void failed(EtcdError error) {
            if (error == EtcdError.TOO_MANY_REQUESTS) {
                call.ticket().countRefusal(lane);
            }
            if (end()) {
                answer.failed(error);
            }
            endMemory();
        }

        /** Returns whether the client still needs the result. */
        private boolean end() {
            turn.end();
            endSpace();
            if (hasWaited) {
                waiting.remove(WriteCall.this);
            }
            return stage.compareAndSet(Stage.PROPOSED, Stage.ANSWERED);
        }

        private void endMemory() {
            if (memory != null) {
                memory.end();
            }
        }
    }
}
