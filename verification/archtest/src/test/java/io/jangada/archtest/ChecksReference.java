// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import io.jangada.server.internal.health.Check;
import java.util.List;
import java.util.stream.Stream;

/** The health checks, from the comments of their constants. */
final class ChecksReference {
    private static final Javadoc SOURCE = Javadoc.of("etcd/server", Check.class);

    private ChecksReference() {}

    static String text() {
        return Markdown.table(List.of("check", "warning", "problem"),
                Stream.of(Check.values()).map(check -> List.of(Markdown.code(check.label()),
                        condition(check, "Warning: "), condition(check, "Problem: "))));
    }

    private static String condition(Check check, String level) {
        return SOURCE.paragraphs(check.name() + "\\(").stream()
                .filter(paragraph -> paragraph.startsWith(level)).findFirst()
                .map(paragraph -> paragraph.substring(level.length())).orElse("");
    }
}
