// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.services.health;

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
 */
public record QuorumFacts(Optional<Duration> leaderless, int voters, int votersReached,
        int elections,
        Vote vote, Split split) {

    /** What to do without a majority. It removes nothing: any member that is left may be the only one with the latest writes. */
    public static final String WAY_OUT = "Start the other members, and check the peer ports. "
            + QuorumFacts.IF_LOST;
    private static final String IF_LOST = "If a majority is lost for good, keep every directory that is left: stop"
            + " those members, run jangada snapshot save --data-dir DIR FILE on each, and restore the file with the"
            + " newest log, unless that log is a second history. See docs/server/disasters.md: \"After the loss of a majority\".";
    static final Duration ELECTIONS_TIME = Duration.ofMinutes(15);
    static final int ELECTIONS_MAX = 4;
    /** An election is over by then. Streams that need a leader end at the same time (etcd: maxNoLeaderCnt). */
    private static final int LEADERLESS_TIMEOUTS_MAX = 3;

    /** Whether a member votes, or why it does not. */
    enum Vote {
        VOTES, LEARNER, JOINS, ASKS, LOST_DATA, STRAY, LEFT_BEHIND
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
                    name + " has seen " + elections + " changes of the leader in "
                            + Spans.text(ELECTIONS_TIME),
                    "Look for slow disks and pauses. Between distant sites, raise --heartbeat-interval and"
                            + " --election-timeout on all members."));
        }
        vote(name, id).ifPresent(found::add);
        return found;
    }

    private Optional<Finding> split(String name) {
        return switch (split) {
            case NONE -> Optional.empty();
            case UNELECTABLE -> Optional.of(Finding.problem(Check.QUORUM,
                    name + " knows no leader, and nobody can be elected any more: too many voters have lost data",
                    "If a member has started without its volume, and was not repaired since, keep both directories, and restart it on the volume. "
                            + IF_LOST));
            case TWO_GROUPS -> Optional.of(Finding.problem(Check.QUORUM,
                    "there are two groups, and both accept writes: " + name
                            + " leads alone, and other members have begun the cluster anew",
                    "Save a backup of each side, and choose one. Stop the members of the other side, move their"
                            + " directories away, and add them with jangada member add. This finding stays until "
                            + name + " has another voter, or restarts."));
        };
    }

    private Finding noLeader(String name, Duration span, Duration electionTimeout) {
        if (span.compareTo(electionTimeout.multipliedBy(LEADERLESS_TIMEOUTS_MAX)) < 0) {
            return noLeader(name);
        }
        String text = name + " knows no leader, for " + Spans.text(span) + " now";
        if (voters == 0) {
            return Finding.problem(Check.QUORUM, text, WAY_OUT);
        }
        return votersReached > voters / 2
                ? Finding.problem(Check.QUORUM,
                        text + ", although it reaches " + votersReached + " of " + voters
                                + " voters",
                        "Look for members that do not vote, or whose disk is full or hangs. "
                                + WAY_OUT)
                : Finding.problem(Check.QUORUM,
                        text + ": it reaches " + votersReached + " of " + voters
                                + " voters, which is no majority",
                        WAY_OUT);
    }

    /** The finding for a member without a leader, while an election may still end that. */
    public static Finding noLeader(String name) {
        return Finding.warning(Check.QUORUM, name + " knows no leader",
                "Check that it can reach the peer ports of the others.");
    }

    private Optional<Finding> vote(String name, long id) {
        return switch (vote) {
            case VOTES -> Optional.empty();
            case LEARNER -> Optional.of(learner(name, id));
            case JOINS -> Optional.of(Finding.warning(Check.VOTE,
                    name + " does not vote until it has caught up",
                    "Stop no other member until it votes. The leader makes it a voter by itself."));
            case ASKS -> Optional.of(Finding.warning(Check.VOTE,
                    name + " does not vote until a majority has confirmed that it has lost no data",
                    "Start the other members. If a majority runs, look for a wrong data directory in its log, and keep all directories."));
            case LOST_DATA -> Optional.of(Finding.warning(Check.VOTE,
                    name + " has lost data and does not vote until it has caught up",
                    "The leader repairs it. Keep the other members running, and keep their directories."));
            case STRAY -> Optional.of(Finding.problem(Check.VOTE,
                    name + " does not vote: it may have another history than its peers, so one side has started on the wrong directories",
                    "Keep all directories. Check each member's volume, and restart it on its true directory."));
            case LEFT_BEHIND -> Optional.of(Finding.problem(Check.VOTE,
                    name + " votes alone in a group that has others: its directory was empty or old",
                    "Start the other members. If they are a majority, it joins them by itself, and loses the writes that it has accepted alone. "
                            + IF_LOST));
        };
    }

    /** The finding for a member that was added as a learner. */
    public static Finding learner(String name, long id) {
        return Finding.warning(Check.MEMBERS, name + " is a learner, and does not vote",
                "If it should vote: jangada member promote " + Long.toHexString(id));
    }
}
