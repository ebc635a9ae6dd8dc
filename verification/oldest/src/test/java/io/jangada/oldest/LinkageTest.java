// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.oldest;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.java17.Linkage;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The oldest dependencies have all that the libraries use, also on paths that no other test takes. */
class LinkageTest {
    /** These classes first check that the application has the newer version. */
    private static final String GUARDED = "io/jangada/(.*/FieldLog(\\$Slf4j2)? uses org/slf4j/"
            + "|.*/(NettyLoops|TcpRuntime) uses io/netty/channel/).*";

    private final List<String> missing = new ArrayList<>();
    private int classCount;

    @Test
    void everyUseHasItsTarget() throws IOException {
        try (Linkage linkage = new Linkage(getClass().getClassLoader())) {
            for (String entry : System.getProperty("java.class.path").split(File.pathSeparator,
                    -1)) {
                if (entry.endsWith(".jar")) {
                    try (FileSystem jar = FileSystems.newFileSystem(Path.of(entry))) {
                        check(jar.getPath("/"), linkage);
                    }
                } else {
                    check(Path.of(entry), linkage);
                }
            }
        }

        assertThat(classCount).isGreaterThan(2_000);
        assertThat(missing).as("proves the old SLF4J")
                .anyMatch(use -> use.contains("Logger.atWarn"));
        assertThat(missing).filteredOn(use -> !use.matches(GUARDED)).isEmpty();
    }

    private void check(Path root, Linkage linkage) throws IOException {
        Path ours = root.resolve("io/jangada");
        if (Files.exists(ours)) {
            try (Stream<Path> files = Files.walk(ours)) {
                for (Path file : files.filter(one -> one.toString().endsWith(".class")).toList()) {
                    missing.addAll(linkage.missing(Files.readAllBytes(file)));
                    classCount++;
                }
            }
        }
    }
}
