// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A row of a table in docs/server/troubleshooting.md. Immutable.
 *
 * @param messages quoted in its first column
 * @param diagnosis its second column: what the doctor says
 */
record PageRow(List<String> messages, String diagnosis) {
    private static final Path PAGE = Path.of("../../docs/server/troubleshooting.md");
    private static final Pattern QUOTED = Pattern.compile("`([^`]+)`");

    /** The rows of all tables, without their headings. */
    static List<PageRow> all() throws IOException {
        List<String> lines = Files.readAllLines(PAGE);
        return IntStream.range(0, lines.size())
                .filter(i -> lines.get(i).startsWith("| ") && lines.get(i - 1).startsWith("|"))
                .mapToObj(i -> lines.get(i).split("\\|", -1))
                .map(cells -> new PageRow(quotes(cells[1]), cells[2].strip())).toList();
    }

    static PageRow with(String message) throws IOException {
        return all().stream().filter(row -> row.messages.contains(message)).findFirst()
                .orElseThrow(() -> new AssertionError("no row has " + message));
    }

    private static List<String> quotes(String cell) {
        return QUOTED.matcher(cell).results().map(found -> found.group(1)).toList();
    }

    /** The words, one of which the doctor says about {@code message}; none if the page says that it finds nothing. */
    List<String> words(String message) {
        if (diagnosis.startsWith("nothing")) {
            return List.of();
        }
        List<String> words = diagnosis.equals("the same")
                ? List.of(message)
                : quotes(diagnosis);
        assertThat(words).as("the words in \"%s\"", diagnosis).isNotEmpty();
        return words;
    }

    /** Whether a line of {@code text} has {@code quote}, in which an ellipsis stands for any text. */
    static boolean isIn(String quote, String text) {
        return Pattern.compile(Stream.of(quote.split("…", -1)).map(Pattern::quote)
                .collect(Collectors.joining(".*"))).matcher(text).find();
    }
}
