// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

/**
 * The limits of a group. Immutable.
 *
 * @param proposalBytesMax the largest command; {@link RaftNode#propose} throws for a larger
 *     one. With its envelope of 17 bytes, a command must fit into a record of the host's log
 * @param pendingProposalsMax the number of this member's proposals without a result; further
 *     ones are refused as overloaded
 * @param pendingReadsMax the number of this member's reads without a result; further ones are
 *     refused as overloaded
 * @param applyBatchCountMax the number of entries in a batch for the state machine
 * @param applyBatchBytesMax the size of a batch for the state machine; a single entry may
 *     exceed it
 * @param logBytesMax the size of the committed log entries in memory; older ones stay only on the
 *     disk. After applying so much, the member makes a snapshot early, and the disk then keeps about half
 *     of this size before it, or all of a size up to 3 MiB. If the last snapshot file is large, the log first grows on the disk to a quarter
 *     of that size, or of the group's share of {@link RaftHostBuilder#logDiskBytesMax} if that is less.
 *     If the groups of a host together would take more than
 *     an eighth of the heap, each gets less, according to how much it writes
 * @param appendBytesMax the size of the entries in one message to a follower; a single entry
 *     may exceed it (etcd: maxSizePerMsg); at most 64 MiB
 */
public record GroupLimits(int proposalBytesMax, int pendingProposalsMax, int pendingReadsMax,
        int applyBatchCountMax, long applyBatchBytesMax, long logBytesMax, int appendBytesMax) {

    /** The limit for entries that are on their way to a follower. */
    private static final int APPEND_BYTES_MAX = 64 << 20;

    /**
     * Commands of 16 MiB, 65,536 proposals, 65,536 reads, batches of 4,096 entries or 8 MiB, a log of
     * 64 MiB, messages of 512 KiB.
     */
    public static final GroupLimits DEFAULT = new GroupLimits(16 << 20, 65_536, 65_536, 4_096,
            8L << 20, 64L << 20, 512 << 10);

    public GroupLimits {
        atLeastOne("proposalBytesMax", proposalBytesMax);
        atLeastOne("pendingProposalsMax", pendingProposalsMax);
        atLeastOne("pendingReadsMax", pendingReadsMax);
        atLeastOne("applyBatchCountMax", applyBatchCountMax);
        atLeastOne("applyBatchBytesMax", applyBatchBytesMax);
        atLeastOne("logBytesMax", logBytesMax);
        atLeastOne("appendBytesMax", appendBytesMax);
        if (appendBytesMax > APPEND_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "appendBytesMax is " + appendBytesMax + ", must be at most "
                            + APPEND_BYTES_MAX);
        }
    }

    /** These limits with another {@link #proposalBytesMax}. */
    public GroupLimits withProposalBytesMax(int value) {
        return new GroupLimits(value, pendingProposalsMax, pendingReadsMax, applyBatchCountMax,
                applyBatchBytesMax, logBytesMax, appendBytesMax);
    }

    /** These limits with another {@link #pendingProposalsMax}. */
    public GroupLimits withPendingProposalsMax(int value) {
        return new GroupLimits(proposalBytesMax, value, pendingReadsMax, applyBatchCountMax,
                applyBatchBytesMax, logBytesMax, appendBytesMax);
    }

    /** These limits with another {@link #pendingReadsMax}. */
    public GroupLimits withPendingReadsMax(int value) {
        return new GroupLimits(proposalBytesMax, pendingProposalsMax, value, applyBatchCountMax,
                applyBatchBytesMax, logBytesMax, appendBytesMax);
    }

    /** These limits with another {@link #applyBatchCountMax}. */
    public GroupLimits withApplyBatchCountMax(int value) {
        return new GroupLimits(proposalBytesMax, pendingProposalsMax, pendingReadsMax, value,
                applyBatchBytesMax, logBytesMax, appendBytesMax);
    }

    /** These limits with another {@link #applyBatchBytesMax}. */
    public GroupLimits withApplyBatchBytesMax(long value) {
        return new GroupLimits(proposalBytesMax, pendingProposalsMax, pendingReadsMax,
                applyBatchCountMax, value, logBytesMax, appendBytesMax);
    }

    /** These limits with another {@link #logBytesMax}. */
    public GroupLimits withLogBytesMax(long value) {
        return new GroupLimits(proposalBytesMax, pendingProposalsMax, pendingReadsMax,
                applyBatchCountMax, applyBatchBytesMax, value, appendBytesMax);
    }

    /** These limits with another {@link #appendBytesMax}. */
    public GroupLimits withAppendBytesMax(int value) {
        return new GroupLimits(proposalBytesMax, pendingProposalsMax, pendingReadsMax,
                applyBatchCountMax, applyBatchBytesMax, logBytesMax, value);
    }

    private static void atLeastOne(String name, long value) {
        if (value < 1) {
            throw new IllegalArgumentException(name + " is " + value + ", must be at least 1");
        }
    }
}
