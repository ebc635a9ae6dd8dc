// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.doctor;

import io.jangada.cli.print.Answer;
import io.jangada.cli.print.Lines;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The doctor's report. Immutable.
 *
 * @param all in the order of the checks
 */
public record Findings(List<Finding> all) implements Answer {
    private static final int PROBLEMS = 1;
    private static final int ONLY_WARNINGS = 3;
    private static final String ROW = "%-7s  %-12s  %s";

    /** Copies the list. */
    public Findings {
        all = List.copyOf(all);
    }

    /** {@code found}, or the good news {@code otherwise} if a check has found nothing. */
    static List<Finding> or(List<Finding> found, Finding otherwise) {
        return found.isEmpty() ? List.of(otherwise) : found;
    }

    /** 0 if all is well, 1 for a problem, and 3 if there are only warnings. A failed log-in has 2, as in other commands. */
    public int exitCode() {
        return switch (all.stream().map(Finding::level).max(Comparator.naturalOrder())
                .orElse(Finding.Level.OK)) {
            case OK -> 0;
            case WARNING -> ONLY_WARNINGS;
            case PROBLEM -> PROBLEMS;
        };
    }

    @Override
    public void simple(Lines lines) {
        for (Finding one : all) {
            lines.line(ROW.formatted(level(one), one.check(), one.fact()));
            if (!one.advice().isEmpty()) {
                lines.line(ROW.formatted("", "", one.advice()));
            }
        }
    }

    @Override
    public Object json() {
        return all.stream().map(Findings::fields).toList();
    }

    private static Map<String, String> fields(Finding one) {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("level", level(one));
        fields.put("check", one.check());
        fields.put("fact", one.fact());
        fields.put("advice", one.advice());
        return fields;
    }

    private static String level(Finding one) {
        return one.level().name().toLowerCase(Locale.ROOT);
    }
}
