// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import io.jangada.api.election.ElectionGrpc;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.lock.LockGrpc;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The limits for clients of a member. Immutable.
 *
 * @param connectionsMax open connections, on all client URLs together
 * @param rangesWaitingMax ranges and hashes that wait for a reader thread
 * @param responseBytesMax heap memory for answers that clients have not received yet; above it, reads are refused
 * @param stallTimeout an answer or a backup is ended after this time if the client reads nothing; 0 for never
 * @param streamResetsMax streams that a client may reset in {@link #RESETS_SECONDS}; 0 for no limit
 * @param userRequestsPerSecond requests of each user; 0 for no limit
 * @param methodRequestsPerSecond requests of each method, by its name without the service, such as {@code Range}; methods that are missing
 *     have no limit
 * @param warningRequestDuration a request that takes longer is logged
 */
public record ClientLimits(int connectionsMax, int rangesWaitingMax, long responseBytesMax,
        Duration stallTimeout, int streamResetsMax, int userRequestsPerSecond,
        Map<String, Integer> methodRequestsPerSecond, Duration warningRequestDuration) {

    /** The period in which resets are counted. */
    public static final int RESETS_SECONDS = 30;

    /** The defaults of the flags. */
    public static final ClientLimits DEFAULT = new ClientLimits(32_768, 65_536,
            Runtime.getRuntime().maxMemory() / 4, Duration.ofMinutes(1), 0, 0, Map.of(),
            Duration.ofMillis(300));

    public ClientLimits {
        methodRequestsPerSecond = Map.copyOf(methodRequestsPerSecond);
        if (connectionsMax < 1 || rangesWaitingMax < 1 || responseBytesMax < 1
                || stallTimeout.isNegative() || streamResetsMax < 0 || userRequestsPerSecond < 0
                || methodRequestsPerSecond.values().stream().anyMatch(rate -> rate < 1)) {
            throw new IllegalArgumentException("a client limit is out of range: connectionsMax ("
                    + connectionsMax + "), rangesWaitingMax (" + rangesWaitingMax
                    + "), responseBytesMax (" + responseBytesMax + ") and methodRequestsPerSecond ("
                    + methodRequestsPerSecond + ") must be positive; stallTimeout (" + stallTimeout
                    + "), streamResetsMax (" + streamResetsMax + ") and userRequestsPerSecond ("
                    + userRequestsPerSecond + ") must not be negative");
        }
    }

    /* The methods that can be limited: all methods of etcd's services. */
    private static Set<String> methods() {
        return Stream.of(KVGrpc.getServiceDescriptor(), WatchGrpc.getServiceDescriptor(),
                LeaseGrpc.getServiceDescriptor(), ClusterGrpc.getServiceDescriptor(),
                MaintenanceGrpc.getServiceDescriptor(), AuthGrpc.getServiceDescriptor(),
                LockGrpc.getServiceDescriptor(), ElectionGrpc.getServiceDescriptor())
                .flatMap(service -> service.getMethods().stream())
                .map(method -> String.valueOf(method.getBareMethodName()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Parses the flags.
     *
     * @throws ConfigException if a flag is malformed or out of range
     */
    static ClientLimits of(FlagValues flags) throws ConfigException {
        long bytes = flags.number("max-pending-response-bytes");
        Map<String, Integer> rates = rates(flags.text("rate-limit-methods"));
        return new ClientLimits(size(flags, "max-client-connections", 1),
                size(flags, "max-waiting-ranges", 1),
                atLeast("max-pending-response-bytes", 0, bytes) == 0
                        ? DEFAULT.responseBytesMax
                        : bytes,
                flags.duration("client-stall-timeout"), size(flags, "max-stream-resets", 0),
                size(flags, "rate-limit-per-user", 0), rates,
                flags.duration("warning-unary-request-duration"));
    }

    private static int size(FlagValues flags, String name, int min) throws ConfigException {
        return (int) atLeast(name, min, flags.size(name));
    }

    private static long atLeast(String flag, long min, long value) throws ConfigException {
        if (value < min) {
            throw new ConfigException("--" + flag + " is " + value + ", must be at least " + min);
        }
        return value;
    }

    private static Map<String, Integer> rates(String text) throws ConfigException {
        Map<String, Integer> rates = new TreeMap<>();
        if (text.isBlank()) {
            return rates;
        }
        Set<String> methods = methods();
        for (String part : text.split(",", -1)) {
            String[] sides = part.strip().split("=", 2);
            if (sides.length < 2 || sides[0].isEmpty()) {
                throw new ConfigException("--rate-limit-methods: \"" + part
                        + "\" must have the form METHOD=REQUESTS_PER_SECOND, such as Range=1000");
            }
            if (!methods.contains(sides[0])) {
                throw new ConfigException("--rate-limit-methods: there is no method \"" + sides[0]
                        + "\"; methods are " + String.join(", ", methods));
            }
            long rate = atLeast("rate-limit-methods: " + sides[0], 1,
                    GoValues.number("--rate-limit-methods", sides[1].strip()));
            rates.put(sides[0], Math.clamp(rate, 1, Integer.MAX_VALUE));
        }
        return rates;
    }
}
