// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.ports;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Divides the file descriptors of this process between its parts. Clients never get those that the member itself needs: without a free one,
 * it could not continue its log or its database (etcd: reservedInternalFDNum). Immutable.
 *
 * @param max the limit of the process
 */
public record Descriptors(long max) {
    /** Reserved for the program, the log, the other members, backups, and connections that are refused. */
    private static final int RESERVED = 256;
    private static final int TABLES_MIN = 32;
    private static final int TABLES_USUAL = 512;
    /** A store of 20 GB has about a thousand files, and reads of values use all of them. */
    private static final int TABLES_MAX = 4_096;
    private static final int METRICS_MAX = 256;
    private static final int CLIENTS_MIN = 16;
    private static final Path LIMITS = Path.of("/proc/self/limits");
    private static final Pattern OPEN_FILES = Pattern.compile("Max open files +(\\d+)");

    /** The descriptors of this process. */
    public static Descriptors ofProcess() {
        try {
            if (Files.isReadable(LIMITS)) { // Much faster than the JVM's management beans.
                Matcher found = OPEN_FILES.matcher(Files.readString(LIMITS));
                return new Descriptors(
                        found.find() ? Long.parseLong(found.group(1)) : Long.MAX_VALUE);
            }
        } catch (IOException _) {
            // The JVM has the limit, too.
        }
        return new Descriptors(ManagementFactory
                .getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                        ? system.getMaxFileDescriptorCount()
                        : Long.MAX_VALUE);
    }

    /** The number for the database's files. The database opens and closes them as needed. */
    public int forTables() {
        return Math.clamp(max / 16, Math.clamp(max / 8, TABLES_MIN, TABLES_USUAL), TABLES_MAX);
    }

    /** The number for connections to {@code --listen-metrics-urls}. */
    int forMetrics() {
        return Math.clamp(max / 16, CLIENTS_MIN, METRICS_MAX);
    }

    /** The number for clients' connections. */
    public int forClients() {
        return Math.clamp(max - RESERVED - forTables() - forMetrics(), CLIENTS_MIN,
                Integer.MAX_VALUE);
    }
}
