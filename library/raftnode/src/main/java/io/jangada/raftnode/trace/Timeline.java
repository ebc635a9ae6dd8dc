// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.trace;

import io.jangada.raft.RaftTracer;
import io.jangada.raft.Ready;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.TraceStep;
import io.jangada.raftnode.TraceStep.Kind;
import io.jangada.raftnode.trace.internal.ElectionStep;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The steps of a group's latest proposals and reads. Requests carry no trace data. Instead, each step records the index that it has
 * reached, and a caller looks up the steps of one entry afterwards. So a traced request takes the same path as any other, and you can
 * look up a request after it has turned out to be slow.
 *
 * <p>For {@link Inspection}, it also records the Readys, the messages, and the steps of elections.
 *
 * <p>If tracing is off, a mark costs one branch. Thread-safe: each loop has its own {@link Track}.
 */
public final class Timeline {
    /** The marks that a track keeps: some hundred milliseconds of a busy member. */
    static final int PLACES = 1 << 14;
    /** The length of the contexts that {@code ReadRounds} makes. */
    private static final int CONTEXT_BYTES = 3 * Long.BYTES;
    /** For a host that does not trace. It stays empty, so all groups share it. */
    public static final Timeline OFF = new Timeline(false, 0, () -> 0);

    private final boolean on;
    private final long self;
    private final Track node;
    private final Track wal;
    private final Track apply;
    private final Readys readys;
    private final MessageCounts messages = new MessageCounts();
    private final Elections elections;

    /** The timeline of a group on the member {@code self}. */
    public Timeline(long self, Clock clock) {
        this(true, self, clock);
    }

    private Timeline(boolean on, long self, Clock clock) {
        this.on = on;
        this.self = self;
        node = new Track(clock, PLACES);
        wal = new Track(clock, PLACES);
        apply = new Track(clock, PLACES);
        readys = new Readys(clock);
        elections = new Elections(clock);
    }

    /** {@code message} has arrived; any thread. */
    public void received(Message message) {
        if (on) {
            messages.received(message);
        }
    }

    // Marks of the node loop.

    /** A tracer that passes the core's events to {@code refusals} and records them here. */
    public RaftTracer tracer(RaftTracer refusals) {
        return on ? new CoreEvents(refusals, self, node, elections) : refusals;
    }

    /** Node has handed out {@code ready}, in the term {@code term}. */
    public void ready(Ready ready, long term) {
        if (on) {
            readys.add(ready);
            long leader = ready.softState().isPresent() ? ready.softState().get().leader() : 0;
            if (leader != 0 && leader != self) {
                elections.add(ElectionStep.Kind.FOLLOWS, leader, term);
            }
        }
    }

    /** The process of the leader {@code peer} has ended. */
    public void leaderGone(long peer) {
        if (on) {
            elections.add(ElectionStep.Kind.LEADER_GONE, peer, 0);
        }
    }

    /** {@code message} leaves. */
    public void sent(Message message) {
        if (on) {
            messages.sent(message);
            markSent(message);
        }
    }

    private void markSent(Message message) {
        if (message instanceof Message.AppendRequest append && !append.entries().isEmpty()) {
            node.mark(Kind.SENT, append.to(), append.entries().getLast().index());
        } else if (message instanceof Message.Propose proposed) {
            node.mark(Kind.FORWARDED, proposed.to(), 0);
        } else if (message instanceof Message.ReadIndexRequest read) {
            node.mark(Kind.READ_ASKED, read.to(), 0, round(read.context()));
        }
    }

    /** The read with {@code context} needs {@code index}. */
    public void readIndexKnown(Bytes context, long index) {
        if (on) {
            node.mark(Kind.READ_INDEX_KNOWN, self, index, round(context));
        }
    }

    static long round(Bytes context) {
        return context.size() == CONTEXT_BYTES ? context.longAt(Long.BYTES) : 0;
    }

    // Marks of the log writer's loop.

    /** {@code entries} are in the file. */
    public void written(List<Entry> entries) {
        if (on && !entries.isEmpty()) {
            wal.mark(Kind.WRITTEN, self, entries.getLast().index());
        }
    }

    /** {@code entries} are durable. */
    public void forced(List<Entry> entries) {
        if (on && !entries.isEmpty()) {
            wal.mark(Kind.FORCED, self, entries.getLast().index());
        }
    }

    // Marks of the apply loop.

    /** The state machine receives the entries up to {@code index}. */
    public void applying(long index) {
        if (on) {
            apply.mark(Kind.APPLYING, self, index);
        }
    }

    /** The state machine has applied the entries up to {@code index}. */
    public void applied(long index) {
        if (on) {
            apply.mark(Kind.APPLIED, self, index);
        }
    }

    Readys readys() {
        return readys;
    }

    MessageCounts messages() {
        return messages;
    }

    Elections elections() {
        return elections;
    }

    // Look-ups. Any thread.

    /**
     * The steps of an entry, in the order of their times.
     *
     * @param index of the entry; 0 for the first entry that was appended after {@code sinceNanos}
     * @param sinceNanos a time before it was proposed
     */
    public List<TraceStep> entry(long index, long sinceNanos) {
        List<Mark> all = new ArrayList<>(node.since(sinceNanos));
        long known = index > 0
                ? index
                : first(all, Kind.APPENDED).map(Mark::at).orElse(Long.MAX_VALUE);
        all.addAll(wal.since(sinceNanos));
        all.addAll(apply.since(sinceNanos));
        List<Mark> found = new ArrayList<>();
        for (Mark mark : all) {
            if (!isOfRead(mark.kind())) {
                take(mark, known, found);
            }
        }
        return steps(found);
    }

    /* If an entry was replaced, its index has each step again. The last ones count. */
    private static void take(Mark mark, long index, List<Mark> found) {
        boolean reaches = mark.kind() == Kind.FORWARDED || mark.at() >= index;
        if (!reaches) {
            found.removeIf(mark::isAs);
        } else if (found.stream().noneMatch(mark::isAs)) {
            found.add(mark);
        }
    }

    private static boolean isOfRead(Kind kind) {
        return switch (kind) {
            case READ_ASKED, READ_TAKEN, READ_CONFIRMED, READ_INDEX_KNOWN -> true;
            case FORWARDED, APPENDED, SENT, WRITTEN, FORCED, ACKNOWLEDGED, COMMITTED, APPLYING,
                    APPLIED ->
                false;
        };
    }

    private static Optional<Mark> first(List<Mark> marks, Kind kind) {
        return marks.stream().filter(mark -> mark.kind() == kind).findFirst();
    }

    /**
     * The steps of a read of this member, in the order of their times.
     *
     * @param index the index that the read needed; 0 if it is not known
     * @param sinceNanos when the read began
     */
    public List<TraceStep> read(long index, long sinceNanos) {
        List<Mark> all = node.since(sinceNanos);
        Optional<Mark> begun = all.stream().filter(this::isBegun)
                .filter(mark -> index == 0 || all.stream().anyMatch(
                        known -> known.kind() == Kind.READ_INDEX_KNOWN && known.at() == index
                                && known.number() == mark.number()))
                .findFirst();
        List<Mark> found = begun.map(mark -> ofRound(all, self, mark.number()))
                .orElseGet(ArrayList::new);
        apply.since(sinceNanos).stream()
                .filter(mark -> mark.kind() == Kind.APPLIED && index > 0 && mark.at() >= index)
                .findFirst().ifPresent(found::add);
        return steps(found);
    }

    private boolean isBegun(Mark mark) {
        return mark.kind() == Kind.READ_ASKED
                || (mark.kind() == Kind.READ_TAKEN && mark.member() == self);
    }

    /** The steps that this member took, as the leader, for the read {@code number} of {@code reader}. */
    public List<TraceStep> readOf(long reader, long number, long sinceNanos) {
        return steps(ofRound(node.since(sinceNanos), reader, number));
    }

    private List<Mark> ofRound(List<Mark> all, long reader, long number) {
        List<Mark> found = new ArrayList<>();
        long position = Long.MAX_VALUE;
        for (Mark mark : all) {
            boolean isOfRound = switch (mark.kind()) {
                case READ_ASKED, READ_INDEX_KNOWN -> reader == self && mark.number() == number;
                case READ_TAKEN -> mark.member() == reader && mark.number() == number;
                case READ_CONFIRMED -> mark.at() >= position;
                default -> false;
            };
            if (isOfRound && found.stream().noneMatch(mark::isAs)) {
                found.add(mark);
                position = mark.kind() == Kind.READ_TAKEN ? mark.at() : position;
            }
        }
        return found;
    }

    private static List<TraceStep> steps(List<Mark> marks) {
        return marks.stream().map(Mark::step)
                .sorted(Comparator.comparingLong(TraceStep::nanos).thenComparing(TraceStep::kind))
                .toList();
    }
}
