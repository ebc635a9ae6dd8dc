// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.node;

import io.jangada.raft.model.Message;

/**
 * The queue in front of the core. It takes the messages, proposals, ticks and requests for the node
 * (in etcd's node: propc, recvc and tickc). {@link NodeLimits} limits it.
 *
 * <p>Thread-safe: it uses one lock, held for a few field accesses, and calls nothing meanwhile.
 */
final class Mailbox {
    /** The result of adding an item. */
    enum Put {
        /** The item is queued, and the loop will see it. */
        QUEUED,
        /** The item is queued, and the caller must wake the loop. */
        WAKE,
        /** The item was dropped, because the queue is full. */
        FULL,
        /** The item was dropped, because the node has stopped. */
        STOPPED
    }

    /** The items that one run of the loop takes. Belongs to the loop. */
    static final class Batch {
        final BurstQueue<Message> messages = new BurstQueue<>();
        final BurstQueue<Request> requests = new BurstQueue<>();
        int ticks;
    }

    private final NodeLimits limits;
    private final BurstQueue<Message> messages = new BurstQueue<>();
    private final BurstQueue<Request> requests = new BurstQueue<>();
    private final BurstQueue<Proposal> proposals = new BurstQueue<>();
    private int ticks;
    private int proposalCount;
    private long proposalBytes;
    private int advanceCount;
    private long proposalsEver;
    private long messagesEver;
    private long advancesEver;
    private long droppedMessages;
    private long droppedTicks;
    private boolean scheduled;
    private boolean stopped;

    Mailbox(NodeLimits limits) {
        this.limits = limits;
    }

    synchronized Put put(Message message) {
        if (stopped) {
            return Put.STOPPED;
        }
        if (messages.size() >= limits.messageCountMax()) {
            droppedMessages++;
            return Put.FULL;
        }
        messages.add(message);
        messagesEver++;
        return wake();
    }

    /**
     * Requests that must run need no limit, because there are only as many as open writes and
     * transfers. Other requests are refused if too many wait.
     */
    synchronized Put put(Request request) {
        if (stopped) {
            return Put.STOPPED;
        }
        if (!request.mustRun() && requests.size() >= limits.messageCountMax()) {
            return Put.FULL;
        }
        requests.add(request);
        return wake();
    }

    /** Adds a request that reports the end of work from a Ready. */
    synchronized Put putAdvance(Request request) {
        if (!stopped) {
            advanceCount++;
            advancesEver++;
        }
        return put(request);
    }

    synchronized Put put(Proposal proposal) {
        Put put = putQuietly(proposal);
        return put == Put.QUEUED ? wake() : put;
    }

    /**
     * Like {@link #put(Proposal)}, but never asks the caller to wake the loop: see {@link #flush}.
     */
    synchronized Put putQuietly(Proposal proposal) {
        if (stopped) {
            return Put.STOPPED;
        }
        // The first proposal may have any size; otherwise a large one could never succeed.
        boolean full = proposalCount >= limits.proposalCountMax()
                || (proposalCount > 0
                        && proposalBytes + proposal.bytes() > limits.proposalBytesMax());
        if (full) {
            return Put.FULL;
        }
        proposalCount++;
        proposalsEver++;
        proposalBytes += proposal.bytes();
        proposals.add(proposal);
        return Put.QUEUED;
    }

    /** Tells the caller whether to wake the loop for waiting proposals. */
    synchronized Put flush() {
        return stopped || proposals.isEmpty() ? Put.QUEUED : wake();
    }

    synchronized Put putTick() {
        if (stopped) {
            return Put.STOPPED;
        }
        if (ticks >= limits.tickCountMax()) {
            droppedTicks++;
            return Put.FULL;
        }
        ticks++;
        return wake();
    }

    private Put wake() {
        if (scheduled) {
            return Put.QUEUED;
        }
        scheduled = true;
        return Put.WAKE;
    }

    /**
     * Moves all items into {@code batch} and {@code held}. Proposals still count for the limits
     * until {@link #release}.
     */
    synchronized void drain(Batch batch, BurstQueue<Proposal> held) {
        messages.moveTo(batch.messages);
        requests.moveTo(batch.requests);
        advanceCount = 0;
        proposals.moveTo(held);
        batch.ticks += ticks;
        ticks = 0;
    }

    /** Notes that proposals have left the node, so that they no longer count. */
    synchronized void release(int count, long bytes) {
        proposalCount -= count;
        proposalBytes -= bytes;
    }

    /** Notes that the loop has finished a run. Returns whether it must run again. */
    synchronized boolean finishRun(boolean moreToDo) {
        boolean again = !stopped && (moreToDo || ticks > 0 || !messages.isEmpty()
                || !requests.isEmpty() || !proposals.isEmpty());
        scheduled = again;
        return again;
    }

    /**
     * Stops taking items. Returns whether the loop must run to answer the waiting ones. At the
     * first stop it must, even if it is running now, because it may already have checked the queue.
     */
    synchronized boolean stop() {
        boolean first = !stopped;
        stopped = true;
        return first;
    }

    synchronized boolean isStopped() {
        return stopped;
    }

    synchronized Channels channels() {
        return new Channels(new Channels.Channel(proposalsEver, proposalCount),
                new Channels.Channel(messagesEver, messages.size()),
                new Channels.Channel(advancesEver, advanceCount));
    }

    synchronized long droppedMessages() {
        return droppedMessages;
    }

    synchronized long droppedTicks() {
        return droppedTicks;
    }
}
