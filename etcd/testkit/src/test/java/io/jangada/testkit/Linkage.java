// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the types, methods and fields that a class uses, but that a class path lacks. Reads class files, and loads none. For one thread. */
final class Linkage {
    private final ClassLoader classPath;
    private final Map<String, Optional<ClassModel>> types = new HashMap<>();

    Linkage(ClassLoader classPath) {
        this.classPath = classPath;
    }

    /** Returns a line for each missing thing, such as {@code a/B uses org/slf4j/Logger.atWarn}. */
    List<String> missing(byte[] classFile) {
        ClassModel user = ClassFile.of().parse(classFile);
        String uses = user.thisClass().asInternalName() + " uses ";
        List<String> missing = new ArrayList<>();
        for (PoolEntry entry : user.constantPool()) {
            switch (entry) {
                case ClassEntry type when isChecked(type) && read(type).isEmpty() ->
                    missing.add(uses + type.asInternalName());
                case MemberRefEntry use when isChecked(use.owner()) && !has(use.owner(), use) ->
                    missing.add(
                            uses + use.owner().asInternalName() + "." + use.name().stringValue());
                default -> {
                }
            }
        }
        return missing;
    }

    /* The JDK is the compiler's. Its method handles also take arguments that they do not declare. */
    private static boolean isChecked(ClassEntry type) {
        return !type.asInternalName().startsWith("java/") && !type.asSymbol().isArray();
    }

    private boolean has(ClassEntry owner, MemberRefEntry use) {
        return read(owner).filter(type -> declares(type, use) || (!use.name().equalsString("<init>")
                && Stream.concat(type.superclass().stream(), type.interfaces().stream())
                        .anyMatch(parent -> has(parent, use))))
                .isPresent();
    }

    private static boolean declares(ClassModel type, MemberRefEntry use) {
        String name = use.name().stringValue();
        String descriptor = use.type().stringValue();
        return type.methods().stream()
                .anyMatch(method -> method.methodName().equalsString(name)
                        && method.methodType().equalsString(descriptor))
                || type.fields().stream().anyMatch(field -> field.fieldName().equalsString(name)
                        && field.fieldType().equalsString(descriptor));
    }

    private Optional<ClassModel> read(ClassEntry type) {
        return types.computeIfAbsent(type.asInternalName(), name -> {
            try (InputStream file = classPath.getResourceAsStream(name + ".class")) {
                return file == null
                        ? Optional.empty()
                        : Optional.of(ClassFile.of().parse(file.readAllBytes()));
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        });
    }
}
