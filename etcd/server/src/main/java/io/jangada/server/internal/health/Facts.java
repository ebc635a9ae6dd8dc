// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.raftnode.status.internal.MemberProblem.DiskFull;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Everything that a member has observed of itself, at the time {@code now}. Immutable.
 *
 * @param version the version of commands and state that the member knows
 * @param elections the new leaders that the member has seen within {@link QuorumFindings#ELECTIONS_TIME}
 * @param pause the latest long pause of the process within {@link History#MEMORY}; zero if there was none
 */
record Facts(long id, String name, int version, Duration electionTimeout, Instant now,
        GroupFacts group, int elections, OriginFacts origin, List<PeerFacts> peers, DiskFacts disk,
        StoreFacts store, StandbyFacts standby, List<TlsFacts> tls, Duration pause,
        LoadFacts load) {

    /** The judgement. It depends on these facts alone. */
    Report judge() {
        List<Finding> found = new ArrayList<>(group.judge(this));
        QuorumFindings.elections(name, elections).ifPresent(found::add);
        found.addAll(origin.judge(name));
        peers.forEach(peer -> found.addAll(peer.judge(name, version)));
        found.addAll(disk.judge(name, group.isFull(DiskFull::lacksRoom)));
        found.addAll(store.judge(name));
        found.addAll(standby.judge(name));
        tls.forEach(side -> found.addAll(side.judge(name, now)));
        found.addAll(load.judge(name));
        if (!pause.isZero()) {
            found.add(Finding.warning(Check.PAUSES,
                    "the process of " + name + " paused for " + Spans.text(pause)
                            + " in the last minute",
                    "If jvm_gc_collection_seconds grew by a similar amount, increase the heap, for example with"
                            + " JANGADA_SERVER_JAVA_OPTS=-Xmx2g."
                            + " Otherwise look for swapping, CPU throttling, or an overloaded machine."));
        }
        return Report.of(id, new Report.Lineage(origin.own(), standby.source()), found,
                tls.stream().flatMap(side -> side.expiries(now)).toList());
    }
}
