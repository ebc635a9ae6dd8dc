// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import java.util.List;
import java.util.stream.Stream;

/** The way in which a member without data finds the initial members. Immutable. */
public sealed interface Bootstrap {
    /** {@code --initial-cluster} lists them. */
    record InitialCluster() implements Bootstrap {}

    /** A registry in another etcd, where all of them register. */
    record Registry(RegistryConfig config) implements Bootstrap {}

    /**
     * SRV records in the DNS.
     *
     * @param domain of the records
     * @param suffix of the service's name; may be empty
     */
    record Dns(String domain, String suffix) implements Bootstrap {}

    /**
     * Parses {@code flags}.
     *
     * @throws ConfigException if they name several ways, or one incompletely
     */
    static Bootstrap of(FlagValues flags) throws ConfigException {
        String domain = flags.text("discovery-srv");
        boolean usesRegistry = isGiven(flags, "discovery-token")
                || isGiven(flags, "discovery-endpoints");
        List<String> given = Stream
                .of("initial-cluster", "discovery-token", "discovery-endpoints", "discovery-srv")
                .filter(name -> isGiven(flags, name)).map(name -> "--" + name).toList();
        if (given.size() > (usesRegistry ? 2 : 1)) {
            throw new ConfigException(String.join(", ", given)
                    + " cannot be combined: choose one way to find the initial members");
        }
        String fallback = flags.text("discovery-fallback");
        boolean isIgnored = fallback.equals("proxy") && !usesRegistry;
        if (!fallback.equals("exit") && !isIgnored) {
            throw new ConfigException(
                    "--discovery-fallback is \"" + fallback + "\", must be \"exit\"");
        }
        if (usesRegistry) {
            return new Registry(RegistryConfig.of(flags));
        }
        return domain.isEmpty()
                ? new InitialCluster()
                : new Dns(domain, flags.text("discovery-srv-name"));
    }

    private static boolean isGiven(FlagValues flags, String name) {
        return !flags.text(name).isEmpty();
    }
}
