// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** The libraries of one version of Jangada, and the types that they offer to programs. */
record Jars(List<Path> files) {

    /** The jars in {@code folder}. */
    static Jars in(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return new Jars(files.filter(file -> file.toString().endsWith(".jar")).toList());
        }
    }

    /** The modules of this build. Before the phase package they are folders, which this packs into {@code directory}. */
    static Jars present(Path directory) {
        List<Path> jars = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            Path path = Path.of(entry);
            String name = String.valueOf(path.getFileName());
            if (Files.isDirectory(path.resolve("io/jangada")) && !name.contains("test")) {
                jars.add(pack(path, directory.resolve("part" + jars.size() + ".jar")));
            } else if (name.startsWith("jangada-")) {
                jars.add(path);
            }
        }
        return new Jars(jars);
    }

    /** Packs the folder {@code classes} into {@code jar}, and returns the jar. */
    static Path pack(Path classes, Path jar) {
        assertThat(ToolProvider.findFirst("jar").orElseThrow().run(System.out, System.err, "-c0f",
                jar.toString(), "-C", classes.toString(), ".")).isZero();
        return jar;
    }

    /** The jars that have one of the classes {@code names}. */
    Jars withAnyOf(Set<String> names) throws IOException {
        List<Path> chosen = new ArrayList<>();
        for (Path file : files) {
            if (classNames(file).stream().anyMatch(names::contains)) {
                chosen.add(file);
            }
        }
        return new Jars(chosen);
    }

    /** The public and protected types of {@code packages}, by name. */
    Map<String, Class<?>> visibleTypes(List<String> packages) throws IOException {
        Map<String, Class<?>> types = new TreeMap<>();
        ClassLoader loader = new Loader(files); // Stays open: reflection loads more classes later.
        for (Path file : files) {
            classNames(file).stream()
                    .filter(name -> packages.contains(name.replaceFirst("\\.[^.]*$", "")))
                    .map(name -> load(name, loader)).filter(Jars::isVisible)
                    .forEach(type -> types.put(type.getName(), type));
        }
        return types;
    }

    private static List<String> classNames(Path file) throws IOException {
        try (JarFile jar = new JarFile(file.toFile())) {
            return jar.stream().map(JarEntry::getName).filter(name -> name.endsWith(".class"))
                    .map(name -> name.replaceFirst("\\.class$", "").replace('/', '.')).toList();
        }
    }

    static boolean isInternal(String packageName) {
        return (packageName + ".").contains(".internal.");
    }

    /** The packages that their module exports to all. A jar that is no module offers all packages but those named {@code internal}. */
    List<String> packages() {
        return files.stream().flatMap(jar -> packages(jar).stream()).toList();
    }

    private static Set<String> packages(Path jar) {
        ModuleDescriptor module = ModuleFinder.of(jar).findAll().iterator().next().descriptor();
        Set<String> packages = new TreeSet<>(module.isAutomatic() ? module.packages() : Set.of());
        module.exports().stream().filter(export -> !export.isQualified())
                .forEach(export -> packages.add(export.source()));
        packages.removeIf(Jars::isInternal);
        return packages;
    }

    private static Class<?> load(String name, ClassLoader loader) {
        try {
            return Class.forName(name, false, loader);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    private static boolean isVisible(Class<?> type) {
        return isVisible(type.getModifiers())
                && (type.getDeclaringClass() == null || isVisible(type.getDeclaringClass()));
    }

    static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    /** Prefers its own jars to the class path of the test, which has other versions of the same classes. */
    private static final class Loader extends URLClassLoader {
        Loader(List<Path> jars) {
            super(jars.stream().map(Loader::url).toArray(URL[]::new), Jars.class.getClassLoader());
        }

        private static URL url(Path jar) {
            try {
                return jar.toUri().toURL();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            return findResource(name.replace('.', '/') + ".class") == null
                    ? super.loadClass(name, resolve)
                    : findClass(name);
        }
    }
}
