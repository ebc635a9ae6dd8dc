// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;

/** The packages that docs/reference/java-api.md lists. Only these may contain API. */
final class ApiPage {
    private static final Pattern PACKAGE = Pattern.compile("`(io\\.jangada[a-z.]+)`");

    private ApiPage() {}

    static List<String> libraries() throws IOException {
        return table("Libraries");
    }

    static List<String> integrations() throws IOException {
        return table("Integrations");
    }

    private static List<String> table(String heading) throws IOException {
        return Files.readAllLines(Checkout.ROOT.resolve("docs/reference/java-api.md")).stream()
                .dropWhile(line -> !line.equals("## " + heading)).skip(1)
                .takeWhile(line -> !line.startsWith("## ")).filter(line -> line.startsWith("|"))
                .flatMap(row -> PACKAGE.matcher(row).results()).map(found -> found.group(1))
                .toList();
    }
}
