// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Message;
import java.util.ArrayDeque;
import java.util.Arrays;

/**
 * The reads of one leader that wait for a quorum's confirmation (Raft thesis 6.4; etcd raft:
 * readOnly).
 *
 * <p>The leader numbers the reads from 1. Its heartbeats carry the number of reads so far. A
 * follower that echoes a number confirms that this member led after these reads had arrived. Once a
 * quorum has echoed a number, the leader answers the reads up to it. The configuration limits the
 * number of waiting reads. Belongs to the core's thread.
 *
 * <p>In lease mode, each confirmed read opens a {@link Lease}. With each round of heartbeats, the
 * leader also adds a read of its own, which has no caller and only renews the lease. While the
 * lease holds, the leader answers reads at once; otherwise it confirms them as in safe mode. It
 * gives up the lease when the membership changes, and does not take it again once it has told a
 * member to campaign. (etcd raft answers reads at once until check-quorum fails, which may be up to
 * two timeouts late.)
 */
final class ReadOnly {
    /** The maximum number of open renewals. If a lease needs more, it has already ended. */
    private static final int RENEWALS_MAX = 16;

    /** {@code from} is 0 if the leader only renews its lease. */
    private record Pending(long from, Bytes context, long index, long sentNanos) {}

    private final Raft raft;
    private final LeaderTransfer transfer;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>(0);
    private final ArrayDeque<Pending> beforeFirstCommit = new ArrayDeque<>(0);
    private int renewals;
    private long released;
    private long[] echoIds = {};
    private long[] echoes = {};
    private boolean leaseOpened;
    private long leaseStartNanos;

    ReadOnly(Raft raft, LeaderTransfer transfer) {
        this.raft = raft;
        this.transfer = transfer;
    }

    /** The number of reads that heartbeats ask the followers to confirm; 0 if no read waits. */
    long position() {
        return pending.isEmpty() ? 0 : taken();
    }

    /** The number of reads so far, including renewals. */
    long taken() {
        return released + pending.size();
    }

    /** The number of waiting reads, without renewals. */
    int pendingCount() {
        return pending.size() - renewals + beforeFirstCommit.size();
    }

    /** Adds a read. Returns false if there is no room. */
    boolean add(long from, Bytes context) {
        if (pendingCount() >= raft.config().pendingReadsMax()) {
            return false;
        }
        var read = new Pending(from, context, raft.log().committed(), raft.lease().nowNanos());
        if (!raft.hasCommittedInTerm()) {
            // Only a committed entry of this term shows what earlier leaders have committed (Raft
            // thesis 6.4).
            beforeFirstCommit.add(read);
        } else if (isInLease()) {
            answer(read);
        } else {
            pending.add(read);
            raft.tracer().readTaken(from, context, taken());
            confirm();
        }
        return true;
    }

    /** Adds a renewal to the next heartbeats. Their echoes extend the lease. */
    void renewLease() {
        if (raft.lease().isUsed() && renewals < RENEWALS_MAX) {
            pending.add(new Pending(0, Bytes.EMPTY, 0, raft.lease().nowNanos()));
            renewals++;
            echoed(raft.id(), taken());
        }
    }

    /**
     * Ends the lease because the voters change: the promises of the old voters no longer suffice.
     */
    void giveLeaseUp() {
        leaseOpened = false;
    }

    private boolean isInLease() {
        return leaseOpened && !transfer.hasGivenLeaseAway()
                && raft.lease().holds(leaseStartNanos);
    }

    /** Confirms all reads that waited for the first committed entry of this term, in one round. */
    void releaseAfterFirstCommit() {
        if (beforeFirstCommit.isEmpty()) {
            return;
        }
        long committed = raft.log().committed();
        while (!beforeFirstCommit.isEmpty()) {
            Pending read = beforeFirstCommit.remove();
            pending.add(new Pending(read.from, read.context, committed,
                    raft.lease().nowNanos()));
            raft.tracer().readTaken(read.from, read.context, taken());
        }
        confirm();
    }

    private void confirm() {
        echoed(raft.id(), taken());
        if (!pending.isEmpty()) {
            raft.replicator().broadcastHeartbeat();
        }
    }

    /** Notes that {@code peer} has confirmed the first {@code position} reads. */
    void echoed(long peer, long position) {
        int at = Arrays.binarySearch(echoIds, peer);
        if (at < 0) {
            at = insert(peer, -at - 1);
        }
        if (position > echoes[at]) {
            echoes[at] = position;
            raft.tracer().readsConfirmed(peer, position);
            release();
        }
    }

    private int insert(long peer, int at) {
        echoIds = inserted(echoIds, at, peer);
        echoes = inserted(echoes, at, 0);
        return at;
    }

    private static long[] inserted(long[] from, int at, long value) {
        long[] to = new long[from.length + 1];
        System.arraycopy(from, 0, to, 0, at);
        to[at] = value;
        System.arraycopy(from, at, to, at + 1, from.length - at);
        return to;
    }

    private long echo(long peer) {
        int at = Arrays.binarySearch(echoIds, peer);
        return at < 0 ? 0 : echoes[at];
    }

    /** Answers the reads that a quorum of the current configuration has confirmed. */
    void release() {
        long confirmed = raft.tracker().config().committedIndex(this::echo);
        while (released < confirmed && !pending.isEmpty()) {
            Pending read = pending.remove();
            released++;
            leaseOpened = true;
            leaseStartNanos = read.sentNanos;
            if (read.from == 0) {
                renewals--;
            } else {
                answer(read);
            }
        }
    }

    private void answer(Pending read) {
        if (read.from == raft.id()) {
            raft.addReadState(new ReadState(read.index, read.context));
        } else {
            raft.outbox().send(new Message.ReadIndexResponse(raft.id(), read.from, raft.term(),
                    read.index, read.context));
        }
    }

    /**
     * Drops all reads, because this member no longer leads. It reports its own reads as dropped.
     * Other members notice the change of leader themselves.
     */
    void drop() {
        drop(beforeFirstCommit);
        drop(pending);
    }

    private void drop(ArrayDeque<Pending> reads) {
        while (!reads.isEmpty()) {
            Pending read = reads.remove();
            if (read.from == raft.id()) {
                raft.addDroppedRead(new DroppedRead(read.context, DropReason.LEADER_CHANGED));
            }
        }
    }
}
