// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.node;

/**
 * The limits of the queues in front of the core. Immutable.
 *
 * @param proposalCountMax the number of waiting proposals; further ones are dropped as
 *     overloaded
 * @param proposalBytesMax the payload of the waiting proposals, in bytes
 * @param messageCountMax the number of waiting messages from peers; further ones are dropped
 *     and counted
 * @param tickCountMax the number of waiting ticks; further ones are dropped and counted
 * @param batchCountMax the number of proposals in one round of appends
 * @param batchBytesMax the payload of one round of appends, in bytes; a single proposal may
 *     exceed it
 */
public record NodeLimits(int proposalCountMax, long proposalBytesMax, int messageCountMax,
        int tickCountMax, int batchCountMax, long batchBytesMax) {

    /** 65,536 proposals of 64 MiB, 16,384 messages, 128 ticks, batches of 1,024 proposals or 1 MiB. */
    public static final NodeLimits DEFAULT = new NodeLimits(65_536, 64L << 20, 16_384, 128, 1_024,
            1 << 20);

    public NodeLimits {
        atLeastOne("proposalCountMax", proposalCountMax);
        atLeastOne("proposalBytesMax", proposalBytesMax);
        atLeastOne("messageCountMax", messageCountMax);
        atLeastOne("tickCountMax", tickCountMax);
        atLeastOne("batchCountMax", batchCountMax);
        atLeastOne("batchBytesMax", batchBytesMax);
    }

    private static void atLeastOne(String name, long value) {
        if (value < 1) {
            throw new IllegalArgumentException(name + " is " + value + ", must be at least 1");
        }
    }

    /** These limits with another {@link #proposalCountMax}. */
    public NodeLimits withProposalCountMax(int value) {
        return new NodeLimits(value, proposalBytesMax, messageCountMax, tickCountMax, batchCountMax,
                batchBytesMax);
    }

    /** These limits with another {@link #proposalBytesMax}. */
    public NodeLimits withProposalBytesMax(long value) {
        return new NodeLimits(proposalCountMax, value, messageCountMax, tickCountMax, batchCountMax,
                batchBytesMax);
    }

    /** These limits with another {@link #messageCountMax}. */
    public NodeLimits withMessageCountMax(int value) {
        return new NodeLimits(proposalCountMax, proposalBytesMax, value, tickCountMax,
                batchCountMax, batchBytesMax);
    }

    /** These limits with another {@link #tickCountMax}. */
    public NodeLimits withTickCountMax(int value) {
        return new NodeLimits(proposalCountMax, proposalBytesMax, messageCountMax, value,
                batchCountMax, batchBytesMax);
    }

    /** These limits with another {@link #batchCountMax}. */
    public NodeLimits withBatchCountMax(int value) {
        return new NodeLimits(proposalCountMax, proposalBytesMax, messageCountMax, tickCountMax,
                value, batchBytesMax);
    }

    /** These limits with another {@link #batchBytesMax}. */
    public NodeLimits withBatchBytesMax(long value) {
        return new NodeLimits(proposalCountMax, proposalBytesMax, messageCountMax, tickCountMax,
                batchCountMax, value);
    }
}
