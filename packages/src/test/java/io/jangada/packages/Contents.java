// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Checks what an unpacked package bundles. */
final class Contents {
    private static final Map<String, List<String>> NATIVE = Map.of(
            "amd64",
            List.of("librocksdbjni-linux64.so", "libnetty_transport_native_epoll_x86_64.so"),
            "arm64", List.of("librocksdbjni-linux-aarch64.so",
                    "libnetty_transport_native_epoll_aarch_64.so"));
    private static final List<String> WITHOUT_HOLDER = List.of("Apache-2.0", "MIT-0");
    private static final Pattern LICENCE = Pattern.compile("\\G *\\(([^)]+)\\)");
    private static final Pattern ARTIFACT = Pattern.compile("\\(([^: ]+):([^: ]+):([^: ]+) - ");

    private Contents() {}

    static List<String> nativeLibraries(String architecture) {
        return Objects.requireNonNull(NATIVE.get(architecture));
    }

    static void hasOnlyTheNativeLibrariesOf(String architecture, Path home) throws IOException {
        assertThat(names(home.resolve("lib/native")))
                .containsExactlyInAnyOrderElementsOf(nativeLibraries(architecture));
        for (String jar : foreignJars(home)) {
            assertThat(entries(home, jar)).as(jar)
                    .noneMatch(name -> name.matches(".*\\.(so|dll|jnilib|dylib)"));
        }
    }

    /** Each jar is listed, each licence has its text, and each licence that asks for it has its copyright holder. */
    static void hasAllLicences(Path home) throws IOException {
        String jars = Files.readString(home.resolve("licenses/JARS.txt"));
        String notice = Files.readString(home.resolve("licenses/NOTICE.txt"));
        assertThat((jars + notice).lines().flatMap(line -> licences(line).stream()).distinct())
                .isNotEmpty()
                .allSatisfy(name -> assertThat(home.resolve("licenses/" + name + ".txt"))
                        .as("add the text, or this name for a licence, to etcd/cli/pom.xml")
                        .isNotEmptyFile());
        List<String> unlisted = new ArrayList<>(foreignJars(home));
        for (String line : jars.lines().toList()) {
            Matcher artifact = ARTIFACT.matcher(line);
            if (!artifact.find()) {
                continue;
            }
            String name = artifact.group(2) + "-" + artifact.group(3);
            unlisted.removeIf(jar -> jar.startsWith(name));
            if (licences(line).stream().noneMatch(WITHOUT_HOLDER::contains)
                    && entries(home, name + ".jar").stream()
                            .noneMatch(entry -> entry.contains("LICENSE"))) {
                assertThat(notice).contains(artifact.group(1) + ": Copyright");
            }
        }
        assertThat(unlisted).isEmpty();
    }

    private static List<String> licences(String line) {
        return LICENCE.matcher(line).results().map(found -> found.group(1)).toList();
    }

    private static List<String> foreignJars(Path home) throws IOException {
        List<String> jars = Stream
                .concat(names(home.resolve("lib")).stream(), names(home.resolve("lib/s3")).stream())
                .filter(name -> name.endsWith(".jar") && !name.startsWith("jangada-")).toList();
        assertThat(jars).isNotEmpty();
        return jars;
    }

    private static List<String> entries(Path home, String jar) throws IOException {
        Path ofS3 = home.resolve("lib/s3").resolve(jar);
        Path file = Files.exists(ofS3) ? ofS3 : home.resolve("lib").resolve(jar);
        try (ZipFile zip = new ZipFile(file.toFile())) {
            return zip.stream().map(ZipEntry::getName).toList();
        }
    }

    private static List<String> names(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> folder.relativize(file).toString()).toList();
        }
    }
}
