// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import java.util.Locale;

/**
 * A member's health checks, in the order of a report. Their labels are stable: scripts and alerts use them. The manual's table of checks is
 * generated from the conditions in these comments.
 */
public enum Check {
    /**
     * The member's role.
     *
     * <p>Warning: The member was added as a learner, and has not been promoted.
     */
    MEMBERS("the member is a learner"),
    /**
     * The leader.
     *
     * <p>Warning: The member has no leader.
     *
     * <p>Problem: The member has had no leader for three election timeouts, or too many voters have lost data to elect one. Or two clusters
     * accept writes (split brain).
     */
    QUORUM("the member has no leader, or its cluster has a split brain"),
    /**
     * The origins of the peers.
     *
     * <p>Problem: A current or former peer runs in a separate cluster with the same cluster ID, for example after a restore of only some
     * members.
     */
    ORIGIN("split brain: a second cluster is running with the same cluster ID"),
    /**
     * The changes of the leader.
     *
     * <p>Warning: The leader changed more than 4 times in 15 minutes.
     */
    ELECTIONS("the leader changes often"),
    /**
     * The member's right to vote.
     *
     * <p>Warning: The member cannot vote yet. It is new, has lost data, or has not heard from a majority since its start.
     *
     * <p>Problem: The member has a new data directory, and some voter has never responded to it. Or it wrongly acts as the only member of
     * its cluster, or its log may have diverged from its peers' logs.
     */
    VOTE("the member does not vote"),
    /**
     * The connections to the peers.
     *
     * <p>Warning: The member cannot connect to a peer, or a new TLS connection to a connected peer is slow or would fail.
     */
    PEERS("the member cannot connect to at least one other member"),
    /**
     * The pace of replicating and applying.
     *
     * <p>Warning: The member or one of its followers is over 5,000 entries behind, or the member has applied none of its pending entries
     * for 5 s. Or it is stuck behind its leader for 10 s, or cannot save its database or a follower's snapshot.
     *
     * <p>Problem: Unapplied entries have filled the WAL up to {@code --max-wal-bytes}.
     */
    LAG("the member or one of its followers is lagging"),
    /**
     * The free space.
     *
     * <p>Warning: Less than 5 % of the disk is free, and also less than 1 GiB. Or the leader's snapshot does not fit.
     *
     * <p>Problem: The disk has no space for the log or the database.
     */
    DISK("one of the member's disks is full or nearly full"),
    /**
     * The latency of the WAL.
     *
     * <p>Warning: A WAL fsync took at least 500 ms in the last minute.
     *
     * <p>Problem: An fsync has not completed after 5 s.
     */
    FSYNC("the member's disk is slow"),
    /**
     * Corrupt data.
     *
     * <p>Warning: Files that end in {@code .corrupt} or {@code .damaged} exist, or {@code member/snap/set-aside} has data. Or the member
     * failed to read old log entries in the last 10 minutes.
     */
    DATA("the member cannot read some of its data, or has set aside corrupt or outdated files"),
    /**
     * The quota.
     *
     * <p>Warning: The database uses at least 80 % of its quota. With {@code --auto-compaction-mode=size}, its history does not count.
     */
    SPACE("the member's database is near its quota"),
    /**
     * The cluster's alarms.
     *
     * <p>Warning: An alarm of an unknown type was imported from etcd.
     *
     * <p>Problem: A NOSPACE or CORRUPT alarm is raised.
     */
    ALARMS("an alarm is raised, and the cluster refuses writes"),
    /**
     * The TLS files.
     *
     * <p>Warning: A certificate or a trusted CA expires within 30 days, or an unneeded CA is invalid beside a valid one. Or the member
     * cannot reload its TLS files, or a new handshake with a peer would fail.
     *
     * <p>Problem: A certificate or a required CA has expired, or is not valid yet.
     */
    CERTIFICATES("one of the member's certificates is invalid or expires soon"),
    /**
     * The pauses of the process.
     *
     * <p>Warning: In the last minute, the process paused for at least half the election timeout, and at least 200 ms.
     */
    PAUSES("the member's process paused in the last minute"),
    /**
     * The peers' releases.
     *
     * <p>Warning: A peer runs a release before 0.7.0, or does not support this member's newest data format.
     */
    VERSIONS("the members run different versions"),
    /**
     * The queues of client requests.
     *
     * <p>Warning: In the last minute, the member refused a request because of overload or a rate limit, or requests repeatedly waited for 1
     * s or more.
     */
    LOAD("the member is delaying or refusing client requests because of load"),
    /**
     * The state of a migration.
     *
     * <p>Warning: This cluster is a standby, and may be more than a minute behind its source. Or its data was taken from etcd during a
     * migration to etcd, so the users still have read-only roles.
     */
    STANDBY("the cluster is a standby (a read-only replica of another cluster) or was copied from a standby, and"
            + " its data may be out of date");

    private final String general;

    Check(String general) {
        this.general = general;
    }

    /** The name in answers and metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** What any finding of this check means, without names, addresses or figures. */
    String general() {
        return general;
    }
}
