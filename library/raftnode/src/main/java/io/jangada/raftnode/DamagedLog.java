// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

/**
 * The reaction of a host that opens a damaged log, if the damage may affect entries that the member has
 * acknowledged. An I/O error is no damage: the host then does not open, and changes nothing.
 */
public enum DamagedLog {
    /** The host does not start and changes nothing. The error names the file and the offset. */
    REFUSE,
    /**
     * The host sets the log aside, and the other members repair this one. Meanwhile it neither
     * votes nor acknowledges entries. The leader makes it a learner, sends the entries that its
     * state machine lacks, and makes it a voter again. If this member is the
     * only voter of one of its groups, nobody can repair it: the host then does as with
     * {@link #REFUSE}.
     */
    REJOIN
}
