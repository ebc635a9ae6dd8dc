// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import java.io.File;
import java.lang.module.Configuration;
import java.lang.module.FindException;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Treats this test's class path as a module path, to examine the build's output as modules. */
final class ModulePath {
    /** Our modules that have a module descriptor. */
    static final Set<String> MODULES = Set.of("io.jangada.raft", "io.jangada.wal",
            "io.jangada.network", "io.jangada.raftnode", "io.jangada.client", "io.jangada.mvcc",
            "io.jangada.checker");

    /** Reading all jars takes seconds, and the finder remembers them. */
    private static final ModuleFinder FINDER = finder();

    private ModulePath() {}

    /** The modules with these names and all that they require, beside the JDK's. */
    static Configuration resolve(Set<String> roots) {
        Set<String> names = new HashSet<>(roots);
        names.add("org.jspecify"); // Required by all of ours, but not at run time.
        return ModuleLayer.boot().configuration()
                .resolve(FINDER, ModuleFinder.of(), names);
    }

    /** The module path of {@code configuration}, as an argument for java and javac. */
    static String argument(Configuration configuration) {
        List<String> places = new ArrayList<>();
        configuration.modules().forEach(module -> places
                .add(Path.of(module.reference().location().orElseThrow()).toString()));
        return String.join(File.pathSeparator, places);
    }

    private static ModuleFinder finder() {
        List<Path> usable = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            Path path = Path.of(entry);
            // Two of Lincheck's jars share a package.
            if (Files.exists(path) && !entry.contains("lincheck") && isModule(path)) {
                usable.add(path);
            }
        }
        return ModuleFinder.of(usable.toArray(Path[]::new));
    }

    /**
     * Whether {@code path} can be a module. It cannot if no module name can be derived from its
     * file name.
     */
    private static boolean isModule(Path path) {
        try {
            return !ModuleFinder.of(path).findAll().isEmpty();
        } catch (FindException _) {
            return false;
        }
    }
}
