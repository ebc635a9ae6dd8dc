// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the comments of a source file as Markdown, for the generated pages. */
record Javadoc(Path source) {
    /** The source of the top-level class {@code type}, in the folder {@code module}. */
    static Javadoc of(String module, Class<?> type) {
        return new Javadoc(Checkout.ROOT.resolve(module).resolve("src/main/java")
                .resolve(type.getName().replace('.', '/') + ".java"));
    }

    /** The paragraphs of the comment before {@code declaration}, which is a regular expression. Block tags are left out. */
    List<String> paragraphs(String declaration) {
        Matcher found = Pattern.compile("\\*/\\s*" + declaration).matcher(text());
        if (!found.find()) {
            throw new AssertionError(source + " has no comment before " + declaration);
        }
        String before = text().substring(0, found.start());
        String comment = before.substring(before.lastIndexOf("/**") + "/**".length())
                .replaceAll("(?m)^\\s*\\*", "").replaceAll("(?s)\n\\s*@\\w+ .*", "");
        return Stream.of(comment.split("<p>|<h2>", -1)).map(Javadoc::markdown).toList();
    }

    private String text() {
        try {
            return Files.readString(source);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static String markdown(String paragraph) {
        return paragraph.strip().replaceAll("\\s+", " ")
                .replaceAll("\\{@linkplain \\S+ ([^}]+)}", "$1")
                .replaceAll("\\{@link (?:[a-z]+\\.)*#?([^}]+)}", "`$1`")
                .replaceAll("\\{@code ([^}]+)}", "`$1`");
    }
}
