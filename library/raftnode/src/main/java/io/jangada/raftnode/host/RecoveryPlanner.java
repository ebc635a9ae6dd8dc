// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.storage.CompactedException;
import io.jangada.raft.storage.UnavailableException;
import io.jangada.raftnode.AskResult;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.ReadResult;
import io.jangada.raftnode.group.Group;
import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.peers.PeerHealth;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Finds out whether a group has lost its majority, and whether this member is the best survivor (ADR 30). It changes nothing. Thread-safe. */
public final class RecoveryPlanner {
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(3);
    /** A member that has just started needs some time to find its peers, and to elect a leader with them. */
    private static final int WAIT_ELECTION_TIMEOUTS = 3;

    /**
     * See {@code RecoveryPlan}.
     *
     * @param terms by index, where each term begins after {@code commit}
     * @param first the entry after which the new log begins
     */
    public record Plan(RunningNode<?> node, EntryId last, long commit,
            NavigableMap<Long, Long> terms, Set<Long> missing, EntryId first) {
        public boolean keeps(EntryId applied) {
            Map.Entry<Long, Long> term = terms.floorEntry(applied.index());
            return term == null
                    ? applied.index() <= commit
                    : applied.index() <= last.index() && term.getValue() == applied.term();
        }

        @Override
        public String toString() {
            return "group " + node.group().id() + " keeps all writes up to index " + commit
                    + ", and " + (last.index() - commit) + " more entries up to " + last
                    + "; it loses all other writes that the members "
                    + missing.stream().map(Long::toHexString).toList() + " may have acknowledged";
        }
    }

    private final RunningNode<?> node;
    private final Group group;
    private final PeerHealth health;
    private final CompletableFuture<Plan> result = new GuardedFuture<>();

    RecoveryPlanner(RunningNode<?> node, PeerHealth health) {
        this.node = node;
        this.health = health;
        group = node.group();
    }

    /** The answer of a peer's {@code node} to {@link PeerMessage.LogEndWanted}. */
    static Bytes logEnd(RunningNode<?> node) {
        return node.loop().isStopped()
                ? Bytes.EMPTY
                : new FieldWriter().entryId(node.status().last()).toBytes();
    }

    /** @param ended completes when the group has stopped, and its loops drop all tasks */
    CompletableFuture<Plan> plan(CompletableFuture<Void> ended) {
        CompletableFuture<?> unusedStop = ended.thenRun(() -> refuse("the group has stopped here"
                + group.status().failure().map(cause -> ": " + cause).orElse("")));
        node.loop().schedule(this::tryToRead, WAIT_ELECTION_TIMEOUTS
                * group.config().tick().toNanos() * group.config().electionTimeoutTicks());
        return result;
    }

    private void tryToRead() {
        CompletableFuture<?> unusedEnd = node.reads().readIndex().thenAccept(read -> {
            if (read instanceof ReadResult.Ready) {
                refuse("the group has a leader with a majority: remove or replace its lost members instead");
            } else {
                askPeers();
            }
        });
    }

    private void askPeers() {
        Map<Long, CompletableFuture<AskResult>> answers = new TreeMap<>();
        group.members().stream().filter(member -> member != group.memberId())
                .forEach(peer -> answers.put(peer,
                        node.host().questions.ask(peer,
                                number -> new PeerMessage.LogEndWanted(number, group.id()),
                                ANSWER_WITHIN)));
        CompletableFuture<?> unusedEnd = CompletableFuture
                .allOf(answers.values().toArray(CompletableFuture<?>[]::new)).thenRun(() -> {
                    Map<Long, EntryId> ends = new TreeMap<>();
                    answers.forEach((peer, answer) -> {
                        if (answer.join() instanceof AskResult.Answered(Bytes end)
                                && end.size() >= 2 * Long.BYTES) {
                            ends.put(peer, new FieldReader(end).entryId());
                        }
                    });
                    node.loop().executeAsleep(() -> decide(ends));
                });
    }

    /* Among equal logs the lowest ID wins. So survivors that reach each other get one plan, even if the operator asks them all. */
    private void decide(Map<Long, EntryId> ends) {
        RaftStatus own = node.status();
        ends.put(own.memberId(), own.last());
        long best = Collections
                .max(ends.entrySet(),
                        Map.Entry.<Long, EntryId>comparingByValue()
                                .thenComparing(Map.Entry.comparingByKey(Comparator.reverseOrder())))
                .getKey();
        if (group.status().isRemoved()) {
            refuse("the group has removed this member");
        } else if (own.applied() == 0 || Generations.isEmptyStart(own.last())) {
            refuse("this member has no state");
        } else if (group.status()
                .isMajority(voter -> voter == own.memberId()
                        ? own.votes()
                        : ends.containsKey(voter) && health.counts(voter))) {
            refuse("a majority of the voters runs the group, and can elect a leader");
        } else if (best != own.memberId()) {
            refuse("recover it on member " + Long.toHexString(best) + ", whose log ends at "
                    + ends.get(best) + "; this one ends at " + own.last());
        } else {
            accept(own, ends.keySet());
        }
    }

    private void accept(RaftStatus own, Set<Long> survivors) {
        Set<Long> missing = group.members();
        int rank = List.copyOf(missing).indexOf(own.memberId());
        missing.removeAll(survivors);
        try {
            result.complete(new Plan(node, own.last(), own.commit(), uncommittedTerms(own),
                    Collections.unmodifiableSet(missing),
                    Generations.recoveredStart(own.last(), rank)));
        } catch (IllegalArgumentException noGenerationLeft) {
            refuse("the next " + noGenerationLeft.getMessage());
        } catch (CompactedException | UnavailableException unstable) {
            refuse("its log still waits for the disk");
        }
    }

    private NavigableMap<Long, Long> uncommittedTerms(RaftStatus own)
            throws CompactedException, UnavailableException {
        NavigableMap<Long, Long> terms = new TreeMap<>();
        for (long index = own.commit() + 1; index <= own.last().index(); index++) {
            long term = node.voting().storage().term(index);
            if (terms.isEmpty() || terms.lastEntry().getValue() != term) {
                terms.put(index, term);
            }
        }
        return Collections.unmodifiableNavigableMap(terms);
    }

    private void refuse(String why) {
        result.completeExceptionally(
                new IllegalStateException("member " + Long.toHexString(group.memberId())
                        + " cannot recover group " + group.id() + ": " + why));
    }
}
