// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program that follows the manual of the last release still compiles and links, unless the changelog says what to change. */
@Tag("slow")
class ReleasedApiTest {
    @Test
    void theChangelogNamesEachBreakOfTheDocumentedApi(@TempDir Path directory) throws Exception {
        Checkout.Release release = Checkout.releases().getLast();
        ReleasedSources sources = ReleasedSources.read(release.commit());
        String kept = System.getProperty("compat.dir");
        Jars jars = kept == null
                ? sources.build(directory)
                : Jars.in(Checkout.ROOT.resolve(kept).resolve(release.shortCommit()));
        Set<Class<?>> api = sources.manual().api(jars.visibleTypes(ApiPage.libraries()).values());
        String changes = changesSince(release);

        assertThat(api).hasSizeGreaterThan(300);
        assertThat(new ApiChanges(api).between(jars, Jars.present(directory)))
                .filteredOn(broken -> !broken.isAnnouncedIn(changes))
                .as("undo each break, or add its name and its step to the table under \"Breaking\" in CHANGELOG.md")
                .isEmpty();
    }

    private static String changesSince(Checkout.Release release) throws IOException {
        String changelog = Files.readString(Checkout.ROOT.resolve("CHANGELOG.md"));
        int end = changelog.indexOf("\n## " + release.name());
        assertThat(end).as("the section of %s in CHANGELOG.md", release.name()).isPositive();
        return changelog.substring(0, end);
    }
}
