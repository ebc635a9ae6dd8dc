// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The working tree in which these tests run. */
final class Checkout {
    static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    private Checkout() {}

    /** The folders with a POM, without the examples, which are projects of their own. */
    static List<Path> modules() throws IOException {
        try (Stream<Path> folders = Files.walk(ROOT, 2)) {
            return folders.filter(folder -> Files.exists(folder.resolve("pom.xml")))
                    .filter(folder -> !folder.startsWith(ROOT.resolve("examples"))).sorted()
                    .toList();
        }
    }

    /** A line of config/releases.txt. */
    record Release(String commit, String rulesVersion, String name) {
        String shortCommit() {
            return commit.substring(0, 8);
        }
    }

    /** Oldest first. */
    static List<Release> releases() throws IOException {
        return Files.readAllLines(ROOT.resolve("config/releases.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.split(" ", 3))
                .map(words -> new Release(words[0], words[1], words[2])).toList();
    }

    /** The files below {@code folder}, without those of builds, of git and of editors. */
    static List<Path> files(Path folder) throws IOException {
        List<Path> files = new ArrayList<>();
        try (Stream<Path> children = Files.list(folder)) {
            for (Path child : children.sorted().toList()) {
                if (!Files.isDirectory(child)) {
                    files.add(child);
                } else if (!String.valueOf(child.getFileName())
                        .matches("target|build|node_modules|.*\\.etcd|\\.(?!ci$).*")) {
                    files.addAll(files(child));
                }
            }
        }
        return files;
    }

    /** All pages in Markdown. */
    static List<Path> pages() throws IOException {
        return files(ROOT).stream().filter(file -> file.toString().endsWith(".md")).toList();
    }
}
