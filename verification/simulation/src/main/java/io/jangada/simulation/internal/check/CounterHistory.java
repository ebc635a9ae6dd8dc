// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import io.jangada.raft.model.Bytes;
import io.jangada.simulation.internal.kit.BrokenPromise;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks that the calls of a {@code Counter} are linearizable. This needs no search, because each answer names its place in the order. A read
 * must return at least the highest count that any call had returned when the read began, and a write must return more.
 */
public final class CounterHistory {
    private static final String LINEARIZABLE = "shards are linearizable";

    private final Set<Bytes> proposed = new HashSet<>();
    private final Set<Bytes> refused = new HashSet<>();
    /** For each applied command, its place in the order, from 1 on. */
    private final Map<Bytes, Long> places = new HashMap<>();
    private long returnedMax;

    /** The highest count that any call has returned. */
    public long returnedMax() {
        return returnedMax;
    }

    /** Records a command, which must differ from all others of the run. */
    public void proposed(Bytes command) {
        proposed.add(command);
    }

    /** Called when the first member applies an entry with {@code command}. */
    public void applied(Bytes command) {
        if (!proposed.contains(command)) {
            throw new BrokenPromise("groups never mix",
                    command.toUtf8() + " was for another group");
        }
        if (places.put(command, places.size() + 1L) != null) {
            throw new BrokenPromise("one write makes one entry",
                    command.toUtf8() + " is applied twice");
        }
        checkRefusal(command);
    }

    public void refused(Bytes command) {
        refused.add(command);
        checkRefusal(command);
    }

    private void checkRefusal(Bytes command) {
        if (refused.contains(command) && places.containsKey(command)) {
            throw new BrokenPromise("a refused write has no effect",
                    command.toUtf8() + " is applied");
        }
    }

    /** Checks a write that returns {@code count}, and began when {@link #returnedMax} was {@code before}. */
    public void written(Bytes command, long before, long count) {
        if (count <= before || count != places.getOrDefault(command, 0L)) {
            throw new BrokenPromise(LINEARIZABLE, command.toUtf8() + " returns " + count + " after "
                    + before + ", and its place in the log is " + places.get(command));
        }
        returnedMax = Math.max(returnedMax, count);
    }

    /** Checks a read that returns {@code count}, and began when {@link #returnedMax} was {@code before}. */
    public void read(long before, long count) {
        if (count < before || count > places.size()) {
            throw new BrokenPromise(LINEARIZABLE, "a read returns " + count + ", outside " + before
                    + " to " + places.size());
        }
        returnedMax = Math.max(returnedMax, count);
    }

    /** Checks the state of a member that has applied the whole log. */
    public void settled(long member, long count) {
        if (count != places.size()) {
            throw new BrokenPromise("equal states",
                    "member " + member + " has counted " + count + " of " + places.size()
                            + " writes");
        }
    }
}
