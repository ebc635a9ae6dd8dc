// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;

/** The packages that docs/reference/java-api.md lists. */
final class ApiPage {
    private static final Pattern PACKAGE = Pattern.compile("`(io\\.jangada[a-z.]+)`");

    private ApiPage() {}

    /** The packages that programs may use. */
    static List<String> api() throws IOException {
        return table("The API");
    }

    /** The packages of wiring that a release has made public. */
    static List<String> releasedWiring() throws IOException {
        return table("Wiring that was released");
    }

    private static List<String> table(String heading) throws IOException {
        return Files.readAllLines(Checkout.ROOT.resolve("docs/reference/java-api.md")).stream()
                .dropWhile(line -> !line.equals("## " + heading)).skip(1)
                .takeWhile(line -> !line.startsWith("## ")).filter(line -> line.startsWith("|"))
                .flatMap(row -> PACKAGE.matcher(row).results()).map(found -> found.group(1))
                .toList();
    }
}
