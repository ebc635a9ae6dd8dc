// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The packages of the largest modules, each with the first sentence of its {@code package-info.java}. */
final class PackagesReference {
    private PackagesReference() {}

    static String text() throws IOException {
        return section("library", "raftnode") + section("etcd", "server");
    }

    private static String section(String folder, String module) throws IOException {
        Path root = Checkout.ROOT.resolve(folder).resolve(module)
                .resolve("src/main/java/io/jangada").resolve(module);
        return Markdown.section(module, Markdown.table(List.of("package", "purpose"),
                Checkout.files(root).stream().filter(file -> file.endsWith("package-info.java"))
                        .map(Path::getParent).filter(one -> !one.equals(root)).sorted()
                        .map(one -> row(root, one))));
    }

    private static List<String> row(Path root, Path folder) {
        String comment = new Javadoc(folder.resolve("package-info.java")).paragraphs("@NullMarked")
                .getFirst();
        return List.of(Markdown.code(root.relativize(folder).toString().replaceAll("\\W", ".")),
                Markdown.firstSentence(comment));
    }
}
