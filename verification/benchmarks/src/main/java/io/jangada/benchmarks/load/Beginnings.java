// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.load;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Finds the leader of a group that starts. Stateless. */
public final class Beginnings {
    private static final long LEADER_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long POLL_MILLIS = 20;

    private Beginnings() {}

    /**
     * Returns the members with the leader first. Blocks until there is one.
     *
     * @throws IOException if there is none within 30 s
     */
    public static <M> List<M> leaderFirst(List<M> members, Function<M, Boolean> leads)
            throws IOException, InterruptedException {
        long begunNanos = System.nanoTime();
        while (System.nanoTime() - begunNanos < LEADER_NANOS) {
            Optional<M> leader = members.stream().filter(leads::apply).findFirst();
            if (leader.isPresent()) {
                List<M> ordered = new ArrayList<>(members);
                ordered.remove(leader.get());
                ordered.addFirst(leader.get());
                return List.copyOf(ordered);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        throw new IOException("nobody leads after 30 s");
    }
}
