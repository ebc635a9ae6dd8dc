// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.SupersededException;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.Lineage;
import io.jangada.raftnode.protocol.internal.OnlyVoter;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.wire.internal.FieldWriter;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Knows to which {@linkplain Generations generation} a member belongs. A member with a log accepts only its own range of
 * terms. A member without a log moves on to any later range, until it hears a leader. Two kinds of members have lost data, and
 * follow a leader of another range:
 *
 * <ul>
 * <li>One that has no entry yet moves on to a later range. It has lost its generation too, and has begun the first one again.
 * <li>One that has destroyed a generation without a campaign moves back. It had begun that generation by mistake.
 * </ul>
 *
 * <p>After a recovery in place, no member takes a message of a generation that the {@link Lineage} has ended. A member with entries of such
 * a generation stops, and keeps them.
 *
 * <p>Two messages have no term. Beyond range 0, a forwarded proposal carries the range as an extra first entry, its <em>stamp</em>. A
 * forwarded read passes: it changes nothing, and its answer has a term.
 *
 * <p>Thread-safe: one lock, which the messages of a settled range do not take.
 */
public final class Fence {
    private static final Logger LOGGER = System.getLogger(Fence.class.getName());
    /** No command begins with this byte, so a member of range 0 drops a stamped proposal as one of an unknown format. */
    private static final int STAMP_FORMAT = 0;

    /**
     * The terms that a member accepts. Immutable.
     *
     * @param range the range of the member's generation
     * @param rangeMin the first range that no recovery has ended
     */
    public record Terms(int range, int rangeMin) {
        /** Returns {@code message} without its stamp; null if it belongs to another range. */
        public @Nullable Message ownPart(Message message) {
            if (message instanceof Message.Propose proposed && range != 0) {
                List<Entry> entries = proposed.entries();
                return entries.size() > 1 && entries.getFirst().equals(stamp())
                        ? new Message.Propose(proposed.from(), proposed.to(),
                                entries.subList(1, entries.size()))
                        : null;
            }
            return message.term() == 0
                    || (Generations.range(message.term()) == range && range >= rangeMin)
                            ? message
                            : null;
        }

        private Entry stamp() {
            return new Entry(0, 0, EntryType.NORMAL,
                    new FieldWriter().int8(STAMP_FORMAT).int32(range).toBytes());
        }
    }

    /** A member {@code isSettled} in its range once it has a log or a leader. */
    private record State(Terms terms, boolean isSettled, Lineage lineage) {
        State(int range, boolean isSettled, Lineage lineage) {
            this(new Terms(range, lineage.rangeMin()), isSettled, lineage);
        }

        int range() {
            return terms.range();
        }
    }

    private final Group group;
    private final BooleanSupplier hasLostAll;
    /** Written under the lock, read by any thread. */
    private volatile State state;
    private boolean mayGoBack;
    private boolean hasWarned;

    /**
     * For a group that starts with {@code storedTerm} on its disk. If its own term is lower, it may go back.
     *
     * @param hasLostAll whether this member has recorded a loss, and its log is that of a new, empty group; thread-safe
     */
    public Fence(Group group, long storedTerm, BooleanSupplier hasLostAll) {
        this.group = group;
        this.hasLostAll = hasLostAll;
        mayGoBack = group.status().term() < storedTerm;
        state = new State(Generations.range(storedTerm), group.status().membership().isKnown(),
                Lineage.NONE);
    }

    /** Takes the lineage from the host's record. Calls may overtake each other. */
    public synchronized void follow(Lineage known) {
        State old = state;
        state = new State(old.range(), old.isSettled(), old.lineage().merge(known));
    }

    /**
     * Why a member whose log ends at {@code last} must stop. One without entries may run on, since it hears only a valid generation. But an
     * only voter needs no messages to serve.
     */
    public Optional<SupersededException> verdict(EntryId last) {
        if (Generations.range(last.term()) >= terms().rangeMin() || last.index() == 0
                || (Generations.isEmptyStart(last)
                        && !OnlyVoter.is(group.memberId(), group.status().confState()))) {
            return Optional.empty();
        }
        Lineage known = state.lineage();
        return Optional.of(known.hasRivals()
                ? new SupersededException(group.id(),
                        known.standing().stream().map(Lineage.Recovery::generation).toList())
                : new SupersededException(group.id(), known.newest()));
    }

    /** Whether {@code log} is empty, or of this generation of the group. */
    boolean isOwn(EntryId log) {
        return log.term() == 0 || isOwn(log.term());
    }

    /** Whether a recovery has begun this member's generation or a later one. The configured members then need not have the group. */
    public boolean followsRecovery() {
        return state.lineage().reaches(group.status().term());
    }

    /** Explains why a member whose log ends at {@code last} has begun no group, if a recovery is the reason. */
    public Optional<String> explainWait(EntryId last) {
        Lineage known = state.lineage();
        if (group.config().start() != GroupStart.NEW || known.admits(last.term())) {
            return Optional.empty();
        }
        return Optional.of(
                "this member has no log entries and is waiting, because GroupStart.NEW cannot bootstrap a group that was"
                        + " recovered from quorum loss (known recoveries: " + known.standing()
                        + "). "
                        + (last.index() == 0
                                ? ""
                                : "A leader may repair this member. If none does, destroy the group on this host"
                                        + " and start it again before you continue. ")
                        + "To join the recovered group, have the leader add this member. If you have already"
                        + " destroyed the group on all hosts, you can instead start over with an empty group: stop"
                        + " the group and call RaftHost.create with"
                        + " generation " + (known.newest() + 1));
    }

    /** Returns {@code message} as the peer must get it. */
    public Message outgoing(Message message) {
        if (!(message instanceof Message.Propose proposed) || state.range() == 0) {
            return message;
        }
        List<Entry> entries = new ArrayList<>(proposed.entries().size() + 1);
        entries.add(terms().stamp());
        entries.addAll(proposed.entries());
        return new Message.Propose(proposed.from(), proposed.to(), entries);
    }

    /** The terms that this member accepts now. */
    public Terms terms() {
        return state.terms();
    }

    /** Moves on to the range of {@code message}, if this member must follow it. Call this before {@link #terms}. */
    public void hear(Message message) {
        long term = message.term();
        if (term != 0 && Generations.range(term) >= terms().rangeMin()
                && !(state.isSettled() && isOwn(term))) {
            maybeMoveOn(message);
        }
    }

    /** Whether {@code term} is in this member's range. */
    public boolean isOwn(long term) {
        return Generations.range(term) == state.range();
    }

    private synchronized void maybeMoveOn(Message message) {
        State old = state;
        int range = old.range();
        int sent = Generations.range(message.term());
        boolean isFromLeader = message instanceof Message.Heartbeat
                || message instanceof Message.AppendRequest
                || message instanceof Message.InstallSnapshot;
        boolean follows = sent >= range
                ? !old.isSettled() || (isFromLeader && hasLostAll.getAsBoolean())
                : isFromLeader && mayGoBack;
        if (follows && Generations.of(message.term()) <= Generations.MAX) {
            state = new State(sent, isFromLeader, old.lineage());
            mayGoBack = false;
        } else if (sent != range && !hasWarned) {
            hasWarned = true;
            LOGGER.log(group.level(Level.WARNING, "a peer has a different generation of the group"),
                    "peer " + Long.toHexString(message.from()) + " has "
                            + Generations.describe(sent)
                            + " and this member has " + Generations.describe(range)
                            + ", so they ignore each other. The generation increases when a group is re-created or"
                            + " recovered, so these are two different groups with one group number. On"
                            + " the host with the outdated group, export the group,"
                            + " destroy it, and start it with GroupStart.JOIN group=" + group.id());
        }
    }
}
