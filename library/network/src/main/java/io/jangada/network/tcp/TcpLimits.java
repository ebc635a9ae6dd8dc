// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

/**
 * The limits of a {@link TcpNetwork}. Immutable; start from {@link #DEFAULTS}.
 *
 * @param frameBytesMax the greatest size of a frame, from 1 KiB to 256 MiB. Larger messages are
 *     not sent. If a larger frame arrives, its connection closes before memory is allocated
 * @param queue the limits of the queue for one peer
 * @param connectionsMax the number of accepted connections; further ones are closed at once
 * @param snapshots the limits of snapshot transfers
 * @param times the time limits
 */
public record TcpLimits(int frameBytesMax, Queue queue, int connectionsMax, Snapshots snapshots,
        Times times) {

    /**
     * The limits of the queue for one peer. Further messages are dropped and counted.
     *
     * @param messagesMax the number of appends and proposals, and the number of other messages
     *     that are not urgent; a power of two, at least 8
     * @param bytesMax the size of these messages; an empty queue accepts a message of any size
     * @param urgentMax the number of urgent messages, each of less than 100 bytes: heartbeats,
     *     vote requests, their responses, and transfers of leadership. They leave first. A power of
     *     two, at least 8
     */
    public record Queue(int messagesMax, long bytesMax, int urgentMax) {
        public Queue {
            requirePowerOfTwo("messagesMax", messagesMax);
            requirePowerOfTwo("urgentMax", urgentMax);
            if (bytesMax < 1) {
                throw new IllegalArgumentException(
                        "bytesMax is " + bytesMax + ", must be at least 1");
            }
        }

        private static void requirePowerOfTwo(String name, int value) {
            if (value < 8 || Integer.bitCount(value) != 1) {
                throw new IllegalArgumentException(
                        name + " is " + value + ", must be a power of two and at least 8");
            }
        }
    }

    /**
     * The limits of snapshot transfers. Each transfer takes at most {@code chunkBytes} times
     * {@code windowChunks} of memory at each end.
     *
     * @param chunkBytes the size of a part
     * @param windowChunks the number of parts that may be unacknowledged
     * @param sendsMax the number of snapshots that are sent at the same time; further ones fail
     *     at once. As many peers again may get one each, if they have none
     * @param receivesMax the number of snapshots that are received at the same time; further
     *     ones are refused, with the same exception
     * @param bytesPerSecondMax the common rate of all sent snapshots; 0 for no limit
     */
    public record Snapshots(int chunkBytes, int windowChunks, int sendsMax, int receivesMax,
            long bytesPerSecondMax) {

        /** These limits with another rate in bytes per second; 0 for no limit. */
        public Snapshots withBytesPerSecondMax(long value) {
            return new Snapshots(chunkBytes, windowChunks, sendsMax, receivesMax, value);
        }
    }

    /**
     * The time limits.
     *
     * @param connectMillis the time to establish a connection
     * @param handshakeMillis the time for the handshake
     * @param keepAliveMillis the time without received data after which a connection is closed,
     *     unless data is still being sent
     * @param backoffMinMillis the pause before the second attempt to connect; later pauses
     *     double
     * @param backoffMaxMillis the longest pause between attempts; half of each pause is random
     * @param snapshotStallMillis the time without progress after which a transfer fails;
     *     verifying a received snapshot and making it durable may take ten times as long
     */
    public record Times(int connectMillis, int handshakeMillis, int keepAliveMillis,
            int backoffMinMillis, int backoffMaxMillis, int snapshotStallMillis) {}

    /**
     * Defaults for a cluster in one data centre: frames and queues of 64 MiB, and 5 s to notice a
     * dead peer.
     */
    public static final TcpLimits DEFAULTS = new TcpLimits(64 << 20,
            new Queue(1 << 14, 64L << 20, 1 << 15), 256, new Snapshots(256 << 10, 8, 4, 4, 0),
            new Times(2_000, 5_000, 5_000, 20, 1_000, 30_000));

    private static final int FRAME_BYTES_MAX = 256 << 20;

    public TcpLimits {
        if (frameBytesMax < 1024 || frameBytesMax > FRAME_BYTES_MAX || connectionsMax < 1) {
            throw new IllegalArgumentException("frameBytesMax (" + frameBytesMax
                    + ") must be between 1024 and " + FRAME_BYTES_MAX + ", and connectionsMax ("
                    + connectionsMax + ") must be at least 1");
        }
        if (snapshots.chunkBytes() < 1 || snapshots.chunkBytes() > frameBytesMax - 64) {
            throw new IllegalArgumentException(
                    "chunkBytes is " + snapshots.chunkBytes() + ", must be between 1 and "
                            + (frameBytesMax - 64) + " to fit into a frame");
        }
        // The rate must allow one part of each snapshot in half the stall limit, so that a slow
        // transfer does not count as stalled.
        long rateMin = 2_000L * snapshots.chunkBytes() * snapshots.sendsMax()
                / times.snapshotStallMillis();
        long rate = snapshots.bytesPerSecondMax();
        if (rate != 0 && rate < rateMin) {
            throw new IllegalArgumentException(
                    "bytesPerSecondMax is " + rate + ", must be 0 (no limit) or at least " + rateMin
                            + ", because slower snapshot transfers would count as stalled");
        }
    }

    /** These limits with another size of frames. */
    public TcpLimits withFrameBytesMax(int value) {
        return new TcpLimits(value, queue, connectionsMax, snapshots, times);
    }

    /** These limits with other limits for the queues. */
    public TcpLimits withQueue(Queue value) {
        return new TcpLimits(frameBytesMax, value, connectionsMax, snapshots, times);
    }

    /** These limits with another number of connections. */
    public TcpLimits withConnectionsMax(int value) {
        return new TcpLimits(frameBytesMax, queue, value, snapshots, times);
    }

    /** These limits with other limits for snapshots. */
    public TcpLimits withSnapshots(Snapshots value) {
        return new TcpLimits(frameBytesMax, queue, connectionsMax, value, times);
    }

    /** These limits with other time limits. */
    public TcpLimits withTimes(Times value) {
        return new TcpLimits(frameBytesMax, queue, connectionsMax, snapshots, value);
    }
}
