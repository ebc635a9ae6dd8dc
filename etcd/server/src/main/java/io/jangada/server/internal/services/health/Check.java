// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.services.health;

import java.util.Locale;

/** The subjects on which a member judges itself, in the order of a report. Their labels are stable: scripts and alerts use them. */
public enum Check {
    /** The member was added as a learner. */
    MEMBERS("the member is a learner"),
    /** A leader is known. */
    QUORUM("the member knows no leader, or its cluster has split"),
    /** No member of another origin runs under the cluster's ID. */
    ORIGIN("split brain: a member of another origin runs under the same cluster ID"),
    /** The leader stays. */
    ELECTIONS("the leader changes often"),
    /** The member votes. */
    VOTE("the member does not vote"),
    /** The other members are connected. */
    PEERS("the member is not connected to all others"),
    /** Entries are replicated and applied in time. */
    LAG("the member or one of its followers lags"),
    /** The disks have room. */
    DISK("a disk of the member is full, or nearly full"),
    /** Forces of the log are quick. */
    FSYNC("the disk of the member is slow"),
    /** No data was found damaged. */
    DATA("the member has data that it cannot read, or has set aside"),
    /** The database is well within its quota. */
    SPACE("the database of the member is near its quota"),
    /** No alarm is raised. */
    ALARMS("an alarm is raised, and the cluster refuses writes"),
    /** Certificates and authorities are valid, and stay so for a while. */
    CERTIFICATES("a certificate of the member is invalid, or expires soon"),
    /** The process runs without long pauses. */
    PAUSES("the process of the member has stood still"),
    /** All members know the same version of commands and state. */
    VERSIONS("the members run different versions"),
    /** Clients get their turns soon, and none is refused. */
    LOAD("the member makes clients wait, or refuses them"),
    /** A standby keeps up with its source, and no other cluster has the read-only roles of one. */
    STANDBY("the cluster is a standby, or a copy of one, and may be behind its source");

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
