// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import com.google.protobuf.MessageLite;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Command;
import io.jangada.raftnode.RaftStatus;
import io.jangada.server.internal.apply.ApplyResult;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.DurableLog;
import io.jangada.simulation.internal.kit.Trace;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks the safety properties with each message that leaves and each entry that is applied: at
 * most one leader in a term, one vote of each member in a term, terms that never decrease, and the
 * same entries with the same results on all members (Raft thesis 3.2: election safety, log
 * matching, state machine safety).
 */
public final class Invariants implements WatchedMachine.Listener {

    private record Ballot(long member, long term) {}

    /** An applied entry and its result, as hashes. */
    private record Effect(long term, int data, int result) {}

    private final Trace trace;
    private final Map<Long, Long> leaders = new HashMap<>();
    private final Map<Ballot, Long> votes = new HashMap<>();
    /** For each member, the highest term in its requests as a leader or candidate. */
    private final Map<Long, Long> terms = new HashMap<>();
    /**
     * For each member, the highest term in its votes and other answers. It is separate, because
     * answers may overtake requests that a leader sends with a delay.
     */
    private final Map<Long, Long> promisedTerms = new HashMap<>();
    private final Map<Long, Effect> effects = new HashMap<>();
    private final Map<Long, Long> applied = new HashMap<>();
    private final Map<Long, EntryId> acknowledged = new HashMap<>();
    private final Map<Long, Ballot> ballots = new HashMap<>();
    /** For each member whose disk lost data, the highest entry that it had acknowledged. */
    private final Map<Long, EntryId> lost = new HashMap<>();
    private final Set<Long> relapsed = new HashSet<>();
    /** For each member that is starting, the log that it has found. */
    private final Map<Long, DurableLog> starting = new HashMap<>();
    private final Commits commits = new Commits();
    private final Repeats repeats = new Repeats();
    private final MessageChecks messageChecks;
    private final List<FurtherCheck> further;
    private long appliedMax;
    private @Nullable BrokenPromise broken;
    private Consumer<BrokenPromise> reports = _ -> {};
    private String tracePrefix = "";
    private BiConsumer<Command, ApplyResult> firsts = (_, _) -> {};

    public Invariants(Trace trace, MessageChecks messageChecks, List<FurtherCheck> further) {
        this.further = List.copyOf(further);
        this.trace = trace;
        this.messageChecks = messageChecks;
    }

    public interface Look {
        void look();
    }

    /**
     * Runs a check and remembers the first violation. A member may catch the exception and treat it
     * as its own failure.
     */
    public void keep(Look look) {
        try {
            look.look();
        } catch (BrokenPromise seen) {
            remember(seen);
            throw seen;
        }
    }

    /** The first violation. A member may have treated it as its own failure. */
    public Optional<BrokenPromise> broken() {
        return Optional.ofNullable(broken);
    }

    /**
     * Records and returns the violation for a failure of {@code member} that its disk did not
     * cause.
     */
    public BrokenPromise unexpected(long member, Throwable failure) {
        if (failure instanceof BrokenPromise seen) {
            remember(seen);
            return seen;
        }
        BrokenPromise seen = broken("nothing unexpected",
                "member " + member + " failed: " + failure);
        seen.initCause(failure);
        return seen;
    }

    /** Returns a violation for the caller to throw, and remembers it. */
    public BrokenPromise broken(String promise, String how) {
        BrokenPromise seen = new BrokenPromise(promise, how);
        remember(seen);
        return seen;
    }

    private void remember(BrokenPromise seen) {
        if (broken == null) {
            broken = seen;
            reports.accept(seen);
        }
    }

    /** Makes these the checks of a further group. They pass their first violation on to {@code main}, which ends the run. */
    public void reportTo(Invariants main, String group) {
        tracePrefix = group + ": ";
        reports = seen -> {
            trace.tell(tracePrefix + seen.getMessage());
            main.remember(seen);
        };
    }

    /** Calls {@code of} for each command when the first member applies it. */
    public void tellFirsts(BiConsumer<Command, ApplyResult> of) {
        firsts = of;
    }

    /** The highest index that any member has applied. */
    public long appliedMax() {
        return appliedMax;
    }

    /** The number of entries that the cluster has applied. */
    public long appliedCount() {
        return effects.size();
    }

    /** Called when a process of {@code member} starts. Its clock runs at {@code rate}. */
    public void began(long member, double rate) {
        messageChecks.began(member, rate);
    }

    /** Called when an earlier process of {@code member} gets its address back. It knows nothing of its successor's promises. */
    public void returned(long member) {
        forgot(member, false);
        messageChecks.returned(member);
    }

    /** Called when {@code message} arrives. Its recipient has not processed it yet. */
    public void arrived(Message message) {
        keep(() -> messageChecks.arrived(message));
        keep(() -> further.forEach(check -> check.arrived(message)));
    }

    /** Called when {@code member} becomes leader. No message tells that of an only voter. */
    public void elected(long member, long term) {
        messageChecks.elected(member, term);
    }

    /** Checks the status of {@code member}. */
    public void look(long member) {
        keep(() -> messageChecks.look(member));
    }

    /** Learns from {@code status} what is committed and applied. This is for a group without a {@link WatchedMachine}. */
    public void progressed(RaftStatus status) {
        appliedMax = Math.max(appliedMax, status.applied());
        keep(() -> messageChecks.progressed(status));
    }

    /** Called when a member answers the client's write {@code number} with {@code error}. */
    public void failed(long number, EtcdError error) {
        keep(() -> repeats.failed(number, error));
    }

    /**
     * Called when the client's write {@code number} is applied for the first time on any member.
     */
    public void written(long number, ApplyResult result) {
        keep(() -> repeats.applied(number, result));
    }

    /**
     * Checks a linearizable read that {@code member} received at {@code cameNanos} and answers now.
     */
    public void served(long member, long cameNanos) {
        keep(() -> {
            messageChecks.served(member, cameNanos);
        });
    }

    /**
     * Checks a read that {@code member} answers from its state at {@code index}. That state must
     * include every entry that any member applied before {@code sinceNanos}.
     */
    public void servedRecent(long member, long index, long sinceNanos) {
        keep(() -> messageChecks.servedRecent(member, index, sinceNanos));
    }

    /**
     * Checks {@code message} as member {@code by} sends it. Its promises bind the member in its
     * {@code from} field, which may differ from {@code by}.
     */
    public void sent(long by, Message message) {
        sent(message);
        keep(() -> messageChecks.sent(by, message));
        keep(() -> further.forEach(check -> check.sent(message)));
    }

    private void sent(Message message) {
        long from = message.from();
        switch (message) {
            case Message.AppendRequest one -> {
                leads(from, one.term());
                own(one);
                committed(from, one.term(), one.commit());
            }
            case Message.Heartbeat one -> {
                leads(from, one.term());
                committed(from, one.term(), one.commit());
            }
            // A snapshot may have waited so long that the term has changed.
            case Message.InstallSnapshot one -> wins(from, one.term());
            case Message.VoteResponse one when one.granted() -> {
                votes(from, one.term(), one.to());
                term(promisedTerms, from, one.term());
            }
            case Message.VoteRequest one -> {
                votes(from, one.term(), from);
                term(terms, from, one.term());
            }
            case Message.AppendResponse one -> {
                term(promisedTerms, from, one.term());
                commits.acknowledged(from, one.term(), one.index());
                promised(from, new EntryId(one.term(), one.index()));
            }
            default -> {
            }
        }
    }

    private void votes(long member, long term, long candidate) {
        Long before = votes.putIfAbsent(new Ballot(member, term), candidate);
        if (before != null && before != candidate) {
            throw broken("one vote in a term", "member " + member + " voted in term " + term
                    + " for " + before + " and for " + candidate);
        }
        ballots.put(member, new Ballot(candidate, term));
    }

    private void promised(long member, EntryId id) {
        acknowledged.merge(member, id, Invariants::later);
    }

    private static EntryId later(EntryId one, EntryId other) {
        return one.compareTo(other) >= 0 ? one : other;
    }

    private void committed(long leader, long term, long index) {
        long counted = commits.committed(leader, term, index);
        if (counted != 0) {
            promised(leader, new EntryId(counted, index));
        }
    }

    /** Called when all members have applied everything. */
    public void settle() {
        commits.settle();
    }

    private void own(Message.AppendRequest append) {
        if (append.previous().term() == append.term()) {
            commits.own(append.term(), append.previous().index());
        }
        for (Entry entry : append.entries()) {
            if (entry.term() == append.term()) {
                commits.own(append.term(), entry.index());
                break;
            }
        }
    }

    private void leads(long member, long term) {
        wins(member, term);
        further.forEach(check -> check.leads(term));
        term(terms, member, term);
    }

    private void wins(long member, long term) {
        Long before = leaders.putIfAbsent(term, member);
        if (before == null) {
            Set<Long> voted = new TreeSet<>(Set.of(member));
            votes.forEach((ballot, candidate) -> {
                if (ballot.term() == term && candidate == member) {
                    voted.add(ballot.member());
                }
            });
            commits.elected(member, term, voted);
            keep(() -> further.forEach(check -> check.elected(member, term)));
        }
        if (before != null && before != member) {
            throw broken("election safety",
                    "members " + before + " and " + member + " lead in term " + term);
        }
    }

    private void term(Map<Long, Long> of, long member, long term) {
        long before = of.getOrDefault(member, 0L);
        if (term < before) {
            throw broken("terms never go back", "member " + member + " was in term " + before
                    + " and says something in term " + term);
        }
        of.put(member, term);
    }

    /**
     * Records that the disk of {@code member} lost data, perhaps through damage to a few sectors.
     * The member may not remember its own messages.
     */
    public void forgot(long member, boolean byDamage) {
        messageChecks.oldPromises().lost(member, byDamage);
        messageChecks.dataLosses().replaced(member);
        further.forEach(check -> check.forgot(member));
        lost.merge(member, acknowledged.getOrDefault(member, EntryId.ZERO), Invariants::later);
        terms.remove(member);
        promisedTerms.remove(member);
        acknowledged.remove(member);
        ballots.remove(member);
        dropOwnVotes(member);
    }

    /**
     * Removes the votes of {@code member} for itself, except in terms that it won. Its vote
     * requests may have reached no other member, and then nobody can know that it lost those votes.
     */
    private void dropOwnVotes(long member) {
        votes.entrySet().removeIf(vote -> vote.getKey().member() == member
                && vote.getValue() == member
                && !Objects.equals(leaders.get(vote.getKey().term()), member));
    }

    /**
     * Records that {@code member} got an older copy of its disk, from a time when it knew that it
     * had lost data.
     */
    public void relapsed(long member) {
        relapsed.add(member);
    }

    /**
     * Checks, before {@code member} starts, that its disk contains everything that the member has
     * promised.
     */
    public void recovered(long member, DurableLog log) {
        keep(() -> {
            messageChecks.recovered(member, log);
            messageChecks.oldPromises().found(member, Optional.of(log));
        });
        starting.put(member, log);
        EntryId before = lost.remove(member);
        boolean knows = relapsed.remove(member) || log.isEmpty();
        if (before != null && knows && log.lacks(before)) {
            messageChecks.dataLosses().lost(member, appliedMax);
        }
        HardState found = log.hardState();
        EntryId last = log.last();
        EntryId promised = acknowledged.getOrDefault(member, EntryId.ZERO);
        Ballot ballot = ballots.get(member);
        long term = terms.getOrDefault(member, 0L);
        boolean lacks = log.lacks(promised) || found.term() < term
                || (ballot != null && (found.term() < ballot.term()
                        || (ballot.term() == found.term() && ballot.member() != found.vote())));
        if (lacks) {
            throw broken("what was promised is durable",
                    "member " + member + " acknowledged " + promised + ", voted " + ballot
                            + " and led or campaigned in term " + term + ", but found " + found
                            + " and a log up to " + last);
        }
    }

    /**
     * Called when {@code member} starts with an unreadable log. Throws unless a disk fault explains
     * that.
     */
    public void unreadable(long member) {
        starting.remove(member);
        messageChecks.oldPromises().found(member, Optional.empty());
        if (!lost.containsKey(member)) {
            throw broken("an intact log is readable", "member " + member
                    + " cannot read its log, and no disk has done that");
        }
        messageChecks.dataLosses().lost(member, appliedMax);
    }

    @Override
    public void began(long member, AppliedState at) {
        DurableLog log = starting.remove(member);
        /* Quorums of configurations that are two changes apart need not overlap (Raft thesis 4.1). */
        if (log != null && log.openChanges(at.index()).size() > 1) {
            throw broken("a member is at most one change behind its log", "member " + member
                    + " finds changes at " + log.openChanges(at.index()) + " and "
                    + log.hardState());
        }
        applied.put(member, at.index());
        messageChecks.holds(member, at.index());
        if (at.index() > 0) {
            commits.configuration(at.index(), at.confState());
        }
        trace.tell(tracePrefix + "member " + member + " begins at " + at.last());
    }

    @Override
    public void applied(long member, Command command, ApplyResult result) {
        long before = appliedMax;
        effect(member, command.id(), command.data().hashCode(), hash(result));
        keep(() -> further.forEach(check -> check.applied(member, command.id().index(), result)));
        if (command.id().index() > before) {
            try {
                firsts.accept(command, result);
            } catch (BrokenPromise early) {
                remember(early);
                throw early;
            }
        }
    }

    /**
     * Returns a hash that is the same in every JVM. The hash codes of Protobuf messages are not.
     */
    private static int hash(ApplyResult result) {
        return switch (result) {
            case ApplyResult.Done(MessageLite response, long revision) ->
                31 * Arrays.hashCode(response.toByteArray()) + Long.hashCode(revision);
            case ApplyResult.Rejected(EtcdError error) -> error.name().hashCode();
        };
    }

    @Override
    public void changed(long member, EntryId id, ConfState result) {
        messageChecks.dataLosses().configuration(id.index(), result);
        commits.configuration(id.index(), result);
        further.forEach(check -> check.changed(id.index(), result));
        effect(member, id, result.toString().hashCode(), 0);
    }

    private void effect(long member, EntryId id, int data, int result) {
        long index = id.index();
        long before = applied.getOrDefault(member, 0L);
        if (index <= before) {
            throw broken("apply once",
                    "member " + member + " applies " + id + " after " + before);
        }
        applied.put(member, index);
        keep(() -> messageChecks.applied(member, id));
        appliedMax = Math.max(appliedMax, index);
        Effect effect = new Effect(id.term(), data, result);
        Effect known = effects.putIfAbsent(index, effect);
        if (known == null) {
            trace.count(index, data);
        } else if (!known.equals(effect)) {
            throw broken("state machine safety",
                    "member " + member + " applies " + id + " as " + effect
                            + ", another one " + known);
        }
    }
}
