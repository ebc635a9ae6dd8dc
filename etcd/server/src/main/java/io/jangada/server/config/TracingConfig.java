// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import java.util.Optional;

/**
 * The settings for OpenTelemetry: etcd's flags for distributed tracing, parsed and checked. Immutable.
 *
 * @param collector receives the spans by gRPC
 * @param serviceName the member's service in the spans
 * @param instanceId tells the members of a service apart
 * @param samplesPerMillion the share of the calls to trace, of those whose clients have not decided it
 */
public record TracingConfig(ServerUrl collector, String serviceName, String instanceId,
        int samplesPerMillion) {

    /** The rate at which a member traces every call. */
    public static final int MILLION = 1_000_000;

    /**
     * The settings of {@code flags}; empty if tracing is off. The other flags may then have any value, as in etcd.
     *
     * @throws ConfigException if the address or the rate is invalid
     */
    public static Optional<TracingConfig> of(FlagValues flags) throws ConfigException {
        if (!flags.bool("enable-distributed-tracing")) {
            return Optional.empty();
        }
        long rate = flags.number("distributed-tracing-sampling-rate");
        if (rate < 0 || rate > MILLION) {
            throw new ConfigException(
                    "--distributed-tracing-sampling-rate is " + rate + ", must be between 0 and "
                            + MILLION);
        }
        String instanceId = flags.text("distributed-tracing-instance-id");
        return Optional.of(new TracingConfig(collector(flags.text("distributed-tracing-address")),
                flags.text("distributed-tracing-service-name"),
                instanceId.isEmpty() ? flags.text("name") : instanceId, (int) rate));
    }

    private static ServerUrl collector(String address) throws ConfigException {
        try {
            return ServerUrl.parse("--distributed-tracing-address", "http://" + address);
        } catch (ConfigException _) {
            throw new ConfigException(
                    "--distributed-tracing-address is \"" + address + "\", must be host:port");
        }
    }
}
