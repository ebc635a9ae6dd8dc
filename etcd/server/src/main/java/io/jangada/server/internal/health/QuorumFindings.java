// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.raftnode.status.internal.MemberProblem.Loss;
import java.time.Duration;
import java.util.Optional;

/** Words what is wrong with a member's leader or its own vote. */
public final class QuorumFindings {
    /** What to do without a majority. It removes nothing: any member that is left may be the only one with the latest writes. */
    public static final String WAY_OUT = "Start the other members, and check that their peer ports are reachable. "
            + QuorumFindings.IF_LOST;
    private static final String IF_LOST = "If a majority is permanently lost, keep all remaining data directories."
            + " Stop the surviving members, and run jangada snapshot save --data-dir DIR FILE on each. Restore the"
            + " file with the newest log. However, if the files have different origins, or most members were started"
            + " without their current data, do not"
            + " use a log that those members wrote. See docs/server/disasters.md: \"After the"
            + " loss of a majority\".";
    static final Duration ELECTIONS_TIME = Duration.ofMinutes(15);
    static final int ELECTIONS_MAX = 4;

    private QuorumFindings() {}

    static Optional<Finding> elections(String name, int count) {
        return count > ELECTIONS_MAX
                ? Optional.of(Finding.warning(Check.ELECTIONS,
                        name + " has seen " + count + " leader changes in "
                                + Spans.text(ELECTIONS_TIME),
                        "Look for slow disks and process pauses. If network latency between the members is high, raise"
                                + " --heartbeat-interval and --election-timeout on all members."))
                : Optional.empty();
    }

    static Finding unelectable(String name) {
        return Finding.problem(Check.QUORUM,
                name + " has no leader, and nobody can be elected any more: too many voters have lost data",
                "Look for a member that started without its data volume. If its peers have since repaired that"
                        + " member, leave it on its current data directory. Otherwise, restart it with"
                        + " the volume mounted. Keep both directories. "
                        + IF_LOST);
    }

    static Finding twoGroups(String name) {
        return Finding.problem(Check.QUORUM,
                "there are two groups, and both accept writes (split brain): " + name
                        + " runs as a single-member cluster, while other members have bootstrapped the cluster again",
                "Save a backup of each side, and choose the side to keep. Stop the members of the other side,"
                        + " and move their data directories away. Then add those members to the side that you"
                        + " kept, with jangada member add."
                        + " This finding stays until "
                        + name + " restarts, or its cluster gains a second voter.");
    }

    /** @param voters 0 if the member does not know them */
    static Finding noLeader(String name, Duration span, int voters, int votersReached) {
        String text = name + " has no leader after waiting " + Spans.text(span);
        if (voters == 0) {
            return Finding.problem(Check.QUORUM, text, WAY_OUT);
        }
        return votersReached > voters / 2
                ? Finding.problem(Check.QUORUM,
                        text + ", although it can reach " + votersReached + " of " + voters
                                + " voters",
                        "Look for members that do not vote, or whose disk is full or hangs. "
                                + WAY_OUT)
                : Finding.problem(Check.QUORUM,
                        text + ": it can reach only " + votersReached + " of " + voters
                                + " voters, so it has no majority",
                        WAY_OUT);
    }

    /** The finding for a member without a leader, while an election may still end that. */
    public static Finding noLeader(String name) {
        return Finding.warning(Check.QUORUM, name + " has no leader",
                "If this persists, check that the member can reach the peer ports of the other members.");
    }

    static Finding joins(String name) {
        return Finding.warning(Check.VOTE,
                name + " does not vote until it has caught up",
                "Do not stop any other member until this one votes. The leader promotes it automatically.");
    }

    static Finding asks(String name) {
        return Finding.warning(Check.VOTE,
                name + " does not vote yet: it is waiting for a majority to confirm that it has lost no data",
                "Start the other members. If a majority is already running, check this member's log for a"
                        + " message about a wrong data directory. Do not delete any data directory.");
    }

    static Finding lostData(String name, Loss loss) {
        return switch (loss) {
            case REPAIRABLE -> Finding.warning(Check.VOTE,
                    name + " has lost data and does not vote until it has caught up",
                    "A leader repairs it automatically. Keep the other members running, and do not delete their"
                            + " data directories. If they run and elect no leader, a volume may be missing: this"
                            + " member's log names the directories. Mount the volume, and restart the member.");
            case LACKS_VOLUME -> Finding.warning(Check.VOTE,
                    name + " has lost data and does not vote: its directories have different markers",
                    "A volume is not mounted, or belongs to another start; this member's log names the directories."
                            + " If the other members elect a leader, it repairs this member. Otherwise mount the"
                            + " right volume, and restart the member. Do not delete any data directory.");
            case LEFT_BEHIND_WITH_OTHERS -> Finding.problem(Check.VOTE,
                    name + " does not vote: its log may have diverged from its peers' logs. If so, either this member or"
                            + " its peers started with the wrong data directory",
                    "Do not delete any data directory. Check which volume each member has mounted, and restart the"
                            + " affected members with their original data directories.");
            case LEFT_BEHIND_ALONE -> Finding.problem(Check.VOTE,
                    name + " votes alone, as a single-member cluster, although other members exist. This member started"
                            + " with an empty or outdated data directory",
                    "Start the other members. If they form a majority, this member rejoins them automatically, and"
                            + " loses the writes that it accepted on its own. "
                            + IF_LOST);
        };
    }

    /** The finding for a member that was added as a learner. */
    public static Finding learner(String name, long id) {
        return Finding.warning(Check.MEMBERS, name + " is a learner, and does not vote",
                "To make it a voter, run: jangada member promote " + Long.toHexString(id));
    }
}
