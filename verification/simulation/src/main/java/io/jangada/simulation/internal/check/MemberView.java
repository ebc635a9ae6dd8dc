// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import io.jangada.raftnode.RaftStatus;
import io.jangada.simulation.internal.kit.DurableLog;
import java.util.Optional;

/** Gives the checks access to the members' status and disks. */
public interface MemberView {
    /**
     * Returns the member's status after its last event loop task, or nothing if its process does
     * not run. The messages that the member is sending now may be newer.
     */
    Optional<RaftStatus> status(long member);

    /** Whether the member's disk was ever full, has failed a call, or has lost data. */
    boolean hadDiskFault(long member);

    /**
     * Returns the log that would remain if the machine crashed now and lost everything that was not
     * forced. Returns nothing if the disk has lost other data already.
     *
     * @throws BrokenPromise if that log would be unreadable
     */
    Optional<DurableLog> afterCrash(long member);
}
