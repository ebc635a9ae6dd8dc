// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every link from a page to a file or a heading of this project has an existing target. */
class LinksTest {
    private static final Pattern LINK = Pattern
            .compile("\\]\\((?!https?://)([^)#\\s]*)(?:#([^)\\s]+))?\\)");

    @Test
    void everyLinkLeadsToAFileOrHeading() throws IOException {
        List<Path> pages = pages();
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

    /** The pages at the root, in modules and examples, and below {@code docs}. */
    private static List<Path> pages() throws IOException {
        try (Stream<Path> near = Files.walk(Checkout.ROOT, 3);
                Stream<Path> documents = Files.walk(Checkout.ROOT.resolve("docs"))) {
            return Stream.concat(near, documents).map(Path::normalize)
                    .filter(path -> path.toString().endsWith(".md")).distinct().sorted().toList();
        }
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
        return Files.readString(page).replaceAll("(?ms)^```.*?^```$", "");
    }
}
