// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each limit in docs/reference/limits.md and verification/archtest/limits.md has tests, which exist. */
class LimitsPageTest {
    private static final String HEAD = "| limit |";
    /** The number of parts of a row that has only a limit and its tests, after a split at the bars. */
    private static final int SHORT_CELLS = 4;

    @Test
    void everyLimitNamesTestsThatExist() throws IOException {
        NamedTests tests = NamedTests.read();
        List<String[]> rows = rows(Path.of("limits.md"));
        assertThat(rows).hasSizeGreaterThan(80);
        for (String[] row : rows) {
            assertThat(tests.checked(row[row.length - 2])).as("tests of the limit:%s", row[1])
                    .isPositive();
        }
    }

    @Test
    void bothPagesHaveTheLimitsThatUsersMeet() throws IOException {
        assertThat(rows(Path.of("limits.md")).stream().filter(row -> row.length == SHORT_CELLS)
                .map(row -> row[1]))
                .containsExactlyElementsOf(rows(Path.of("../../docs/reference/limits.md")).stream()
                        .map(row -> row[1]).toList());
    }

    /** The cells of each row in the tables of limits. */
    private static List<String[]> rows(Path page) throws IOException {
        List<String[]> rows = new ArrayList<>();
        boolean isInTable = false;
        for (String line : Files.readAllLines(page)) {
            isInTable = line.startsWith(HEAD) || (isInTable && line.startsWith("|"));
            if (isInTable && !line.startsWith(HEAD) && !line.startsWith("|---")) {
                rows.add(line.split("\\|", -1));
            }
        }
        return rows;
    }
}
