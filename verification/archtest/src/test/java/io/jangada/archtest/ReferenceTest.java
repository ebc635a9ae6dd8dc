// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The generated parts of the manual match the code. With {@code -Djangada.generate}, these tests write them. */
@Tag("slow")
class ReferenceTest {
    private static final String BEGIN = "<!-- Generated from the code by verification/reference. Do not edit this part. -->\n\n";
    private static final String END = "\n\n<!-- End of the generated part. -->";

    @Test
    void thePageOfFlagsIsCurrent() throws IOException {
        assertCurrent("docs/reference/flags.md", FlagsReference.text());
    }

    @Test
    void thePageOfCommandsIsCurrent() throws IOException {
        assertCurrent("docs/reference/commands.md", CommandsReference.text());
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc, for the metrics of the process")
    void thePageOfMetricsIsCurrent() throws Exception {
        assertCurrent("docs/reference/metrics.md", MetricsReference.text());
    }

    @Test
    void thePageOfTagsIsCurrent() throws Exception {
        assertCurrent("docs/reference/protocol-tags.md", TagsReference.text());
    }

    @Test
    void theTableOfHealthChecksIsCurrent() throws IOException {
        assertCurrent("docs/server/monitoring.md", ChecksReference.text());
    }

    @Test
    void thePageOfAlertsIsCurrent() throws IOException {
        assertCurrent("docs/reference/alerts.md", AlertsReference.text());
    }

    @Test
    void thePageOfPackagesIsCurrent() throws IOException {
        assertCurrent("docs/reference/packages.md", PackagesReference.text());
    }

    @Test
    void theTableOfReleasesIsCurrent() throws IOException {
        assertCurrent("docs/upgrading.md",
                Markdown.table(List.of("release", "commit", "cluster version"),
                        Checkout.releases().stream().map(release -> List.of(release.name(),
                                release.shortCommit(), release.rulesVersion()))));
    }

    private static void assertCurrent(String name, String generated) throws IOException {
        Path file = Checkout.ROOT.resolve(name);
        String page = Files.readString(file);
        assertThat(page).as("the marks in %s", name).containsSubsequence(BEGIN, END);
        String current = page.substring(0, page.indexOf(BEGIN)) + BEGIN + generated.strip()
                + page.substring(page.indexOf(END));
        if (System.getProperty("jangada.generate") != null) {
            Files.writeString(file, current);
        }
        assertThat(file).as("%s is stale: run verification/reference", name).hasContent(current);
    }
}
