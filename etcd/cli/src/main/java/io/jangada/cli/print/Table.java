// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.print;

import io.jangada.toolclient.output.TerminalText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/**
 * A table in a frame. The headings are in capitals and centred; the cells are aligned to the right. Immutable.
 *
 * @param headings of the columns
 * @param rows each with a cell for every column
 */
public record Table(List<String> headings, List<List<String>> rows) {

    /**
     * Copies the lists, formats the headings, and makes each cell one line.
     *
     * @throws IllegalArgumentException if a row does not have one cell for each column
     */
    public Table {
        headings = headings.stream()
                .map(heading -> heading.replace('_', ' ').toUpperCase(Locale.ROOT)).toList();
        rows = rows.stream().map(row -> row.stream().map(TerminalText::line).toList()).toList();
        for (List<String> row : rows) {
            if (row.size() != headings.size()) {
                throw new IllegalArgumentException(
                        "internal error: a row has " + row.size() + " cells, but the table has "
                                + headings.size()
                                + " columns");
            }
        }
    }

    /** Adds the table to {@code lines}. */
    void printTo(Lines lines) {
        List<Integer> widths = widths();
        lines.line(frame(widths, "┌", "┬", "┐"))
                .line(line(headings, widths, Table::centred));
        if (!rows.isEmpty()) {
            lines.line(frame(widths, "├", "┼", "┤"));
        }
        rows.forEach(row -> lines.line(line(row, widths, Table::toTheRight)));
        lines.line(frame(widths, "└", "┴", "┘"));
    }

    private List<Integer> widths() {
        var widths = new ArrayList<Integer>();
        for (int column = 0; column < headings.size(); column++) {
            int width = length(headings.get(column));
            for (List<String> row : rows) {
                width = Math.max(width, length(row.get(column)));
            }
            widths.add(width);
        }
        return widths;
    }

    private static String frame(List<Integer> widths, String left, String between,
            String right) {
        return left + String.join(between,
                widths.stream().map(width -> "─".repeat(width + 2)).toList()) + right;
    }

    /** Aligns a text in a column. */
    private interface Alignment {
        String align(String text, int width);
    }

    private static String line(List<String> cells, List<Integer> widths, Alignment alignment) {
        var aligned = new ArrayList<>(Collections.nCopies(cells.size(), ""));
        for (int column = 0; column < cells.size(); column++) {
            aligned.set(column, alignment.align(cells.get(column), widths.get(column)));
        }
        return "│ " + String.join(" │ ", aligned) + " │";
    }

    private static String centred(String text, int width) {
        int gap = width - length(text);
        return " ".repeat(gap / 2) + text + " ".repeat(gap - gap / 2);
    }

    private static String toTheRight(String text, int width) {
        return " ".repeat(width - length(text)) + text;
    }

    private static int length(String text) {
        return text.codePointCount(0, text.length());
    }
}
