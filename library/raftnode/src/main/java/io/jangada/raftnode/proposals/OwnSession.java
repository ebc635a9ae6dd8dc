// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.proposals;

import io.jangada.raft.DropReason;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.Session;
import io.jangada.raftnode.SessionAnswer;
import io.jangada.raftnode.UnknownCause;
import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.sessions.SessionCommand;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.state.Inbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The member's own session, which retries its calls until each has a result (Raft thesis 6.3). It opens when a call needs it, and is never
 * renewed, so that an idle group can sleep. A failed attempt is retried at the next tick. Belongs to the node loop, except {@link #call}.
 */
public final class OwnSession implements GroupPart {
    /** In the place of a call's number, the attempt to open the session. */
    private static final long OPENING = 0;
    private static final long NONE = 0;

    private final Group group;
    private final Inbox inbox;
    private final SessionProposals<?> proposals;
    /** The calls that wait for a session, or for room in it. */
    private final LinkedHashSet<Call> waiting = new LinkedHashSet<>();
    /** The other calls, by number. The numbers rise across sessions. */
    private final TreeMap<Long, Call> numbered = new TreeMap<>();
    private long session = NONE;
    private long nextNumber;
    private Opening opening = Opening.ALLOWED;
    private DropReason openingRefusal = DropReason.NO_ANSWER;

    private enum Opening {
        ALLOWED, PROPOSED, PAUSED
    }

    private static final class Call {
        private final Bytes command;
        private final int version;
        private final long deadlineNanos;
        private final CompletableFuture<ProposalResult<?>> result = new GuardedFuture<>();
        private long session;
        private long number;
        private boolean isProposed;
        /** Whether an attempt has ended as unknown. Only the same session can then tell whether the command was applied. */
        private boolean isInDoubt;
        private @Nullable DropReason refusal;

        Call(Bytes command, int version, long deadlineNanos) {
            this.command = command;
            this.version = version;
            this.deadlineNanos = deadlineNanos;
        }
    }

    public OwnSession(Group group, Inbox inbox, SessionProposals<?> proposals) {
        this.group = group;
        this.inbox = inbox;
        this.proposals = proposals;
    }

    /** See {@code Session.callOnce}. Any thread. */
    public CompletableFuture<ProposalResult<?>> call(Bytes command, int version, Duration within) {
        int needed = proposals.checkCall(command, version);
        // The caller may change the array behind its command.
        Call call = new Call(Bytes.copyOf(command.asByteBuffer()), needed,
                group.nanos() + within.toNanos());
        if (group.isStopped()) {
            call.result.complete(refused(DropReason.STOPPED));
        } else { // If the group stops now, it may have proposed the command just before.
            inbox.post(new GroupEvent.Call(() -> begin(call), () -> call.result
                    .complete(new ProposalResult.Unknown<>(UnknownCause.STOPPED, 0))));
        }
        return call.result;
    }

    private void begin(Call call) {
        if (waiting.size() + numbered.size() >= group.config().limits().pendingProposalsMax()) {
            call.result.complete(refused(DropReason.OVERLOADED));
            return;
        }
        waiting.add(call);
        advance();
    }

    private void advance() {
        // The group keeps every result from the oldest open call on, so the distance to that call has the limit.
        while (session != NONE && !waiting.isEmpty()
                && (numbered.isEmpty() || nextNumber - numbered.firstKey() < Session.OPEN_MAX)) {
            Call call = waiting.removeFirst();
            call.session = session;
            call.number = nextNumber++;
            numbered.put(call.number, call);
            attempt(call);
        }
        if (session == NONE && !waiting.isEmpty() && opening == Opening.ALLOWED) {
            opening = Opening.PROPOSED;
            report(OPENING, proposals.open(proposals.nowMillis()));
        }
    }

    private void attempt(Call call) {
        call.isProposed = true;
        var entry = new SessionCommand.Call(call.session, call.number, numbered.firstKey(),
                proposals.nowMillis(), call.command);
        report(call.number, proposals.propose(entry.encode(), call.version));
    }

    private void report(long number, CompletableFuture<? extends ProposalResult<?>> attempt) {
        var _ = attempt
                .thenAccept(result -> inbox.postQuietly(() -> attemptEnded(number, result)));
    }

    private void attemptEnded(long number, ProposalResult<?> result) {
        Call call = numbered.get(number);
        if (number == OPENING) {
            openingEnded(result);
        } else if (call != null) {
            call.isProposed = false;
            switch (result) {
                case ProposalResult.Applied<?> applied -> answered(call, applied);
                case ProposalResult.Refused<?> refused when refused.retry() ->
                    call.refusal = refused.reason();
                case ProposalResult.Refused<?> refused -> giveUp(call, refused.reason());
                case ProposalResult.Unknown<?> _ -> call.isInDoubt = true;
            }
        }
        advance();
    }

    private void openingEnded(ProposalResult<?> result) {
        opening = Opening.PAUSED;
        switch (result) {
            case ProposalResult.Applied<?> applied -> {
                opening = Opening.ALLOWED;
                openingRefusal = DropReason.NO_ANSWER;
                session = applied.id().index();
                nextNumber = nextNumber == 0 ? proposals.firstCallNumber() : nextNumber;
            }
            case ProposalResult.Refused<?> refused when refused.retry() ->
                openingRefusal = refused.reason();
            case ProposalResult.Refused<?> refused ->
                List.copyOf(waiting).forEach(call -> giveUp(call, refused.reason()));
            case ProposalResult.Unknown<?> _ -> openingRefusal = DropReason.NO_ANSWER;
        }
    }

    private void answered(Call call, ProposalResult.Applied<?> applied) {
        if (applied.result() instanceof SessionAnswer.Answered<?> answer) {
            end(call, new ProposalResult.Applied<>(applied.id(), answer.result()));
        } else if (applied.result() instanceof SessionAnswer.Expired) {
            expired(call);
        } else { // The operator has skipped the command.
            end(call, unknown(UnknownCause.ABANDONED));
        }
    }

    private void expired(Call call) {
        if (call.session == session) {
            session = NONE;
        }
        if (call.isInDoubt) { // A new session would apply the command again.
            end(call, unknown(UnknownCause.TIMED_OUT));
        } else {
            numbered.remove(call.number);
            waiting.add(call);
        }
    }

    @Override
    public void tick(long nowTick) {
        if (opening == Opening.PAUSED) {
            opening = Opening.ALLOWED;
        }
        if (isIdle()) {
            return;
        }
        long nowNanos = group.nanos();
        for (Call call : all()) {
            if (nowNanos - call.deadlineNanos >= 0) {
                giveUp(call, obstacle(call));
            } else if (!call.isProposed && numbered.containsKey(call.number)) {
                attempt(call);
            }
        }
        advance();
    }

    private DropReason obstacle(Call call) {
        if (call.refusal != null) {
            return call.refusal;
        }
        return session == NONE ? openingRefusal : DropReason.OVERLOADED;
    }

    @Override
    public boolean isIdle() {
        return waiting.isEmpty() && numbered.isEmpty();
    }

    @Override
    public void stop() {
        all().forEach(call -> giveUp(call, DropReason.STOPPED));
    }

    private List<Call> all() {
        List<Call> all = new ArrayList<>(numbered.values());
        all.addAll(waiting);
        return all;
    }

    private void giveUp(Call call, DropReason reason) {
        UnknownCause cause = reason == DropReason.STOPPED
                ? UnknownCause.STOPPED
                : UnknownCause.TIMED_OUT;
        end(call, call.isProposed || call.isInDoubt ? unknown(cause) : refused(reason));
    }

    private void end(Call call, ProposalResult<?> result) {
        waiting.remove(call);
        numbered.remove(call.number);
        call.result.complete(result);
    }

    private ProposalResult<?> refused(DropReason reason) {
        return new ProposalResult.Refused<>(reason, reason.mayRetry(), group.status().leader());
    }

    private ProposalResult<?> unknown(UnknownCause cause) {
        return new ProposalResult.Unknown<>(cause, group.status().leader());
    }
}
