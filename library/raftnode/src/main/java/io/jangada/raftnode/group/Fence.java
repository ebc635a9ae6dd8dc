// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.group;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.loops.Loggers;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.wire.internal.FieldWriter;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the messages of other {@linkplain Generations generations} away from a group. A member with a log accepts only its own range of
 * terms. A member without a log moves on to any later range, until it hears a leader.
 *
 * <p>Two messages have no term. Beyond range 0, a forwarded proposal carries the range as an extra first entry, its <em>stamp</em>. A
 * forwarded read passes: it changes nothing, and its answer has a term.
 *
 * <p>Thread-safe: one lock, which the messages of a settled range do not take.
 */
public final class Fence {
    private static final Logger LOGGER = Loggers.named("membership.Fence");
    /** No command begins with this byte, so a member of range 0 drops a stamped proposal as one of an unknown format. */
    private static final int STAMP_FORMAT = 0;

    private final Group group;
    /* Written under the lock, read by any thread. */
    private volatile int range;
    private volatile boolean isSettled;
    private boolean hasWarned;

    /** For a group that starts. */
    public Fence(Group group) {
        this.group = group;
        range = Generations.range(group.status().term());
        isSettled = group.status().membership().isKnown();
    }

    /** Returns {@code message} as the peer must get it. */
    public Message outgoing(Message message) {
        if (!(message instanceof Message.Propose proposed) || range == 0) {
            return message;
        }
        List<Entry> entries = new ArrayList<>(proposed.entries().size() + 1);
        entries.add(stamp());
        entries.addAll(proposed.entries());
        return new Message.Propose(proposed.from(), proposed.to(), entries);
    }

    /** Returns {@code message} as the group must get it; null if it belongs to another range. */
    public @Nullable Message incoming(Message message) {
        if (message instanceof Message.Propose proposed && range != 0) {
            List<Entry> entries = proposed.entries();
            return entries.size() > 1 && entries.getFirst().equals(stamp())
                    ? new Message.Propose(proposed.from(), proposed.to(),
                            entries.subList(1, entries.size()))
                    : null;
        }
        return message.term() == 0 || (isSettled && isOwn(message.term())) || maybeMoveOn(message)
                ? message
                : null;
    }

    /** Whether {@code term} is in this member's range. */
    public boolean isOwn(long term) {
        return Generations.range(term) == range;
    }

    private Entry stamp() {
        return new Entry(0, 0, EntryType.NORMAL,
                new FieldWriter().int8(STAMP_FORMAT).int32(range).toBytes());
    }

    /** Returns whether {@code message} is in this member's range afterwards. */
    private synchronized boolean maybeMoveOn(Message message) {
        int sent = Generations.range(message.term());
        if (!isSettled && sent >= range && Generations.of(message.term()) <= Generations.MAX) {
            range = sent;
            isSettled = message instanceof Message.Heartbeat
                    || message instanceof Message.AppendRequest
                    || message instanceof Message.InstallSnapshot;
        } else if (sent != range && !hasWarned) {
            hasWarned = true;
            LOGGER.log(group.level(Level.WARNING, "a peer has another generation"),
                    "peer " + Long.toHexString(message.from()) + " has "
                            + Generations.describe(sent)
                            + " and this member has " + Generations.describe(range)
                            + ", so they ignore each other: destroy the group where it is outdated,"
                            + " and start it there with GroupStart.JOIN group=" + group.id());
        }
        return sent == range;
    }
}
