// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import io.jangada.raft.ReadOnlyMode;
import io.jangada.raft.RoleName;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.RaftStatus;
import io.jangada.simulation.Scenario;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.DurableLog;
import io.jangada.simulation.internal.kit.Scenarios;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks the messages between members, as they leave and as they arrive, against each member's
 * status. Every method throws the {@link BrokenPromise} that it finds.
 */
public final class MessageChecks {
    /**
     * The check compares every 40th new acknowledgement of a member with its disk, and always the
     * first one of a term.
     */
    private static final int COMPARED = 40;

    private final MemberView view;
    private final LeaderLogs logs = new LeaderLogs();
    private final Followers followers = new Followers();
    private final Quorums quorums = new Quorums();
    private final DataLosses dataLosses = new DataLosses();
    private final RepeatedRejects rejects;
    private final Leases leases;
    private final ReadAnswers reads;
    private final Recency recency;
    private final OldPromises oldPromises;
    private final InForce inForce;
    /** For each term, the index of the first entry of that term that its leader has sent. */
    private final Map<Long, Long> firsts = new HashMap<>();
    /** The index up to which a member has acknowledged the log in a term. */
    private final Map<InTerm, Long> acknowledged = new HashMap<>();
    private final Map<Long, Integer> acknowledgements = new HashMap<>();
    /** For each member, its status at the last check. */
    private final Map<Long, RaftStatus> looks = new HashMap<>();

    public MessageChecks(Scenario scenario, Clock clock, MemberView view) {
        this(Scenarios.electionTimeout(scenario),
                scenario.options().leaseReads() ? ReadOnlyMode.LEASE : ReadOnlyMode.SAFE, clock,
                view);
    }

    public MessageChecks(Duration electionTimeout, ReadOnlyMode mode, Clock clock,
            MemberView view) {
        this.view = view;
        inForce = new InForce(clock);
        rejects = new RepeatedRejects(electionTimeout, clock);
        leases = new Leases(electionTimeout, mode, clock);
        reads = new ReadAnswers(clock);
        recency = new Recency(clock);
        oldPromises = new OldPromises(clock);
    }

    /** The check of old acknowledgements. */
    OldPromises oldPromises() {
        return oldPromises;
    }

    /** The check of members that lost data. */
    DataLosses dataLosses() {
        return dataLosses;
    }

    /** Called when a process of {@code member} starts. Its clock runs at {@code rate}. */
    void began(long member, double rate) {
        leases.began(member, rate);
        looks.remove(member);
        // A crash may have lost entries, so compare the next acknowledgement with the disk again.
        acknowledged.keySet().removeIf(by -> by.member() == member);
        followers.look(member, null);
        inForce.began(member);
    }

    /** Called when an earlier process of {@code member} gets its address back. */
    void returned(long member) {
        began(member, 1);
        leases.release(member);
    }

    /**
     * Checks that the log that {@code member} finds at its start agrees with the entries that
     * leaders have sent.
     */
    void recovered(long member, DurableLog log) {
        List<EntryId> mismatch = logs.mismatch(log.begin(), log.entries());
        if (!mismatch.isEmpty()) {
            throw new BrokenPromise("logs match on the disk", "member " + member + " has "
                    + mismatch.getLast() + " behind " + mismatch.getFirst());
        }
        followers.knows(member, log.hardState().commit());
    }

    /** Records that {@code member} has applied {@code id}. */
    void applied(long member, EntryId id) {
        if (!logs.isCommitted(id.index())) {
            // {@link Invariants} compares the entries of all members.
            view.status(member).ifPresent(status -> logs.committed(id, status.term()));
        }
        followers.knows(member, id.index());
        recency.applied(id.index());
    }

    /** Records what {@code status} shows to be committed and applied. */
    void progressed(RaftStatus status) {
        dataLosses.configuration(status.applied(), status.confState());
        if (status.isLeader()) {
            logs.committedTo(status.commit(), status.term());
        }
    }

    /** Records that {@code member} starts with a state that includes {@code index}. */
    void holds(long member, long index) {
        followers.knows(member, index);
    }

    /**
     * Called when {@code by} sends {@code message}. It may forward the message for another member.
     */
    void sent(long by, Message message) {
        look(by);
        dataLosses.sent(message);
        reads.sent(message);
        leases.sent(message, inForce.of(by));
        switch (message) {
            case Message.AppendRequest one -> append(one);
            case Message.AppendResponse one when one.index() > 0 -> acknowledged(one);
            case Message.AppendReject one -> rejects.sent(one);
            default -> {
            }
        }
    }

    private void append(Message.AppendRequest append) {
        rejects.sent(append);
        logs.sent(append, view.status(append.from()).map(RaftStatus::applied)
                .orElse(Long.MAX_VALUE));
        if (append.previous().term() == append.term()) {
            firsts.merge(append.term(), append.previous().index(), Math::min);
        }
        for (Entry entry : append.entries()) {
            if (entry.term() == append.term()) {
                firsts.merge(append.term(), entry.index(), Math::min);
                break;
            }
        }
        followers.knows(append.from(), append.commit());
    }

    /* Checks that an acknowledged entry would survive a crash. */
    private void acknowledged(Message.AppendResponse answer) {
        followers.sent(answer);
        oldPromises.acknowledged(answer.from(), answer.term(), answer.index());
        InTerm by = new InTerm(answer.from(), answer.term());
        long before = acknowledged.getOrDefault(by, 0L);
        if (answer.index() <= before) {
            return; // It acknowledges nothing new.
        }
        acknowledged.put(by, answer.index());
        int count = acknowledgements.merge(answer.from(), 1, Integer::sum);
        if (before > 0 && count % COMPARED != 0) {
            return;
        }
        Optional<DurableLog> found = view.afterCrash(answer.from());
        if (found.isEmpty()) {
            return;
        }
        DurableLog log = found.get();
        boolean present = log.hardState().term() > answer.term()
                || (log.hardState().term() == answer.term() && log.has(answer.index(),
                        logs.termAt(answer.term(), answer.index())));
        if (!present) {
            throw new BrokenPromise("what is acknowledged survives a crash",
                    "member " + answer.from() + " acknowledges " + answer.index() + " in term "
                            + answer.term() + ", but a crash would leave " + log.hardState()
                            + " and a log up to " + log.last());
        }
    }

    /**
     * Checks a linearizable read that {@code member} received at {@code cameNanos} and answers now.
     */
    void served(long member, long cameNanos) {
        look(member);
        if (!reads.isAnswered(member, cameNanos)) {
            leases.served(member, cameNanos);
        }
    }

    /**
     * Checks a read that {@code member} answers from its state at {@code index}. That state must
     * include every entry that any member applied before {@code sinceNanos}.
     */
    void servedRecent(long member, long index, long sinceNanos) {
        recency.served(member, index, sinceNanos);
    }

    /** Called when {@code message} arrives. Its recipient has not processed it yet. */
    void arrived(Message message) {
        look(message.to());
        dataLosses.met(message.to(), message.from());
        followers.arrived(message);
        leases.arrived(message);
        reads.arrived(message);
        if (!dataLosses.mustNotCount(message, inForce.of(message.to()))) {
            quorums.arrived(message);
        }
    }

    /** Checks the status of {@code member}, if its process runs. */
    void look(long member) {
        RaftStatus status = view.status(member).orElse(null);
        if (status == null) {
            looks.remove(member);
            followers.look(member, null);
            return;
        }
        RaftStatus before = looks.put(member, status);
        if (before != null && isSame(before, status)) {
            leases.stillLeads(member);
            return;
        }
        followers.look(member, status);
        inForce.look(member, status.confState());
        dataLosses.look(member, status);
        if (status.role() == RoleName.LEADER) {
            InTerm leader = new InTerm(member, status.term());
            leases.leads(leader, status.confState());
            quorums.leads(leader, status.commit(),
                    firsts.getOrDefault(status.term(), Long.MAX_VALUE), inForce.of(member));
        } else {
            leases.leadsNoMore(member);
        }
    }

    /** Records a leadership that may end, or change its configuration, before the next look. The status does not show it yet. */
    void elected(long member, long term) {
        looks.remove(member);
        view.status(member).ifPresent(status -> {
            inForce.look(member, status.confState());
            leases.leads(new InTerm(member, term), status.confState());
        });
    }

    /** Whether all fields that the checks use are equal. */
    private static boolean isSame(RaftStatus before, RaftStatus now) {
        return before.commit() == now.commit() && before.applied() == now.applied()
                && before.term() == now.term() && before.role() == now.role()
                && before.votes() == now.votes() && before.confState().equals(now.confState());
    }
}
