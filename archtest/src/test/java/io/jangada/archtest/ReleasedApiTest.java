// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import javassist.CtClass;
import javassist.CtMember;
import javassist.Modifier;
import javassist.NotFoundException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs that were written against the released jars still compile and link, by japicmp. */
class ReleasedApiTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Path RELEASED = Path.of(System.getProperty("compat.dir",
            ROOT.resolveSibling("shared/compat/ebb6afad").toString()));
    /** The server's own wiring, which no page describes. It called the leader's client port. */
    private static final Pattern NO_API = Pattern
            .compile(".*io.jangada.server.grpc.(LeaderLink|MemberChannels)\\b.*");

    @Test
    void nothingReleasedIsGoneOrChanged(@TempDir Path directory) throws IOException {
        assumeTrue(Files.isDirectory(RELEASED),
                "no released jars in " + RELEASED + "; -Dcompat.dir names another folder");
        List<Path> released;
        try (Stream<Path> files = Files.list(RELEASED)) {
            released = files.filter(file -> file.toString().endsWith(".jar")).toList();
        }
        Set<String> api = packages(released);

        List<JApiClass> types = compare(released, present(directory)).stream()
                .filter(type -> type.getOldClass().filter(old -> isApi(old, api)).isPresent())
                .toList();

        assertThat(types).hasSizeGreaterThan(300);
        assertThat(types.stream().flatMap(ReleasedApiTest::breaks)
                .filter(NO_API.asMatchPredicate().negate())).isEmpty();
    }

    /** What a module exports to all; all packages of a jar that is no module. */
    private static Set<String> packages(List<Path> jars) {
        Set<String> packages = new TreeSet<>();
        for (ModuleReference jar : ModuleFinder.of(jars.toArray(Path[]::new)).findAll()) {
            ModuleDescriptor module = jar.descriptor();
            if (module.isAutomatic()) {
                packages.addAll(module.packages());
            }
            module.exports().stream().filter(export -> !export.isQualified())
                    .forEach(export -> packages.add(export.source()));
        }
        return packages;
    }

    /** The modules of this build. Before the phase package they are folders, not jars. */
    private static List<Path> present(Path directory) {
        List<Path> jars = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            Path path = Path.of(entry);
            if (path.endsWith("classes") && Files.isDirectory(path)) {
                Path jar = directory.resolve(jars.size() + ".jar");
                assertThat(ToolProvider.findFirst("jar").orElseThrow().run(System.out, System.err,
                        "-c0f", jar.toString(), "-C", entry, "io")).isZero();
                jars.add(jar);
            } else if (String.valueOf(path.getFileName()).startsWith("jangada-")) {
                jars.add(path);
            }
        }
        return jars;
    }

    private static List<JApiClass> compare(List<Path> released, List<Path> present) {
        var options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        return new JarArchiveComparator(options).compare(archives(released), archives(present));
    }

    private static List<JApiCmpArchive> archives(List<Path> jars) {
        return jars.stream().map(jar -> new JApiCmpArchive(jar.toFile(), "0")).toList();
    }

    private static boolean isApi(CtClass type, Set<String> packages) {
        try {
            CtClass outer = type.getDeclaringClass();
            return isVisible(type.getModifiers()) && (outer == null
                    ? packages.contains(type.getPackageName())
                    : isApi(outer, packages));
        } catch (NotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private static Stream<String> breaks(JApiClass type) {
        String name = type.getFullyQualifiedName();
        return Stream.of(breaks(type, name), breaks(type.getSuperclass(), name),
                type.getInterfaces().stream().flatMap(one -> breaks(one, name)),
                type.getConstructors().stream()
                        .flatMap(one -> breaks(one, one.getOldConstructor())),
                type.getMethods().stream().flatMap(one -> breaks(one, one.getOldMethod())),
                type.getFields().stream().flatMap(one -> breaks(one, one.getOldFieldOptional())))
                .flatMap(some -> some);
    }

    /** A new member can break programs too, such as a method that they must implement. */
    private static Stream<String> breaks(JApiCompatibility member,
            Optional<? extends CtMember> old) {
        if (old.isEmpty()) {
            return breaks(member, member.toString());
        }
        CtMember was = old.get();
        return isVisible(was.getModifiers())
                ? breaks(member, was.getDeclaringClass().getName() + " " + was.getName()
                        + was.getSignature())
                : Stream.empty();
    }

    private static Stream<String> breaks(JApiCompatibility part, String name) {
        return part.getCompatibilityChanges().stream()
                .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
                .map(change -> name + ": " + change.getType());
    }
}
