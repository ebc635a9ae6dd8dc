// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the parts of a generated page. Each block ends with an empty line. */
final class Markdown {
    private Markdown() {}

    static String section(String title, String blocks) {
        return "## " + title + "\n\n" + blocks;
    }

    static String table(List<String> heads, Stream<List<String>> rows) {
        return row(heads) + "|---".repeat(heads.size()) + "|\n"
                + rows.map(Markdown::row).collect(Collectors.joining()) + "\n";
    }

    private static String row(List<String> cells) {
        return cells.stream().map(cell -> cell.replace("|", "\\|"))
                .collect(Collectors.joining(" | ", "| ", " |\n"));
    }

    static String code(String text) {
        return text.isEmpty() ? "" : "`" + text + "`";
    }

    static String firstSentence(String text) {
        return text.split("(?<=\\.) ", 2)[0];
    }

    /** Puts a help text into one line, and escapes what Markdown would read as a tag or as emphasis. */
    static String plain(String text) {
        return text.strip().replaceAll("\\s+", " ").replaceAll("[<*\\\\]|\\b_", "\\\\$0");
    }
}
