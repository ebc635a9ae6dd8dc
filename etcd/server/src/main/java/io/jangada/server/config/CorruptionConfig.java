// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import java.time.Duration;

/**
 * The comparison of the members' data. Immutable.
 *
 * @param initialCheck whether a member compares its data before it serves
 * @param checkTime between two comparisons that the leader requests; 0 for none
 * @param compactHashCheck whether the history is hashed at each compaction, and the hashes are compared
 * @param compactHashCheckTime between two of these comparisons
 * @param rebuild whether a member replaces its data by the other members' if its data differs
 */
public record CorruptionConfig(boolean initialCheck, Duration checkTime, boolean compactHashCheck,
        Duration compactHashCheckTime, boolean rebuild) {

    /** etcd's default: no comparisons. */
    public static final CorruptionConfig DEFAULT = new CorruptionConfig(false, Duration.ZERO,
            false, Duration.ofMinutes(1), false);

    /**
     * Parses the flags of etcd 3.7, its feature gates, and the older names.
     *
     * @throws ConfigException if a value is malformed or a time is negative
     */
    static CorruptionConfig of(FlagValues flags) throws ConfigException {
        FeatureGates gates = FeatureGates.parse(flags.text("feature-gates"));
        Duration compactTime = flags.duration("compact-hash-check-time");
        if (compactTime.compareTo(Duration.ZERO) <= 0) {
            throw new ConfigException("--compact-hash-check-time is " + compactTime.toMillis()
                    + " ms, must be above 0");
        }
        Duration time = flags.duration("corrupt-check-time");
        if (time.isNegative()) {
            throw new ConfigException(
                    "--corrupt-check-time is " + time.toMillis() + " ms, must be at least 0");
        }
        return new CorruptionConfig(
                gates.isOn("InitialCorruptCheck") || flags.bool("initial-corrupt-check"),
                time,
                gates.isOn("CompactHashCheck") || flags.bool("compact-hash-check-enabled"),
                compactTime, flags.bool("corrupt-member-rebuild"));
    }
}
