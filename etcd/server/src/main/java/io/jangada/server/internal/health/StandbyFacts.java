// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.api.internal.StandbyRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What {@code jangada migrate} has stored in a member's cluster. Immutable.
 *
 * @param source the ID of the cluster that this standby follows; 0 for any other cluster
 * @param lag the time since the standby last had all revisions of its source; zero for any other cluster, and empty if it is unknown
 * @param hasEtcdGuard whether the roles came from an etcd that followed, by a restore or an import
 */
public record StandbyFacts(long source, Optional<Duration> lag, boolean hasEtcdGuard) {

    static final StandbyFacts NONE = new StandbyFacts(0, Optional.of(Duration.ZERO), false);
    private static final Duration LAG_MAX = Duration.ofMinutes(1);
    private static final String START = "Start jangada migrate follow, or check its output if it is already running.";

    /** The lag by {@code record}. A time in the future counts too, or a wrong clock could hide an outage. */
    public static Optional<Duration> lag(StandbyRecord record, Instant now) {
        if (record.getSource() == 0) {
            return NONE.lag;
        }
        long millis = record.getSourceMembers().getCurrentAtMillis();
        return millis == 0
                ? Optional.empty()
                : Optional.of(Duration.between(Instant.ofEpochMilli(millis), now).abs());
    }

    List<Finding> judge(String name) {
        if (hasEtcdGuard) {
            return List.of(Finding.warning(Check.STANDBY,
                    "all users except root have read-only roles, which apply when authentication is enabled. This"
                            + " cluster's data came from an etcd standby cluster, where jangada migrate had made"
                            + " the users read-only",
                    "If that standby's source cluster is lost, restore the users' original roles with: jangada migrate switch"
                            + " --without-source"
                            + " --dest-endpoints ENDPOINTS"));
        }
        if (lag.isEmpty()) {
            return List.of(Finding.warning(Check.STANDBY,
                    "the cluster is a standby, and may be behind its source cluster: jangada migrate follow has"
                            + " not yet reported that the two are in sync",
                    START + " Some earlier releases of that command send no progress reports, and must be upgraded."));
        }
        return lag.get().compareTo(LAG_MAX) < 0
                ? List.of()
                : List.of(Finding.warning(Check.STANDBY,
                        name + " belongs to a standby cluster. It was last known to be up to date with the source cluster "
                                + Spans.text(lag.get()) + " ago",
                        START + " If the output shows no lag, check that this member's clock matches the clock of"
                                + " the machine that runs jangada migrate follow."));
    }
}
