// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof.torture;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntFunction;

/**
 * Finds the member that opened a connection on loopback. The kernel's table of TCP sockets maps the connection's ports to a socket; the
 * open files of the processes show which process owns that socket. Thread-safe, because it has no state.
 */
final class Dialler {
    private static final List<Path> TABLES = List.of(Path.of("/proc/net/tcp"),
            Path.of("/proc/net/tcp6"));
    private static final int LOCAL = 1;
    private static final int REMOTE = 2;
    private static final int INODE = 9;

    private final int members;
    private final IntFunction<Optional<ProcessHandle>> processes;

    /**
     * Searches among the members of a cluster.
     *
     * @param processes gives the process of a member, if it is running
     */
    Dialler(int members, IntFunction<Optional<ProcessHandle>> processes) {
        this.members = members;
        this.processes = processes;
    }

    /** The member that has a connection from {@code localPort} to {@code remotePort}; {@link Links#UNKNOWN} if there is none. */
    int member(int localPort, int remotePort) {
        Optional<String> inode = TABLES.stream()
                .flatMap(table -> inode(table, localPort, remotePort).stream()).findFirst();
        if (inode.isEmpty()) {
            return Links.UNKNOWN;
        }
        String target = "socket:[" + inode.get() + "]";
        for (int member = 0; member < members; member++) {
            Optional<ProcessHandle> process = processes.apply(member);
            if (process.isPresent() && ownsSocket(process.get(), target)) {
                return member;
            }
        }
        return Links.UNKNOWN;
    }

    private static Optional<String> inode(Path table, int localPort, int remotePort) {
        try {
            return Files.readAllLines(table).stream().skip(1)
                    .map(line -> line.trim().split("\\s+", -1)).filter(row -> row.length > INODE)
                    .filter(row -> port(row[LOCAL]).equals(OptionalInt.of(localPort))
                            && port(row[REMOTE]).equals(OptionalInt.of(remotePort)))
                    .map(row -> row[INODE]).findFirst();
        } catch (IOException _) {
            return Optional.empty(); // The table does not exist: the system is not Linux or has no IPv6.
        }
    }

    private static OptionalInt port(String address) {
        int colon = address.lastIndexOf(':');
        return colon < 0
                ? OptionalInt.empty()
                : OptionalInt.of(Integer.parseInt(
                        address.substring(colon + 1).toLowerCase(Locale.ROOT), 16));
    }

    /** The process may be a launcher that started the server as its child. */
    private static boolean ownsSocket(ProcessHandle process, String target) {
        return ownsSocket(process.pid(), target)
                || process.descendants().anyMatch(child -> ownsSocket(child.pid(), target));
    }

    private static boolean ownsSocket(long pid, String target) {
        Path folder = Path.of("/proc", Long.toString(pid), "fd");
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
            for (Path file : files) {
                if (points(file, target)) {
                    return true;
                }
            }
        } catch (IOException | DirectoryIteratorException _) {
            return false; // The process has just ended.
        }
        return false;
    }

    private static boolean points(Path file, String target) {
        try {
            return Files.readSymbolicLink(file).toString().equals(target);
        } catch (IOException _) {
            return false; // The file was closed in the meantime.
        }
    }
}
