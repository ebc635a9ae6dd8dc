// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.disaster;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.storage.CompactedException;
import io.jangada.raft.storage.UnavailableException;
import io.jangada.raftnode.AskResult;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.ReadResult;
import io.jangada.raftnode.creation.GroupData;
import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.peers.Questions;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.HistoryId;
import io.jangada.raftnode.protocol.internal.Lineage;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.wal.StoredGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Finds out whether a group has lost its majority, and whether this member is the best survivor (ADR 30). A fenced member gets a plan too,
 * unless it reaches a member of a valid generation. So the operator can choose among rivals, or replace a recovery whose members are lost.
 * The planner changes nothing. Thread-safe.
 */
public final class RecoveryPlanner {
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(3);
    /** A member that has just started needs some time to find its peers, and to elect a leader with them. */
    private static final int WAIT_ELECTION_TIMEOUTS = 3;
    private static final long PAGE_BYTES = 1 << 20;
    private static final String MISSING_FILES = "A volume or the state machine's files are missing; the host's log says"
            + " which, and what to do. If you can put them back, the group may need no recovery";

    /**
     * See {@code RecoveryPlan}.
     *
     * @param terms by index, where each term begins after {@code commit}
     * @param first the entry after which the new log begins
     * @param known the recoveries that this one replaces
     */
    public record Plan(OwnSurvivor survivor, EntryId last, long commit,
            NavigableMap<Long, Long> terms, Set<Long> missing, EntryId first, Lineage known) {
        /** The generations of the other recoveries, whose writes the group loses. A rival may have this member's own generation. */
        public List<Integer> abandoned() {
            if (known.admits(last.term())) {
                return List.of();
            }
            List<Integer> others = new ArrayList<>(
                    known.standing().stream().map(Lineage.Recovery::generation).toList());
            if (Generations.isRecovered(last.term())) {
                others.remove(Integer.valueOf(Generations.of(last.term())));
            }
            return List.copyOf(others);
        }

        public boolean keeps(EntryId applied) {
            Map.Entry<Long, Long> term = terms.floorEntry(applied.index());
            return term == null
                    ? applied.index() <= commit
                    : applied.index() <= last.index() && term.getValue() == applied.term();
        }

        @Override
        public String toString() {
            return "group " + survivor.group().id() + " keeps all writes up to index "
                    + commit
                    + ", and " + (last.index() - commit) + " more entries up to " + last
                    + "; it loses all other writes that the members "
                    + missing.stream().map(Long::toHexString).toList() + " may have acknowledged"
                    + (abandoned().isEmpty()
                            ? ""
                            : ", and all writes of the other recoveries, with the generations "
                                    + abandoned());
        }
    }

    /** The logs of the peers that have answered, and the recoveries that this host knew when it asked. */
    private record Survey(Map<Long, Survivors.Log> logs, Lineage known) {}

    private final OwnSurvivor survivor;
    private final Group group;
    private final GroupData data;
    private final Peers peers;
    private final Questions questions;
    private final EventLoop nodeLoop;
    private final Function<GroupData.Change<Boolean>, CompletableFuture<Boolean>> atRest;
    private final CompletableFuture<Plan> result = new GuardedFuture<>();

    /** A planner for one plan. {@code atRest} reads the data of a stopped group in the background, under its lock. */
    public RecoveryPlanner(OwnSurvivor survivor, GroupData data, Peers peers, Questions questions,
            EventLoop nodeLoop,
            Function<GroupData.Change<Boolean>, CompletableFuture<Boolean>> atRest) {
        this.survivor = survivor;
        this.group = survivor.group();
        this.data = data;
        this.peers = peers;
        this.questions = questions;
        this.nodeLoop = nodeLoop;
        this.atRest = atRest;
    }

    /** Plans the recovery. {@code ended} completes when the group has stopped, and its loops drop all tasks. */
    public CompletableFuture<Plan> plan(CompletableFuture<Void> ended,
            CompletableFuture<Void> hostClosed) {
        CompletableFuture<?> _ = ended.thenRun(() -> {
            if (survivor.isFenced()) {
                CompletableFuture<?> _ = hostClosed
                        .thenRun(() -> refuse("the host is closed"));
            } else {
                refuseAsStopped();
            }
        });
        nodeLoop.schedule(this::tryToRead, WAIT_ELECTION_TIMEOUTS
                * group.config().tick().toNanos() * group.config().electionTimeoutTicks());
        return result;
    }

    private void tryToRead() {
        CompletableFuture<?> _ = survivor.reads().readIndex().thenAccept(read -> {
            if (read instanceof ReadResult.Ready) {
                refuse("the group has a leader with a majority: remove or replace its lost members instead");
            } else if (!result.isDone()) {
                nodeLoop.execute(this::askPeers);
            }
        });
    }

    private void askPeers() {
        Lineage known = data.generations().of(group.id());
        Set<Long> asked = group.members();
        asked.addAll(peers.all()); // The group may have moved to any host, or been recovered there.
        asked.remove(group.memberId());
        Map<Long, CompletableFuture<AskResult>> answers = new TreeMap<>();
        asked.forEach(peer -> answers.put(peer, questions.ask(peer,
                number -> new PeerMessage.LogEndWanted(number, group.id()), ANSWER_WITHIN)));
        failWith(CompletableFuture.allOf(answers.values().toArray(CompletableFuture<?>[]::new))
                .thenRunAsync(() -> decide(survey(answers, known)), nodeLoop));
    }

    private Survey survey(Map<Long, CompletableFuture<AskResult>> answers, Lineage known) {
        Map<Long, Survivors.Log> logs = new TreeMap<>();
        answers.forEach((peer, answer) -> {
            if (answer.join() instanceof AskResult.Answered(Bytes body) && !body.isEmpty()) {
                FieldReader in = new FieldReader(body);
                EntryId end = in.entryId();
                // If both know that the peer has left, it cannot recover the group, and must not keep this member from that.
                boolean hasLeft = in.flag() && !group.members().contains(peer);
                if (counts(end, hasLeft, known)) {
                    logs.put(peer,
                            new Survivors.Log(end, Math.min(end.index(), in.int64()), in.flag(),
                                    in.hasMore()
                                            ? Optional.of(HistoryId.read(in))
                                            : Optional.empty(),
                                    in.hasMore() ? in.entryId() : EntryId.ZERO));
                }
            }
        });
        return new Survey(logs, known);
    }

    /* A member of another generation is no survivor if it is fenced, or waits there without entries while this one is valid. */
    private boolean counts(EntryId end, boolean hasLeft, Lineage known) {
        long ownTerm = survivor.status().get().last().term();
        if (end.index() == 0 || Generations.range(end.term()) == Generations.range(ownTerm)) {
            return !hasLeft;
        }
        return known.admits(end.term())
                && !(Generations.isEmptyStart(end) && known.admits(ownTerm));
    }

    private void decide(Survey survey) {
        List<Long> older = peers.runningOlder();
        if (!older.isEmpty()) {
            refuse("members " + older.stream().map(Long::toHexString).toList()
                    + " may have the group's data, but run a release older than 0.7.0: "
                    + Peers.UPGRADE_ADVICE);
            return;
        }
        if (group.isStopped()) {
            failWith(atRest.apply(() -> {
                decideAtRest(survey);
                return true;
            }));
            return;
        }
        RaftStatus own = survivor.status().get();
        boolean hasMajority = group.status().isMajority(voter -> voter == own.memberId()
                ? own.votes()
                : survey.logs().containsKey(voter) && group.health().counts(voter));
        if (maybeRefuseOwn(own)) {
            return;
        }
        if (hasMajority) {
            refuse("a majority of the voters is running and can elect a leader, so no recovery is needed");
        } else if (!maybeNameBetter(own, survey) && !maybeRefuseState()) {
            try {
                accept(own, survey, group.members(), uncommittedTerms(own));
            } catch (CompactedException | UnavailableException _) {
                refuse("this member's latest log entries are not on disk yet: check the disk, and plan again");
            }
        }
    }

    /* A member that was fenced at its start has applied none of its log, so the disk may know newer members. */
    private void decideAtRest(Survey survey) throws IOException {
        RaftStatus own = survivor.status().get();
        StoredGroup stored = data.stored(group.id());
        List<String> valid = survey.logs().entrySet().stream()
                .filter(log -> survey.known().admits(log.getValue().end().term()))
                .map(log -> Long.toHexString(log.getKey())).toList();
        Set<Long> members = data.members().read(group.id(), own.confState());
        if (survey.known().isAmbiguous(own.last().term())) { // The log of a stranger may belong to the rival.
            survey.logs().keySet().retainAll(members);
        }
        if (!survivor.isFenced()) {
            refuseAsStopped();
        } else if (!survey.known().equals(data.generations().of(group.id()))) {
            refuse("this member has just learned of another recovery of the group: check the member's problems in"
                    + " RaftNode.details or jangada groups show before you plan again");
        } else if (!valid.isEmpty()) {
            refuse("the group was already recovered without this member, and members " + valid
                    + " are running the recovered group, so this member cannot start another recovery");
        } else if (stored.lastIndex() != own.last().index()) {
            refuse("this member stopped before its last log entries were on disk: start the group, and then create"
                    + " a new recovery plan");
        } else if (!maybeRefuseOwn(own) && !maybeNameBetter(own, survey)) {
            accept(own, survey, members, uncommittedTerms(own, stored));
        }
    }

    private boolean maybeRefuseState() {
        survivor.snapshots().obstacleToRecovery().ifPresent(this::refuse);
        return result.isDone();
    }

    private boolean maybeRefuseOwn(RaftStatus own) {
        if (group.status().isRemoved()) {
            refuse("the group has removed this member: plan the recovery on a current member");
        } else if (own.applied() == 0 && survivor.unusedEnd().index() > 0) {
            refuse("this member has a log that ends at " + survivor.unusedEnd()
                    + ", but has no state that belongs to it. " + MISSING_FILES
                    + ". Otherwise plan the recovery on a member that has the group's data");
        } else if (own.applied() == 0 || Generations.isEmptyStart(own.last())) {
            refuse("this member has no state: plan the recovery on a member that has the group's data");
        }
        return result.isDone();
    }

    private Survivors survivors(RaftStatus own, Survey survey) {
        return new Survivors(survey.logs(), own.memberId(),
                new Survivors.Log(own.last(), own.commit(), survivor.hasLoss(),
                        Optional.of(group.history().id()), survivor.unusedEnd()));
    }

    private boolean maybeNameBetter(RaftStatus own, Survey survey) {
        Survivors survivors = survivors(own, survey);
        long best = survivors.best().getKey();
        boolean isDisputed = survey.logs().entrySet().stream()
                .anyMatch(log -> data.ledger().isRefused(log.getKey())
                        && Generations.isPastStart(log.getValue().end()));
        List<String> ahead = survey.logs().entrySet().stream()
                .filter(log -> log.getValue().unusedEnd().compareTo(own.last()) > 0)
                .map(log -> Long.toHexString(log.getKey())).toList();
        if (isDisputed || survivors.mayHaveTwoHistories()) {
            refuse("the surviving members may have two diverged histories, and either may be the correct one: "
                    + survivors
                    + ". Even a member that reports lost-data may have the most data. (1) Check whether a"
                    + " host was started without its data volume. If so, restart that host on its volume, but only"
                    + " if no leader has since begun to repair it, and none of its groups was declared new"
                    + " (declare-new). Keep both the volume and the directory that"
                    + " the host used instead. (2) In all other cases, check which members have your data. Then stop"
                    + " the group or the host on the other members, and plan again");
        } else if (best == own.memberId() && !ahead.isEmpty()) {
            refuse("this member's log ends at " + own.last() + ", but members " + ahead
                    + " have later entries, which they cannot use without their states. "
                    + MISSING_FILES + ". To give those entries up, stop the group on those members,"
                    + " and plan again");
        } else if (best != own.memberId()) {
            String better = "member " + Long.toHexString(best) + ", whose log ends at "
                    + survivors.best().getValue().end() + "; this member's log ends at "
                    + own.last();
            refuse(group.members().contains(best)
                    ? "a different surviving member takes precedence: recover the group on "
                            + better
                    : "the group may have moved to other hosts, and may still have a majority there. Plan the recovery on "
                            + better
                            + ". Exception: if that member was removed from the group and the members that"
                            + " replaced it are lost, stop the group on that member instead");
        }
        return result.isDone();
    }

    /* The generation rises by the survivor's position among the members, so that two survivors do not begin the same one. */
    private void accept(RaftStatus own, Survey survey, Set<Long> members,
            NavigableMap<Long, Long> terms) {
        NavigableSet<Long> missing = new TreeSet<>(members);
        int rank = missing.headSet(own.memberId()).size();
        missing.removeAll(survivors(own, survey).intact().keySet());
        int before = Math.max(Generations.reachedBy(own.last()), survey.known().newest());
        try {
            result.complete(new Plan(survivor, own.last(), own.commit(),
                    Collections.unmodifiableNavigableMap(terms),
                    Collections.unmodifiableSet(missing),
                    Generations.recoveredStart(before + 1 + rank), survey.known()));
        } catch (IllegalArgumentException noGenerationLeft) {
            refuse("the group has been recovered or re-created too many times. Each time increases its generation"
                    + " number, and the next "
                    + noGenerationLeft.getMessage());
        }
    }

    private NavigableMap<Long, Long> uncommittedTerms(RaftStatus own)
            throws CompactedException, UnavailableException {
        NavigableMap<Long, Long> terms = new TreeMap<>();
        for (long index = own.commit() + 1; index <= own.last().index(); index++) {
            addTerm(terms, new EntryId(survivor.storage().term(index), index));
        }
        return terms;
    }

    private static NavigableMap<Long, Long> uncommittedTerms(RaftStatus own, StoredGroup stored)
            throws IOException {
        NavigableMap<Long, Long> terms = new TreeMap<>();
        long index = own.commit() + 1;
        while (index <= own.last().index()) {
            List<Entry> page = stored.read(index, PAGE_BYTES);
            page.forEach(entry -> addTerm(terms, entry.id()));
            index = page.getLast().index() + 1;
        }
        return terms;
    }

    private static void addTerm(NavigableMap<Long, Long> terms, EntryId next) {
        if (terms.isEmpty() || terms.lastEntry().getValue() != next.term()) {
            terms.put(next.index(), next.term());
        }
    }

    private void failWith(CompletableFuture<?> step) {
        CompletableFuture<?> _ = step.whenComplete((_, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            }
        });
    }

    private void refuseAsStopped() {
        refuse("the group has stopped on this host"
                + group.status().failure().map(cause -> ": " + cause).orElse(""));
    }

    private void refuse(String why) {
        result.completeExceptionally(
                new IllegalStateException("member " + Long.toHexString(group.memberId())
                        + " cannot recover group " + group.id() + ": " + why));
    }
}
