// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.cli.Program;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The etcd with which the test compares Jangada.
 *
 * @param version its minor version, such as {@code 3.7}
 */
public record Counterpart(Path program, String version) {
    /** The versions whose differences {@link KnownDifference} lists. */
    private static final List<String> VERSIONS = List.of("3.4", "3.7");
    private static final Pattern VERSION = Pattern.compile("etcd Version: (\\d+\\.\\d+)\\.");

    /** The program that {@code -Djangada.etcd} names, or else the first etcd 3.4 or 3.7 on the PATH. */
    public static Optional<Counterpart> find() {
        String named = System.getProperty("jangada.etcd", "");
        if (!named.isEmpty()) {
            Optional<Counterpart> given = at(Path.of(named));
            assertThat(given)
                    .withFailMessage("-Djangada.etcd=%s must name an etcd of the versions %s",
                            named, VERSIONS)
                    .isPresent();
            return given;
        }
        for (String folder : System.getenv().getOrDefault("PATH", "").split(File.pathSeparator,
                -1)) {
            Optional<Counterpart> found = at(Path.of(folder, "etcd"));
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    private static Optional<Counterpart> at(Path program) {
        if (!Files.isRegularFile(program) || !Files.isExecutable(program)) {
            return Optional.empty();
        }
        return of(program,
                Program.run(Map.of(), List.of(program.toString(), "--version")).output());
    }

    /** Reads the output of {@code --version}. Jangada's own {@code etcd} prints 3.7 too, but a comparison with it would prove nothing. */
    static Optional<Counterpart> of(Path program, String output) {
        Matcher version = VERSION.matcher(output);
        return version.lookingAt() && VERSIONS.contains(version.group(1))
                && !output.contains("Jangada")
                        ? Optional.of(new Counterpart(program, version.group(1)))
                        : Optional.empty();
    }

    /** Whether this etcd differs from Jangada in that way. */
    boolean has(KnownDifference difference) {
        return version.equals("3.4") || difference.holdsFor37();
    }
}
