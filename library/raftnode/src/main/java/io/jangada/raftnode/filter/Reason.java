// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.filter;

import java.util.Locale;

/** Why the {@link MessageFilter} drops or rewrites a message. Metrics show the labels; docs/internals/protocol.md lists them. */
public enum Reason {
    /** The group has stopped, and takes no snapshot. */
    STOPPED,
    /** The snapshot is for another member, or another host sends it on behalf of the leader. */
    MISADDRESSED,
    /** The sender runs another group with the same number. */
    OTHER_GENERATION,
    /** The sender has another history ID. Or it leads or campaigns, although this member is the only voter or was left behind. */
    OTHER_HISTORY,
    /** The sender runs on a directory that lacks the run that this member has recorded for it. */
    REFUSED_RUN,
    /** A sole founder on an empty directory may lead in its old term again. Its former followers still forward their requests to it. */
    NOT_A_MEMBER,
    /** The sender leads or campaigns, and its report does not show this member's history. Or it may be about to prove a loss. */
    UNPROVEN_HISTORY,
    /** This member has lost data, and takes nothing before its demotion is committed and its old data is set aside. */
    AWAITS_REPAIR,
    /** The sender or a running voter has founded the group with other members. The majorities of two lists need not overlap. */
    OTHER_MEMBER_LIST,
    /** The sender has not checked this member for lost data. It may be the only peer that knows of a loss. */
    NOT_CHECKED,
    /** The sender may have lost promises, or a repair has replaced its log. */
    UNPROVEN_LOG,

    // The remaining reasons are about the content.

    /** Too many entries wait for this host's disk. A leader's window limits only its own group. The leader sends the entries again. */
    BACKLOG,
    /** This member has no committed entry, and does not know yet whether its member list is the leader's. */
    UNCHECKED_MEMBER_LIST,
    /** This member has no committed entry, and needs a snapshot: for the true members, or for its repair. */
    NEEDS_SNAPSHOT,
    /** The heartbeat's commit index may stem from the acknowledgements of another process of this member. */
    UNPROVEN_COMMIT,
    /** If this proposal came into the log, every member would stop, again after each restart. */
    UNKNOWN_FORMAT,
    /** This member leads, but refuses commands because of full disks. */
    DISK_FULL,
    /** A snapshot has come without its file. */
    NO_SNAPSHOT_FILE;

    private final String label = name().toLowerCase(Locale.ROOT).replace('_', '-');

    /** Whether this member listens to the sender, and only this message is of no use. */
    public boolean isAboutContent() {
        return compareTo(BACKLOG) >= 0;
    }

    /** The name in metrics, such as {@code refused-run}. */
    public String label() {
        return label;
    }
}
