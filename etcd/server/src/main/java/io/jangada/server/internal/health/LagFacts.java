// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How far a member and its followers are behind. Immutable.
 *
 * @param unapplied the committed entries that the member has not applied
 * @param stalled for how long such entries have waited while it applied none
 * @param isBacklogFull whether they have used up the log's share of the disk
 * @param followers on the leader, the committed entries that each connected follower lacks, by name
 */
public record LagFacts(long unapplied, Duration stalled, boolean isBacklogFull,
        Map<String, Long> followers) {

    /** A member refuses requests if more entries wait for its state machine (etcd: maxGapBetweenApplyAndCommitIndex). */
    private static final long ENTRIES_MAX = 5_000;
    /** Requests time out after about this time. */
    static final Duration STALL_MAX = Duration.ofSeconds(5);
    private static final String ADVICE = "If the lag persists, check that member's disk, CPU and network.";

    List<Finding> judge(String name) {
        List<Finding> found = new ArrayList<>();
        if (isBacklogFull) {
            found.add(Finding.problem(Check.LAG, "the state machine of " + name
                    + " is lagging. As a result, the log is at its limit on the disk (--max-wal-bytes), and the"
                    + " member refuses writes",
                    "Check the member's disk and CPU. The member accepts writes again once it has applied enough entries."));
        } else if (stalled.compareTo(STALL_MAX) >= 0) {
            found.add(Finding.warning(Check.LAG,
                    name + " has applied nothing for " + Spans.text(stalled)
                            + ", and is " + unapplied + (unapplied == 1 ? " entry" : " entries")
                            + " behind",
                    ADVICE));
        } else {
            behind(name, unapplied).ifPresent(found::add);
        }
        new TreeMap<>(followers)
                .forEach((follower, entries) -> behind(follower, entries).ifPresent(found::add));
        return found;
    }

    /** The finding for a member that lacks so many committed entries; empty if they are few. */
    public static Optional<Finding> behind(String name, long entries) {
        return entries > ENTRIES_MAX
                ? Optional.of(Finding.warning(Check.LAG,
                        name + " is " + entries + " entries behind", ADVICE))
                : Optional.empty();
    }
}
