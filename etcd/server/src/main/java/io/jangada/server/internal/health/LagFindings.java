// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.raftnode.status.internal.MemberProblem.SaveFailed;
import java.time.Duration;
import java.util.Optional;

/** Words why a member or one of its followers is behind. */
public final class LagFindings {
    /** A member refuses requests if more entries wait for its state machine (etcd: maxGapBetweenApplyAndCommitIndex). */
    private static final long ENTRIES_MAX = 5_000;
    /** Requests time out after about this time. */
    static final Duration STALL_MAX = Duration.ofSeconds(5);
    private static final String ADVICE = "If the lag persists, check that member's disk, CPU and network.";

    private LagFindings() {}

    static Finding backlogFull(String name) {
        return Finding.problem(Check.LAG, "the state machine of " + name
                + " is lagging. As a result, the log is at its limit on the disk (--max-wal-bytes), and the"
                + " member refuses writes",
                "Check the member's disk and CPU. The member accepts writes again once it has applied enough entries.");
    }

    /** @param stalled for how long the member has applied none of the waiting entries */
    static Optional<Finding> unapplied(String name, long entries, Duration stalled) {
        return stalled.compareTo(STALL_MAX) < 0
                ? behind(name, entries)
                : Optional.of(Finding.warning(Check.LAG,
                        name + " has applied nothing for " + Spans.text(stalled) + ", and is "
                                + entries
                                + (entries == 1 ? " entry" : " entries") + " behind",
                        ADVICE));
    }

    static Finding stuck(String name, String leader, long commit) {
        return Finding.warning(Check.LAG,
                name + " hears its leader " + leader + ", but is stuck at commit index " + commit,
                "Check that the leader can hear this member, and look for failed snapshots in the leader's log."
                        + " If that does not help, move the leadership with etcdctl move-leader.");
    }

    static Finding notSaved(String name, SaveFailed save) {
        return save.isForPeer()
                ? Finding.warning(Check.LAG, name + " cannot write a snapshot: " + save.reason(),
                        "Check the disk and its free space, or move the leadership with etcdctl move-leader.")
                : Finding.warning(Check.LAG,
                        name + " cannot save its database, so its log grows: " + save.reason(),
                        "Check the disk and its free space. The member retries automatically.");
    }

    /** The finding for a member that lacks so many committed entries; empty if they are few. */
    public static Optional<Finding> behind(String name, long entries) {
        return entries > ENTRIES_MAX
                ? Optional.of(Finding.warning(Check.LAG,
                        name + " is " + entries + " entries behind", ADVICE))
                : Optional.empty();
    }
}
