// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import java.time.Duration;

/** What a leader knows of another member. Immutable. Only Jangada implements this interface. */
public interface FollowerDetails {
    /** The member's ID. */
    long memberId();

    /** The index up to which the member has stored the leader's log; 0 if this leader does not know it yet. */
    long match();

    /** The number of entries in the leader's log that the member may lack. */
    long lagEntries();

    /** The time since the leader last heard the member, or since it became the leader or added the member. It is exact to an election timeout. */
    Duration sinceContact();
}
