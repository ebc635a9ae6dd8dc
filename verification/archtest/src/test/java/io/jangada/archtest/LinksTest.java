// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every link from a page to a file or a heading of this project has an existing target. */
class LinksTest {
    private static final Path README = Checkout.ROOT.resolve("README.md");
    private static final Pattern SOURCE = Pattern
            .compile("[a-z-]+|.*\\.(java|js|bash|xml|yaml|tla|md)");
    private static final Pattern NAMED = Pattern
            .compile("(?<!\\w/)(docs/[\\w/-]+\\.md)(?:#([\\w-]+))?");
    private static final Pattern LINK = Pattern
            .compile("\\]\\((?!https?://)([^)#\\s]*)(?:#([^)\\s]+))?\\)");

    @Test
    void everyLinkLeadsToAFileOrHeading() throws IOException {
        List<Path> pages = Checkout.pages();
        assertThat(pages).hasSizeGreaterThan(20);
        List<String> broken = new ArrayList<>();
        for (Path page : pages) {
            for (MatchResult link : LINK.matcher(text(page)).results().toList()) {
                if (!leadsSomewhere(page, link)) {
                    broken.add(page + ": " + link.group());
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    /** Messages of the program name pages too, so this also checks the paths that users see. */
    @Test
    void everyPageThatTheSourcesNameExists() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path file : Checkout.files(Checkout.ROOT)) {
            if (SOURCE.matcher(String.valueOf(file.getFileName())).matches()) {
                for (MatchResult named : NAMED
                        .matcher(Files.readString(file, StandardCharsets.ISO_8859_1)).results()
                        .toList()) {
                    if (!leadsSomewhere(README, named)) {
                        broken.add(file + ": " + named.group());
                    }
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"server", "library", "reference", "internals", "adr"})
    void theIndexOfAFolderListsEachOfItsPages(String folder) throws IOException {
        Path index = Checkout.ROOT.resolve("docs").resolve(folder).resolve("README.md");
        assertThat(Checkout.files(Checkout.ROOT.resolve("docs").resolve(folder)))
                .filteredOn(page -> !page.equals(index))
                .isSubsetOf(LINK.matcher(text(index)).results()
                        .map(link -> index.resolveSibling(link.group(1))).toList());
    }

    private static boolean leadsSomewhere(Path page, MatchResult link) throws IOException {
        Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
        return Files.exists(target)
                && (link.group(2) == null || anchors(target).contains(link.group(2)));
    }

    /**
     * The anchors of the headings, as GitHub makes them: lower case, hyphens for spaces, and no
     * other punctuation.
     */
    private static List<String> anchors(Path page) throws IOException {
        return text(page).lines().filter(line -> line.matches("#+ .*"))
                .map(line -> line.replaceFirst("#+ ", "").toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\w -]", "").replace(' ', '-'))
                .toList();
    }

    /** The page without its code blocks, whose lines may look like links and headings. */
    private static String text(Path page) throws IOException {
        return Files.readString(page).replaceAll("(?ms)^ *```.*?^ *```$", "");
    }
}
