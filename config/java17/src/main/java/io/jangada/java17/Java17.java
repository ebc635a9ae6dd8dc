// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.java17;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Converts a directory of classes from Java 21 to Java 17, in place. The profile {@code java17} runs this step after each compilation of a
 * library. So the source can use pattern switches, and the tests run on the classes that we ship.
 *
 * <p>The step translates only the language ({@link Downgrade}). It refuses a class that uses newer API of the JDK ({@link Linkage}).
 */
public final class Java17 {
    private Java17() {}

    /** Takes the directory. Maven puts the module and its dependencies on the context class loader. */
    public static void main(String[] arguments) throws IOException {
        convert(Path.of(arguments[0]), Thread.currentThread().getContextClassLoader());
    }

    /** Changes no file if it refuses one, so the next build refuses it again. */
    static void convert(Path directory, ClassLoader classPath) throws IOException {
        Map<Path, byte[]> converted = new TreeMap<>();
        for (Path file : classFiles(directory)) {
            Downgrade.of(Files.readAllBytes(file)).ifPresent(bytes -> converted.put(file, bytes));
        }
        if (converted.isEmpty()) {
            return;
        }
        List<String> missing = new ArrayList<>();
        try (Linkage linkage = new Linkage(classPath)) {
            converted.values().forEach(bytes -> missing.addAll(linkage.missing(bytes)));
        }
        if (!missing.isEmpty()) {
            throw new IllegalArgumentException(
                    "Java 17 lacks this API:\n  " + String.join("\n  ", missing));
        }
        for (Map.Entry<Path, byte[]> file : converted.entrySet()) {
            Files.write(file.getKey(), file.getValue());
        }
    }

    private static List<Path> classFiles(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".class")).toList();
        }
    }
}
