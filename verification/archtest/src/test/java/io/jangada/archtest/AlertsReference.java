// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The Prometheus alerts, each with the first sentence of its summary. */
final class AlertsReference {
    private AlertsReference() {}

    static String text() throws IOException {
        String rules = Files.readString(Checkout.ROOT.resolve("packages/monitoring/rules.yaml"));
        return Markdown.table(List.of("alert", "severity", "after", "summary"),
                Stream.of(rules.split("- alert: ", -1)).skip(1).map(AlertsReference::row));
    }

    private static List<String> row(String rule) {
        String summary = field(rule, "summary: \"(.*)\"")
                .replaceAll("\\{\\{[^}]*\\$(?:labels\\.)?(\\w+)[^}]*}}", "*$1*");
        return List.of(Markdown.code(field(rule, "(\\w+)")), field(rule, "severity: (\\w+)"),
                field(rule, " for: (\\w+)"), Markdown.firstSentence(summary));
    }

    private static String field(String rule, String regex) {
        return Pattern.compile(regex).matcher(rule).results().findFirst()
                .map(found -> found.group(1)).orElse("");
    }
}
