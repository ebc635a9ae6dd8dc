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
}
