// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.checks;

import io.jangada.raft.RawNode;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.AskResult;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.StateComparison;
import io.jangada.raftnode.group.Group;
import io.jangada.raftnode.group.GroupLoop;
import io.jangada.raftnode.group.GroupPart;
import io.jangada.raftnode.group.Observers;
import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.loops.Loggers;
import io.jangada.raftnode.messages.Questions;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.status.internal.StateChecksums;
import io.jangada.raftnode.wire.internal.FieldWriter;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares the states of a group's members (ADR 29). This member names the end of its log, and each member answers with the checksum of
 * its state right after that entry. Belongs to the node loop, unless a method says otherwise.
 */
public final class Comparisons implements GroupPart {
    private static final Logger LOGGER = Loggers.named("RaftNode");
    private static final Duration AUTOMATIC_WITHIN = Duration.ofSeconds(30);
    /** Under load, a member may have applied the next entry before the question reaches it. */
    private static final int ATTEMPTS_MAX = 3;

    private final Group group;
    private final GroupLoop loop;
    private final RawNode core;
    private final Questions questions;
    private final Observers observers;
    private final OwnChecksum own;
    private final int version;
    private final List<CompletableFuture<StateComparison>> open = new ArrayList<>(0);
    /** Written by the node loop, read by any thread. */
    private volatile @Nullable StateComparison difference;

    /** @param version of this member's program; other versions may write the same state in another way */
    public Comparisons(Group group, GroupLoop loop, RawNode core, Questions questions,
            Observers observers, OwnChecksum own, int version) {
        this.group = group;
        this.loop = loop;
        this.core = core;
        this.questions = questions;
        this.observers = observers;
        this.own = own;
        this.version = version;
    }

    /** An observer by which a leader compares after each of its snapshots. So the cost is at most that of the snapshots. */
    public RaftObserver afterSnapshots() {
        return new RaftObserver() {
            @Override
            public void snapshotTaken(AppliedState at) {
                if (group.leads() && group.members().size() > 1 && open.isEmpty()) {
                    begin(new CompletableFuture<>(), AUTOMATIC_WITHIN, 1);
                }
            }
        };
    }

    /** See {@code RaftNode.compareMembers}. Any thread. */
    public CompletableFuture<StateComparison> compare(Duration within) {
        CompletableFuture<StateComparison> result = new GuardedFuture<>();
        loop.executeAlways(() -> begin(result, within, ATTEMPTS_MAX));
        return result;
    }

    private void begin(CompletableFuture<StateComparison> result, Duration within, int attempts) {
        if (loop.isStopped() || !group.status().membership().isKnown()) {
            refuse(result);
        } else {
            open.add(result);
            ask(result, loop.nanos() + within.toNanos(), attempts);
        }
    }

    private void ask(CompletableFuture<StateComparison> result, long deadlineNanos, int attempts) {
        long index = core.basicStatus().last().index();
        Duration left = Duration.ofNanos(Math.max(0, deadlineNanos - loop.nanos()));
        Map<Long, CompletableFuture<AskResult>> answers = new TreeMap<>();
        for (long member : group.members()) {
            answers.put(member, member == group.memberId()
                    ? askSelf(index, left)
                    : questions.ask(member, number -> new PeerMessage.ChecksumWanted(number,
                            group.id(), index, version), left));
        }
        CompletableFuture<?> unusedEnd = CompletableFuture
                .allOf(answers.values().toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> loop.executeAsleep(() -> {
                    boolean isAnyLate = answers.values().stream().anyMatch(
                            answer -> answer.join().equals(new AskResult.Answered(Bytes.EMPTY)));
                    StateComparison found = collect(index, answers);
                    if (isAnyLate && attempts > 1 && found.differing().isEmpty()
                            && deadlineNanos - loop.nanos() > 0) {
                        ask(result, deadlineNanos, attempts - 1);
                    } else {
                        report(found);
                        result.complete(found);
                        open.removeIf(CompletableFuture::isDone);
                    }
                }));
    }

    private CompletableFuture<AskResult> askSelf(long index, Duration left) {
        CompletableFuture<AskResult> answer = answer(index, version)
                .thenApply(AskResult.Answered::new);
        loop.schedule(() -> answer.complete(new AskResult.Unknown()), left.toNanos());
        return answer;
    }

    /** This member's checksum at {@code index}; no bytes if it has none for a program of {@code askersVersion}. Any thread. */
    public CompletableFuture<Bytes> answer(long index, int askersVersion) {
        if (askersVersion != version || loop.isStopped() || index < 1) {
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
        StateComparison before = difference;
        if (found.differing().isEmpty()) {
            difference = found.missing().isEmpty() ? null : before;
            return;
        }
        difference = found;
        if (before == null || !before.differing().equals(found.differing())) {
            LOGGER.log(group.level(Level.ERROR, "members differ in their states"),
                    "members differ in their states: the state machine is not deterministic,"
                            + " or writes equal states in different ways (see StateMachine.isComparable) group="
                            + group.id() + " index=" + found.index() + " members="
                            + hex(found.differing()));
        }
        observers.tell(one -> one.membersDiffer(found));
    }

    /** The last difference, unless all members have agreed since. Any thread. */
    public Optional<StateComparison> difference() {
        return Optional.ofNullable(difference);
    }

    static String hex(Collection<Long> members) {
        return members.stream().map(Long::toHexString).collect(Collectors.joining(","));
    }

    @Override
    public void stop() {
        open.forEach(this::refuse);
        open.clear();
    }

    private void refuse(CompletableFuture<StateComparison> result) {
        result.completeExceptionally(new IllegalStateException("no comparison: "
                + (loop.isStopped() ? "the group has stopped" : "the member has no state yet")));
    }
}
