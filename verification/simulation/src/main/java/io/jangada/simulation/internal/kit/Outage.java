// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.kit;

import io.jangada.simulation.Fault;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** A way in which a sleeping group loses its leader. */
public enum Outage {
    /** The machine crashes, and its peers hear nothing. */
    CRASH(Fault.CRASH),
    /** The process ends, and its peers hear that it is gone. */
    KILL(Fault.KILL),
    /** The machine crashes, and is back before its peers miss it. */
    QUICK_RESTART(Fault.CRASH),
    /** The process stands still. */
    PAUSE(Fault.PAUSE),
    /** The process and its clock stand still. */
    SUSPENSION(Fault.SUSPEND),
    /** The host hears its peers, but they do not hear it. */
    OUTGOING_CUT(Fault.PARTITION),
    /** The peers hear the host, but it does not hear them. */
    INCOMING_CUT(Fault.PARTITION),
    /** All links of the host are cut. */
    ISOLATION(Fault.PARTITION),
    /** The leader stops one group, and its host goes on. */
    GROUP_STOP(Fault.KILL);

    private final Fault fault;

    Outage(Fault fault) {
        this.fault = fault;
    }

    public static List<Outage> allowedBy(Set<Fault> faults) {
        return Stream.of(values()).filter(outage -> faults.contains(outage.fault)).toList();
    }

    public boolean hitsOneGroup() {
        return this == GROUP_STOP;
    }

    public boolean cutsLinks() {
        return fault == Fault.PARTITION;
    }
}
