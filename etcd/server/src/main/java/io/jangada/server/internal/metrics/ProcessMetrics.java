// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.metrics;

import com.sun.management.UnixOperatingSystemMXBean;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalDouble;

/** Metrics of this process that Prometheus' Java library lacks. Omits those that the system does not provide. Stateless. */
final class ProcessMetrics {
    private static final Path LIMITS = Path.of("/proc/self/limits");
    private static final Path TRAFFIC = Path.of("/proc/self/net/netstat");
    private static final String ADDRESS_SPACE = "Max address space";
    /** Go's library reports this value if there is no limit. */
    private static final double UNLIMITED = 0x1p64;

    private ProcessMetrics() {}

    static void register(PrometheusRegistry registry) {
        if (ManagementFactory
                .getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            GaugeWithCallback.builder().name("os_fd_used").help("Open file descriptors.")
                    .callback(gauge -> gauge.call((double) system.getOpenFileDescriptorCount()))
                    .register(registry);
            GaugeWithCallback.builder().name("os_fd_limit").help("File descriptor limit.")
                    .callback(gauge -> gauge.call((double) system.getMaxFileDescriptorCount()))
                    .register(registry);
        }
        GaugeWithCallback.builder().name("process_virtual_memory_max_bytes")
                .help("Maximum virtual memory of the process, in bytes.")
                .callback(gauge -> addressSpaceMax().ifPresent(gauge::call)).register(registry);
        CounterWithCallback.builder().name("process_network_receive_bytes_total")
                .help("Bytes received in the process's network namespace.")
                .callback(counter -> traffic("InOctets").ifPresent(counter::call))
                .register(registry);
        CounterWithCallback.builder().name("process_network_transmit_bytes_total")
                .help("Bytes sent from the process's network namespace.")
                .callback(counter -> traffic("OutOctets").ifPresent(counter::call))
                .register(registry);
    }

    private static OptionalDouble addressSpaceMax() {
        return lines(LIMITS).stream().filter(line -> line.startsWith(ADDRESS_SPACE))
                .map(line -> line.substring(ADDRESS_SPACE.length()).strip().split("\\s+", 2)[0])
                .mapToDouble(soft -> soft.equals("unlimited")
                        ? UNLIMITED
                        : Double.parseDouble(soft))
                .findFirst();
    }

    /** Reads a value from two lines, one with the names and one with the values. */
    private static OptionalDouble traffic(String name) {
        List<String[]> found = lines(TRAFFIC).stream().filter(line -> line.startsWith("IpExt:"))
                .map(line -> line.split(" ", -1)).toList();
        int at = found.size() == 2 ? Arrays.asList(found.getFirst()).indexOf(name) : -1;
        return at < 0 || at >= found.getLast().length
                ? OptionalDouble.empty()
                : OptionalDouble.of(Double.parseDouble(found.getLast()[at]));
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException _) {
            return List.of();
        }
    }
}
