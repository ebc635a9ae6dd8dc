// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.replication;

import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import picocli.CommandLine.TypeConversionException;

/**
 * A system to measure, or another build of Jangada's library. Immutable.
 *
 * @param name its name in the table
 * @param jars the library's jars of the other build; empty for this build
 */
record Contender(String name, ReplicationSystem system, List<Path> jars) {

    private static final List<String> MODULES = List.of("raft", "wal", "network", "raftnode");

    Contender {
        jars = List.copyOf(jars);
    }

    /** Reads the name of a system, or {@code NAME=DIRECTORY}. */
    static Contender parse(String text) throws IOException {
        String[] parts = text.split("=", 2);
        if (parts.length == 2) {
            return new Contender(parts[0], ReplicationSystem.JANGADA, jarsIn(Path.of(parts[1])));
        }
        for (ReplicationSystem system : ReplicationSystem.values()) {
            if (system.name().equalsIgnoreCase(text)) {
                return new Contender(text.toLowerCase(Locale.ROOT), system, List.of());
            }
        }
        throw new TypeConversionException(text + " is neither NAME=DIRECTORY nor one of "
                + List.of(ReplicationSystem.values()));
    }

    /* Without this check, the JVM would silently take a missing module from this build. */
    private static List<Path> jarsIn(Path directory) throws IOException {
        List<Path> jars = new ArrayList<>();
        for (String module : MODULES) {
            String glob = "jangada-" + module + "{,-[0-9]*}.jar";
            int before = jars.size();
            try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, glob)) {
                found.forEach(jars::add);
            }
            if (jars.size() != before + 1) {
                throw new TypeConversionException(directory + " has " + (jars.size() - before)
                        + " jars of jangada-" + module + " instead of 1");
            }
        }
        return jars;
    }

    /** The class path of its JVM: its jars, and then {@code shared}. */
    String classPath(String shared) {
        StringJoiner path = new StringJoiner(File.pathSeparator);
        jars.forEach(jar -> path.add(jar.toString()));
        return path.add(shared).toString();
    }
}
