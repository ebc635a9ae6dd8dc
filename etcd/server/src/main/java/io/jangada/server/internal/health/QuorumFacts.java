// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a member knows of its leader and its own vote. Immutable.
 *
 * @param leaderless for how long it has known no leader; empty if it knows one
 * @param voters the number of voters; 0 if it does not know the members yet
 * @param votersReached those of them that it is connected to, and itself if it is one
 * @param elections the new leaders that it has seen within {@link #ELECTIONS_TIME}
 * @param vote whether it votes
 * @param split whether the cluster can heal by itself
 * @param missing the voters without whose responses it does not vote
 */
public record QuorumFacts(Optional<Duration> leaderless, int voters, int votersReached,
        int elections,
        Vote vote, Split split, MissingFounders missing) {

    /** What to do without a majority. It removes nothing: any member that is left may be the only one with the latest writes. */
    public static final String WAY_OUT = "Start the other members, and check that their peer ports are reachable. "
            + QuorumFacts.IF_LOST;
    private static final String IF_LOST = "If a majority is permanently lost, keep all remaining data directories."
            + " Stop the surviving members, and run jangada snapshot save --data-dir DIR FILE on each. Restore the"
            + " file with the newest log. However, if the files have different origins, or most members were started"
            + " without their current data, do not"
            + " use a log that those members wrote. See docs/server/disasters.md: \"After the"
            + " loss of a majority\".";
    static final Duration ELECTIONS_TIME = Duration.ofMinutes(15);
    static final int ELECTIONS_MAX = 4;
    /** An election is over by then. Streams that need a leader end at the same time (etcd: maxNoLeaderCnt). */
    private static final int LEADERLESS_TIMEOUTS_MAX = 3;

    /** Whether a member votes, or why it does not. */
    enum Vote {
        VOTES, LEARNER, JOINS, ASKS, LOST_DATA, LACKS_VOLUME, STRAY, LEFT_BEHIND
    }

    /** A state of the cluster that only an operator can end. */
    enum Split {
        NONE, UNELECTABLE, TWO_GROUPS
    }

    List<Finding> judge(String name, long id, Duration electionTimeout) {
        List<Finding> found = new ArrayList<>();
        split(name).or(() -> leaderless.map(span -> noLeader(name, span, electionTimeout)))
                .ifPresent(found::add);
        if (elections > ELECTIONS_MAX) {
            found.add(Finding.warning(Check.ELECTIONS,
                    name + " has seen " + elections + " leader changes in "
                            + Spans.text(ELECTIONS_TIME),
                    "Look for slow disks and process pauses. If network latency between the members is high, raise"
                            + " --heartbeat-interval and"
                            + " --election-timeout on all members."));
        }
        missing.judge(name).or(() -> vote(name, id)).ifPresent(found::add);
        return found;
    }

    private Optional<Finding> split(String name) {
        return switch (split) {
            case NONE -> Optional.empty();
            case UNELECTABLE -> Optional.of(Finding.problem(Check.QUORUM,
                    name + " has no leader, and nobody can be elected any more: too many voters have lost data",
                    "Look for a member that started without its data volume. If its peers have since repaired that"
                            + " member, leave it on its current data directory. Otherwise, restart it with"
                            + " the volume mounted. Keep both directories. "
                            + IF_LOST));
            case TWO_GROUPS -> Optional.of(Finding.problem(Check.QUORUM,
                    "there are two groups, and both accept writes (split brain): " + name
                            + " runs as a single-member cluster, while other members have bootstrapped the cluster again",
                    "Save a backup of each side, and choose the side to keep. Stop the members of the other side,"
                            + " and move their data directories away. Then add those members to the side that you"
                            + " kept, with jangada member add."
                            + " This finding stays until "
                            + name + " restarts, or its cluster gains a second voter."));
        };
    }

    private Finding noLeader(String name, Duration span, Duration electionTimeout) {
        // The advice for a lost majority does not apply to a first start.
        if (span.compareTo(electionTimeout.multipliedBy(LEADERLESS_TIMEOUTS_MAX)) < 0
                || !missing.names().isEmpty()) {
            return noLeader(name);
        }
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

    private Optional<Finding> vote(String name, long id) {
        return switch (vote) {
            case VOTES -> Optional.empty();
            case LEARNER -> Optional.of(learner(name, id));
            case JOINS -> Optional.of(Finding.warning(Check.VOTE,
                    name + " does not vote until it has caught up",
                    "Do not stop any other member until this one votes. The leader promotes it automatically."));
            case ASKS -> Optional.of(Finding.warning(Check.VOTE,
                    name + " does not vote yet: it is waiting for a majority to confirm that it has lost no data",
                    "Start the other members. If a majority is already running, check this member's log for a"
                            + " message about a wrong data directory. Do not delete any data directory."));
            case LOST_DATA -> Optional.of(Finding.warning(Check.VOTE,
                    name + " has lost data and does not vote until it has caught up",
                    "A leader repairs it automatically. Keep the other members running, and do not delete their"
                            + " data directories. If they run and elect no leader, a volume may be missing: this"
                            + " member's log names the directories. Mount the volume, and restart the member."));
            case LACKS_VOLUME -> Optional.of(Finding.warning(Check.VOTE,
                    name + " has lost data and does not vote: its directories have different markers",
                    "A volume is not mounted, or belongs to another start; this member's log names the directories."
                            + " If the other members elect a leader, it repairs this member. Otherwise mount the"
                            + " right volume, and restart the member. Do not delete any data directory."));
            case STRAY -> Optional.of(Finding.problem(Check.VOTE,
                    name + " does not vote: its log may have diverged from its peers' logs. If so, either this member or"
                            + " its peers started with the wrong data directory",
                    "Do not delete any data directory. Check which volume each member has mounted, and restart the"
                            + " affected members with their original data directories."));
            case LEFT_BEHIND -> Optional.of(Finding.problem(Check.VOTE,
                    name + " votes alone, as a single-member cluster, although other members exist. This member started"
                            + " with an empty or outdated data directory",
                    "Start the other members. If they form a majority, this member rejoins them automatically, and"
                            + " loses the writes that it accepted on its own. "
                            + IF_LOST));
        };
    }

    /** The finding for a member that was added as a learner. */
    public static Finding learner(String name, long id) {
        return Finding.warning(Check.MEMBERS, name + " is a learner, and does not vote",
                "To make it a voter, run: jangada member promote " + Long.toHexString(id));
    }
}
