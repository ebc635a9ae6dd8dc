// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.jangada.raft.model.Message;
import java.util.concurrent.atomic.AtomicLong;
import org.jctools.queues.atomic.MpscChunkedAtomicArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * The queue of messages for a peer. It has three lanes, each with a limit and in order. Messages
 * that keep a leader in office or elect one are urgent: they leave first, and have room when the
 * other lanes are full. Appends and proposals have a lane for the stream of entries. Any thread
 * adds messages; the peer's event loop takes them.
 *
 * <p>Urgent messages overtake ordinary ones. This is safe, because the network may reorder messages
 * in any case (Raft thesis 3.1). In detail: 1. A heartbeat never commits more than its peer has
 * acknowledged, so the peer does not need the overtaken messages first. 2. The response to a
 * heartbeat confirms the reads that it names; the state of appends does not matter. 3. A vote
 * request or response of a newer term makes the overtaken messages outdated, and their terms then
 * cause their refusal. 4. The leader sends TimeoutNow after the peer has acknowledged the whole
 * log. Entries that were appended since may cost the peer votes, but not safety. All appends share
 * one lane, even empty ones, because the recipient would reject them out of order.
 */
final class PeerQueue {
    private static final int CHUNK_MESSAGES = 4;

    /**
     * A message with its encoded size.
     *
     * @param bytes the size without the frame
     */
    record Queued(long group, Message message, long bytes) {}

    private final MpscChunkedAtomicArrayQueue<Queued> urgent;
    private final MpscChunkedAtomicArrayQueue<Queued> ordinary;
    private final MpscChunkedAtomicArrayQueue<Queued> entries;
    /** The size of the messages in {@code ordinary} and {@code entries}. */
    private final AtomicLong ordinaryBytes = new AtomicLong();
    /** The part of {@code ordinaryBytes} that forwarded proposals take. */
    private final AtomicLong proposalBytes = new AtomicLong();
    private final long ordinaryBytesMax;

    /** Uses the limits of {@link TcpLimits}. */
    PeerQueue(TcpLimits limits) {
        this.urgent = new MpscChunkedAtomicArrayQueue<>(CHUNK_MESSAGES,
                limits.queue().urgentMax());
        this.ordinary = new MpscChunkedAtomicArrayQueue<>(CHUNK_MESSAGES,
                limits.queue().messagesMax());
        this.entries = new MpscChunkedAtomicArrayQueue<>(CHUNK_MESSAGES,
                limits.queue().messagesMax());
        this.ordinaryBytesMax = limits.queue().bytesMax();
    }

    /** Whether {@code message} is urgent. Urgent messages have less than 100 bytes. */
    static boolean isUrgent(Message message) {
        return switch (message) {
            case Message.VoteRequest _ -> true;
            case Message.VoteResponse _ -> true;
            case Message.PreVoteRequest _ -> true;
            case Message.PreVoteResponse _ -> true;
            case Message.Heartbeat _ -> true;
            case Message.HeartbeatResponse _ -> true;
            case Message.TimeoutNow _ -> true;
            case Message.AppendRequest _ -> false;
            case Message.AppendResponse _ -> false;
            case Message.AppendReject _ -> false;
            case Message.Propose _ -> false;
            case Message.ReadIndexRequest _ -> false;
            case Message.ReadIndexResponse _ -> false;
            case Message.TransferLeader _ -> false;
            case Message.InstallSnapshot _ -> false;
        };
    }

    /** Whether {@code message} belongs on the stream of entries. It then acknowledges nothing. */
    static boolean carriesEntries(Message message) {
        return message instanceof Message.AppendRequest || message instanceof Message.Propose;
    }

    /**
     * Adds {@code queued} to its lane. Returns false if that is full. An empty lane accepts any
     * message.
     */
    boolean offer(Queued queued) {
        return isUrgent(queued.message()) ? urgent.offer(queued) : offerOrdinary(queued);
    }

    private boolean offerOrdinary(Queued queued) {
        long before = ordinaryBytes.getAndAdd(queued.bytes());
        if ((before == 0 || before + queued.bytes() <= ordinaryBytesMax)
                && (carriesEntries(queued.message()) ? entries : ordinary).offer(queued)) {
            countProposal(queued, queued.bytes());
            return true;
        }
        ordinaryBytes.addAndGet(-queued.bytes());
        return false;
    }

    /** Takes the first message of the most urgent lane that has one; null if there is none. */
    @Nullable
    Queued poll() {
        Queued first = poll(StreamKind.MESSAGES);
        return first != null ? first : poll(StreamKind.ENTRIES);
    }

    /** Takes the next message for {@code stream}; null if there is none. */
    @Nullable
    Queued poll(StreamKind stream) {
        if (stream == StreamKind.ENTRIES) {
            return take(entries);
        }
        Queued first = urgent.poll();
        return first != null ? first : take(ordinary);
    }

    private @Nullable Queued take(MpscChunkedAtomicArrayQueue<Queued> lane) {
        Queued first = lane.poll();
        if (first != null) {
            ordinaryBytes.addAndGet(-first.bytes());
            countProposal(first, -first.bytes());
        }
        return first;
    }

    private void countProposal(Queued queued, long change) {
        if (queued.message() instanceof Message.Propose) {
            proposalBytes.addAndGet(change);
        }
    }

    /**
     * Whether a quarter of the room is taken; an estimate. Proposals do not count: nobody holds them back, so they could keep out the
     * appends for ever.
     */
    boolean isCongested() {
        return ordinaryBytes.get() - proposalBytes.get() > ordinaryBytesMax / 4;
    }

    boolean isEmpty() {
        return isEmpty(StreamKind.MESSAGES) && isEmpty(StreamKind.ENTRIES);
    }

    boolean isEmpty(StreamKind stream) {
        return stream == StreamKind.ENTRIES
                ? entries.isEmpty()
                : urgent.isEmpty() && ordinary.isEmpty();
    }

    /** The number of waiting messages; an estimate while others add some. */
    int messages() {
        return urgent.size() + ordinary.size() + entries.size();
    }

    /** The number of waiting bytes that are not urgent; an estimate while others add some. */
    long bytes() {
        return ordinaryBytes.get();
    }
}
