// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * etcd's feature gates, in the form {@code Name=true,Name=false}. Most have no effect in Jangada. Immutable.
 *
 * @param values by name
 */
record FeatureGates(Map<String, Boolean> values) {
    /** The gates of etcd 3.7. AllAlpha and AllBeta stand for all gates of that stage. */
    private static final List<String> KNOWN = List.of("AllAlpha", "AllBeta", "CompactHashCheck",
            "FastLeaseKeepAlive", "InitialCorruptCheck", "LeaseCheckpoint",
            "LeaseCheckpointPersist", "PriorityRequest", "SetMemberLocalAddr",
            "StopGRPCServiceOnDefrag", "TxnModeWriteWithSharedBuffer");

    FeatureGates {
        values = Map.copyOf(values);
    }

    /**
     * Parses the flag.
     *
     * @throws ConfigException if a part is not {@code Name=bool}, or etcd has no such gate
     */
    static FeatureGates parse(String text) throws ConfigException {
        Map<String, Boolean> values = new TreeMap<>();
        for (String part : text.split(",", -1)) {
            if (part.isBlank()) {
                continue;
            }
            int equals = part.indexOf('=');
            if (equals <= 0) {
                throw new ConfigException(
                        "--feature-gates: \"" + part
                                + "\" must have the form Name=true or Name=false");
            }
            String name = part.substring(0, equals).strip();
            if (!KNOWN.contains(name)) {
                throw new ConfigException("--feature-gates: there is no gate \"" + name
                        + "\"; gates are " + String.join(", ", KNOWN));
            }
            values.put(name,
                    GoValues.bool("--feature-gates", part.substring(equals + 1).strip()));
        }
        FeatureGates gates = new FeatureGates(values);
        if (gates.isOn("LeaseCheckpointPersist") && !gates.isOn("LeaseCheckpoint")) {
            throw new ConfigException("--feature-gates: LeaseCheckpointPersist requires"
                    + " LeaseCheckpoint");
        }
        return gates;
    }

    /** Whether the gate {@code name} of the alpha stage is on: by its own name, or by AllAlpha. */
    boolean isOn(String name) {
        return values.getOrDefault(name, values.getOrDefault("AllAlpha", false));
    }
}
