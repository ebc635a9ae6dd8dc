// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.services.internal.health;

import java.util.Locale;

/** The subjects on which a member judges itself, in the order of a report. Their labels are stable: scripts and alerts use them. */
public enum Check {
    /** The member was added as a learner. */
    MEMBERS("the member is a learner"),
    /** A leader is known. */
    QUORUM("the member has no leader, or its cluster has a split brain"),
    /** No member of another origin runs under the cluster's ID. */
    ORIGIN("split brain: a second cluster is running with the same cluster ID"),
    /** The leader stays. */
    ELECTIONS("the leader changes often"),
    /** The member votes. */
    VOTE("the member does not vote"),
    /** The other members are connected. */
    PEERS("the member cannot connect to at least one other member"),
    /** Entries are replicated and applied in time. */
    LAG("the member or one of its followers is lagging"),
    /** The disks have room. */
    DISK("one of the member's disks is full or nearly full"),
    /** Forces of the log are quick. */
    FSYNC("the member's disk is slow"),
    /** No data was found damaged. */
    DATA("the member cannot read some of its data, or has set aside corrupt or outdated files"),
    /** The database is well within its quota. */
    SPACE("the member's database is near its quota"),
    /** No alarm is raised. */
    ALARMS("an alarm is raised, and the cluster refuses writes"),
    /** Certificates and authorities are valid, and stay so for a while. */
    CERTIFICATES("one of the member's certificates is invalid or expires soon"),
    /** The process runs without long pauses. */
    PAUSES("the member's process paused in the last minute"),
    /** All members know the same version of commands and state. */
    VERSIONS("the members run different versions"),
    /** Clients get their turns soon, and none is refused. */
    LOAD("the member is delaying or refusing client requests because of load"),
    /** A standby keeps up with its source, and no other cluster has the read-only roles of one. */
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
