// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.checks;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.AskResult;
import io.jangada.raftnode.StateComparison;
import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.peers.Questions;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.state.Inbox;
import io.jangada.raftnode.status.internal.StateChecksums;
import io.jangada.raftnode.wire.internal.FieldWriter;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Compares the states of a group's members (ADR 29). This member names the end of its log, and each member answers with the checksum of
 * its state right after that entry. Belongs to the node loop, unless a method says otherwise.
 */
public final class Comparisons implements GroupPart {
    private static final Logger LOGGER = System.getLogger(Comparisons.class.getName());
    private static final Duration AUTOMATIC_WITHIN = Duration.ofSeconds(30);
    /** Under load, a member may have applied the next entry before the question reaches it. */
    private static final int ATTEMPTS_MAX = 3;

    private record Call(Duration within, CompletableFuture<StateComparison> result) {
        void refuse() {
            result.completeExceptionally(new IllegalStateException(
                    "cannot compare the members' states: the group has stopped"));
        }
    }

    private final Group group;
    private final Inbox inbox;
    private final Questions questions;
    private final OwnChecksum own;
    private final int version;
    private final boolean isComparable;
    private final List<Call> open = new ArrayList<>(0);

    /** @param version of this member's program; other versions may write the same state in another way */
    public Comparisons(Group group, Inbox inbox, Questions questions, OwnChecksum own, int version,
            boolean isComparable) {
        this.group = group;
        this.inbox = inbox;
        this.questions = questions;
        this.own = own;
        this.version = version;
        this.isComparable = isComparable;
    }

    /** A leader compares after each of its snapshots. So the cost is at most that of the snapshots. */
    public void snapshotTaken() {
        if (isComparable && group.leads() && group.members().size() > 1 && open.isEmpty()) {
            begin(new Call(AUTOMATIC_WITHIN, new CompletableFuture<>()), 1);
        }
    }

    /** See {@code RaftNode.compareMembers}. Any thread. */
    public CompletableFuture<StateComparison> request(Duration within) {
        var call = new Call(within, new GuardedFuture<>());
        inbox.post(new GroupEvent.Call(() -> begin(call, ATTEMPTS_MAX), call::refuse));
        return call.result();
    }

    private void begin(Call call, int attempts) {
        if (group.status().membership().isKnown()) {
            open.add(call);
            ask(call, group.nanos() + call.within().toNanos(), attempts);
        } else {
            call.result().completeExceptionally(
                    new IllegalStateException("cannot compare the members of group " + group.id()
                            + ": this member has no state yet; retry once it has joined the group"));
        }
    }

    private void ask(Call call, long deadlineNanos, int attempts) {
        long index = group.core().basicStatus().last().index();
        Duration left = Duration.ofNanos(Math.max(0, deadlineNanos - group.nanos()));
        Map<Long, CompletableFuture<AskResult>> answers = new TreeMap<>();
        for (long member : group.members()) {
            answers.put(member, member == group.memberId()
                    ? askSelf(index, left)
                    : questions.ask(member, number -> new PeerMessage.ChecksumWanted(number,
                            group.id(), index, version), left));
        }
        CompletableFuture<?> _ = CompletableFuture
                .allOf(answers.values().toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> inbox.postQuietly(
                        () -> answered(call, index, answers, deadlineNanos, attempts - 1)));
    }

    /** Ends an attempt: all members have answered, or their time is up. */
    private void answered(Call call, long index, Map<Long, CompletableFuture<AskResult>> answers,
            long deadlineNanos, int attemptsLeft) {
        boolean isAnyLate = answers.values().stream()
                .anyMatch(answer -> answer.join().equals(new AskResult.Answered(Bytes.EMPTY)));
        StateComparison found = collect(index, answers);
        if (isAnyLate && attemptsLeft > 0 && found.differing().isEmpty()
                && deadlineNanos - group.nanos() > 0) {
            ask(call, deadlineNanos, attemptsLeft);
        } else {
            report(found);
            call.result().complete(found);
            open.removeIf(one -> one.result().isDone());
        }
    }

    private CompletableFuture<AskResult> askSelf(long index, Duration left) {
        CompletableFuture<AskResult> answer = answer(index, version)
                .thenApply(AskResult.Answered::new);
        inbox.schedule(() -> answer.complete(new AskResult.Unknown()), left.toNanos());
        return answer;
    }

    /** This member's checksum at {@code index}; no bytes if it has none for a program of {@code askersVersion}. Any thread. */
    public CompletableFuture<Bytes> answer(long index, int askersVersion) {
        if (askersVersion != version || group.isStopped() || index < 1) {
            return CompletableFuture.completedFuture(Bytes.EMPTY);
        }
        return own.at(index)
                .thenApply(checksum -> checksum.isPresent()
                        ? new FieldWriter().int64(checksum.getAsLong()).toBytes()
                        : Bytes.EMPTY);
    }

    private static StateComparison collect(long index,
            Map<Long, CompletableFuture<AskResult>> answers) {
        Map<Long, Long> checksums = new TreeMap<>();
        Set<Long> missing = new TreeSet<>();
        answers.forEach((member, answer) -> {
            if (answer.join() instanceof AskResult.Answered(Bytes checksum)
                    && checksum.size() >= Long.BYTES) {
                checksums.put(member, checksum.longAt(0));
            } else {
                missing.add(member);
            }
        });
        return new StateChecksums(index, checksums, missing);
    }

    private void report(StateComparison found) {
        StateComparison before = group.status().difference().orElse(null);
        if (found.differing().isEmpty()) {
            group.membersDiffer(found.missing().isEmpty() ? null : before);
            return;
        }
        group.membersDiffer(found);
        if (before == null || !before.differing().equals(found.differing())) {
            LOGGER.log(group.level(Level.ERROR, "members differ in their states"),
                    "members differ in their states: the state machine is not deterministic,"
                            + " or writes equal states in different ways (see StateMachine.isComparable) group="
                            + group.id() + " index=" + found.index() + " members="
                            + hex(found.differing()));
        }
        group.observers().tell(one -> one.membersDiffer(found));
    }

    static String hex(Collection<Long> members) {
        return members.stream().map(Long::toHexString).collect(Collectors.joining(","));
    }

    @Override
    public void stop() {
        open.forEach(Call::refuse);
        open.clear();
    }
}
