// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import java.util.List;
import java.util.Map;
import java.util.Set;

/** The writes by which a target follows its source. Jangada has a service for them; etcd gets ordinary requests. */
sealed interface Target permits JangadaTarget, EtcdTarget {

    /** Keeps other writers out, and lets this one in. */
    void begin(Standing standing);

    /** Brings the target to the revision of a new snapshot, since a replay cannot. */
    void fill(String reason);

    /** Applies the first of {@code steps}, or more of them, or only frees space for them; returns how many. Applies none that the target has. */
    int replay(List<Step> steps);

    /** Whether the target survives the source's last compaction, which is at {@code revision}. It must have reached that revision. */
    boolean canCompact(long revision);

    void compact(long revision);

    /** Revokes those of the {@code ended} leases that have no keys, and then grants leases with these TTLs in seconds. */
    void changeLeases(Map<Long, Long> granted, Set<Long> ended);

    /** Whether the target has the current users and roles of the source. */
    boolean hasUsers();

    void copyUsers();

    /** Does the work for some revisions with values of {@code valueBytes}, and changes nothing. Returns how many. */
    int trial(int valueBytes);
}
