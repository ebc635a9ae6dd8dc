// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.java17;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;
import org.objectweb.asm.tree.ClassNode;

/** Finds the types, methods and fields that a class uses, but that neither Java 17 nor a class path has. For one thread. */
public final class Linkage implements Closeable {
    private final ClassLoader classPath;
    /** The API of earlier releases, which javac reads for its option --release (JEP 247). */
    private final ZipFile signatures;
    private final Map<String, ZipEntry> java17 = new HashMap<>();
    private final Map<String, Optional<ClassNode>> declarations = new HashMap<>();

    /** Reads class files from {@code classPath}, but loads no class. */
    public Linkage(ClassLoader classPath) throws IOException {
        this.classPath = classPath;
        signatures = new ZipFile(
                Path.of(System.getProperty("java.home"), "lib", "ct.sym").toFile());
        // An entry's name is RELEASES/MODULE/CLASS.sig, with one digit of base 36 for each release.
        signatures.stream().forEach(entry -> {
            String[] parts = entry.getName().split("/", 3);
            if (parts.length == 3 && parts[0].contains("H")) {
                java17.put(parts[2], entry);
            }
        });
    }

    /** Returns a line for each thing that is missing, such as {@code a/B uses java/util/List.getFirst()Ljava/lang/Object;}. */
    public SortedSet<String> missing(byte[] classFile) {
        ClassReader reader = new ClassReader(classFile);
        SortedSet<String> missing = new TreeSet<>();
        // A Remapper sees each name, also in stack map frames and method references. This one renames nothing.
        reader.accept(new ClassRemapper(new ClassNode(), new Remapper(Opcodes.ASM9) {
            @Override
            public String map(String type) {
                expect(type.equals(reader.getClassName()) || declaration(type).isPresent(), type);
                return type;
            }

            @Override
            public String mapMethodName(String owner, String name, String descriptor) {
                expect(owner.startsWith("[") || has(owner, name, descriptor),
                        owner + "." + name + descriptor);
                return name;
            }

            @Override
            public String mapFieldName(String owner, String name, String descriptor) {
                expect(has(owner, name, descriptor), owner + "." + name);
                return name;
            }

            private void expect(boolean exists, String name) {
                if (!exists && !isOwnSelector(name)) {
                    missing.add(reader.getClassName() + " uses " + name);
                }
            }

            /* The class path may still have this class as it was before the step, which adds methods. */
            private boolean isOwnSelector(String name) {
                return name.startsWith(reader.getClassName() + "." + Downgrade.SELECTOR);
            }
        }), 0);
        return missing;
    }

    @Override
    public void close() throws IOException {
        signatures.close();
    }

    private boolean has(String owner, String name, String descriptor) {
        ClassNode type = declaration(owner).orElse(null);
        if (type == null) {
            return false;
        }
        // Such a handle's methods take any arguments (JVMS 2.9.3).
        boolean polymorphic = owner.equals("java/lang/invoke/MethodHandle")
                || owner.equals("java/lang/invoke/VarHandle");
        if (type.methods.stream()
                .anyMatch(method -> method.name.equals(name)
                        && (polymorphic || method.desc.equals(descriptor)))
                || type.fields.stream().anyMatch(
                        field -> field.name.equals(name) && field.desc.equals(descriptor))) {
            return true;
        }
        return !name.equals("<init>")
                && Stream.concat(Stream.ofNullable(type.superName), type.interfaces.stream())
                        .anyMatch(parent -> has(parent, name, descriptor));
    }

    private Optional<ClassNode> declaration(String name) {
        return declarations.computeIfAbsent(name, ignored -> {
            try (InputStream file = open(name)) {
                if (file == null) {
                    return Optional.empty();
                }
                ClassNode type = new ClassNode();
                new ClassReader(file).accept(type, ClassReader.SKIP_CODE);
                return Optional.of(type);
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        });
    }

    private @Nullable InputStream open(String name) throws IOException {
        if (Runtime.version().feature() == 17
                || ClassLoader.getPlatformClassLoader().getResource(name + ".class") == null) {
            return classPath.getResourceAsStream(name + ".class");
        }
        ZipEntry entry = java17.get(name + ".sig");
        return entry == null ? null : signatures.getInputStream(entry);
    }
}
