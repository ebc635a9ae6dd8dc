// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.sessions;

import io.jangada.raft.model.Bytes;
import java.time.InstantSource;
import java.util.TreeSet;

/**
 * The calls of a session that have no final result yet. Each proposal names the oldest of them, so the group can drop the results of
 * earlier ones. Thread-safe: one lock, held briefly.
 */
public final class OpenCalls {
    private final long session;
    private final int countMax;
    private final InstantSource clock;
    private final TreeSet<Long> open = new TreeSet<>();
    private long last;

    public OpenCalls(long session, long firstNumber, int countMax, InstantSource clock) {
        last = firstNumber - 1;
        this.session = session;
        this.countMax = countMax;
        this.clock = clock;
    }

    /**
     * The number of a session's first call. A cluster that has begun again gives out the IDs of the old sessions again. The random numbers
     * of their calls tell the two clients of such an ID apart. The table reports the session as expired to a call whose number is far
     * from the others. Clients of older releases all start at 1, so it cannot tell them apart.
     */
    public static long firstNumber(long random) {
        return (1L << 61) + (random >>> 3);
    }

    /**
     * Opens one more call, and returns its number.
     *
     * @throws IllegalStateException if too many calls are open
     */
    public synchronized long open() {
        if (open.size() >= countMax) {
            throw new IllegalStateException("session " + session + " has " + open.size()
                    + " open calls, and the limit is " + countMax
                    + ": finish a call before you start another");
        }
        open.add(++last);
        return last;
    }

    /** The entry for one attempt of the call {@code number}. */
    public synchronized Bytes encode(long number, Bytes command) {
        long firstOpen = open.isEmpty() ? last + 1 : open.first();
        return new SessionCommand.Call(session, number, firstOpen, clock.millis(), command)
                .encode();
    }

    /** The call {@code number} has its final result. */
    public synchronized void ended(long number) {
        open.remove(number);
    }
}
