// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** docs/reference/java-api.md lists the right packages. {@link ReleasedApiTest} would overlook a package that the page lacks. */
class ApiPageTest {
    private static final Pattern IMPORT = Pattern
            .compile("(?m)^import (?:static )?(io\\.jangada[a-z.]+)\\.[A-Z]");
    /** These generated messages are etcd's formats between members and on disk. */
    private static final List<String> NOT_FOR_CLIENTS = List.of("io.jangada.api.lease",
            "io.jangada.api.membership");

    @Test
    void aListedLibraryHidesAllItsOtherPackages(@TempDir Path directory) throws IOException {
        List<String> listed = ApiPage.libraries();
        List<String> roots = listed.stream().map(ApiPageTest::root).toList();

        assertThat(Jars.present(directory).packages())
                .filteredOn(name -> roots.contains(root(name)) && !NOT_FOR_CLIENTS.contains(name))
                .isNotEmpty().containsExactlyInAnyOrderElementsOf(listed);
    }

    /** Most builds leave out the integrations, so this reads their sources. */
    @Test
    void listsEachPackageOfTheIntegrations() throws IOException {
        Pattern source = Pattern.compile("/src/main/(?:java|kotlin)/(.*)/\\w+\\.(?:java|kt)$");

        assertThat(Checkout.files(Checkout.ROOT.resolve("integrations")).stream()
                .flatMap(file -> source.matcher(file.toUri().getPath()).results())
                .map(found -> found.group(1).replace('/', '.'))
                .filter(name -> !Jars.isInternal(name)).distinct())
                .containsExactlyInAnyOrderElementsOf(ApiPage.integrations());
    }

    @Test
    void theExamplesImportOnlyListedPackages() throws IOException {
        Set<String> imported = new TreeSet<>();
        for (Path file : Checkout.files(Checkout.ROOT.resolve("examples"))) {
            if (file.toString().endsWith(".java")) {
                IMPORT.matcher(Files.readString(file)).results()
                        .forEach(found -> imported.add(found.group(1)));
            }
        }

        assertThat(imported).isNotEmpty().isSubsetOf(Stream
                .concat(ApiPage.libraries().stream(), ApiPage.integrations().stream()).toList());
    }

    /** The first three parts of a package's name, such as {@code io.jangada.raft}. */
    private static String root(String packageName) {
        return packageName.replaceFirst("^(io\\.jangada\\.\\w+).*", "$1");
    }
}
