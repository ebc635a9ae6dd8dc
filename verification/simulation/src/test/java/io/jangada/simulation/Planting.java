// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import static java.util.Objects.requireNonNull;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * Puts a bug into the running JVM by redefining classes; {@link #close} takes it out again. A new JVM for each bug would
 * spend most of its time warming up.
 */
final class Planting implements AutoCloseable {
    private static final String CLASS = ".class";
    private static @Nullable Instrumentation instrumentation;

    private final List<ClassDefinition> sound = new ArrayList<>();

    private Planting() {}

    /** The JVM calls this before the program starts, because this class is its agent. */
    public static void premain(String options, Instrumentation given) {
        instrumentation = given;
    }

    /**
     * Plants {@code bug}.
     *
     * @param root the root of the repository
     * @param classes an empty folder for the compiled classes
     * @throws IllegalArgumentException if the patch does not apply, does not compile, or adds or removes a method or a field
     */
    static Planting of(PlantedBug bug, Path root, Path classes) throws IOException {
        compile(bug, root, classes);
        Planting planting = new Planting();
        List<ClassDefinition> broken = new ArrayList<>();
        try (Stream<Path> files = Files.walk(classes)) {
            for (Path file : files.filter(path -> path.toString().endsWith(CLASS)).toList()) {
                String name = classes.relativize(file).toString().replace(File.separatorChar, '/');
                Class<?> type = type(name);
                broken.add(new ClassDefinition(type, Files.readAllBytes(file)));
                try (InputStream original = requireNonNull(type.getResourceAsStream('/' + name))) {
                    planting.sound.add(new ClassDefinition(type, original.readAllBytes()));
                }
            }
        }
        redefine(broken);
        return planting;
    }

    @Override
    public void close() {
        redefine(sound);
    }

    private static Class<?> type(String file) {
        String name = file.substring(0, file.length() - CLASS.length()).replace('/', '.');
        try {
            return Class.forName(name);
        } catch (ClassNotFoundException e) {
            throw new IllegalArgumentException("has a new class, " + name, e);
        }
    }

    private static void redefine(List<ClassDefinition> classes) {
        try {
            requireNonNull(instrumentation, "not started as an agent")
                    .redefineClasses(classes.toArray(ClassDefinition[]::new));
        } catch (ClassNotFoundException | UnmodifiableClassException
                | UnsupportedOperationException e) {
            throw new IllegalArgumentException("cannot be planted: " + e.getMessage(), e);
        }
    }

    /** Compiles the sources that {@code bug} changes into the folder {@code classes}. */
    static void compile(PlantedBug bug, Path root, Path classes) throws IOException {
        List<Path> changed = new ArrayList<>();
        for (Map.Entry<Path, List<String>> source : bug.sources(root).entrySet()) {
            Path file = classes.resolve(source.getKey().getFileName());
            changed.add(Files.write(file, source.getValue()));
        }
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null,
                StandardCharsets.UTF_8)) {
            StringWriter said = new StringWriter();
            // As in the build. With other options, nested classes change too, and HotSpot 25.0.3 may then lose their nest host.
            List<String> options = List.of("--release", "25", "-g", "-parameters", "-proc:none",
                    "-nowarn", "-d", classes.toString());
            if (!compiler.getTask(said, files, null, options, null,
                    files.getJavaFileObjectsFromPaths(changed)).call()) {
                throw new IllegalArgumentException("does not compile: " + said);
            }
        }
    }
}
