// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** docs/reference/java-api.md says of each package that programs can see whether it is API. */
class ApiPageTest {
    /** The packages of the programs, which are no libraries. */
    private static final Pattern PROGRAM = Pattern
            .compile("io\\.jangada\\.(cli|proof|conformance|harness|stopwatch)\\b.*");

    @Test
    void listsEachVisiblePackageOnce(@TempDir Path directory) throws IOException {
        Set<String> visible = packagesOfIntegrations();
        visible.addAll(Jars.present(directory).packages());
        visible.removeIf(PROGRAM.asMatchPredicate());

        assertThat(Stream.concat(ApiPage.api().stream(), ApiPage.releasedWiring().stream()))
                .containsExactlyInAnyOrderElementsOf(visible);
    }

    /** Most builds leave out the integrations, so this reads their sources. */
    private static Set<String> packagesOfIntegrations() throws IOException {
        Pattern source = Pattern.compile("/src/main/(?:java|kotlin)/(.*)/\\w+\\.(?:java|kt)$");
        Set<String> packages = new TreeSet<>();
        for (Path module : Checkout.modules()) {
            if (Checkout.ROOT.resolve("integrations").equals(module.getParent())) {
                try (Stream<Path> files = Files.walk(module.resolve("src/main"))) {
                    files.flatMap(file -> source.matcher(file.toUri().getPath()).results())
                            .forEach(found -> packages.add(found.group(1).replace('/', '.')));
                }
            }
        }
        packages.removeIf(Jars::isInternal);
        return packages;
    }
}
