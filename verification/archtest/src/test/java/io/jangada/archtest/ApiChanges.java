// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import javassist.CtMember;

/** The changes between two versions that can break a program. */
final class ApiChanges {
    private final Jars released;
    private final Jars present;
    private final Map<String, Class<?>> releasedApi;
    private final Map<String, Class<?>> presentApi;

    ApiChanges(Jars released, Jars present) throws IOException {
        this.released = released;
        releasedApi = released.api();
        this.present = present.withAnyOf(releasedApi.keySet());
        presentApi = this.present.api();
    }

    /** The number of released types that this compares. */
    int typeCount() {
        return releasedApi.size();
    }

    /** The top-level types that programs can see now, and could not see in the release. */
    List<Class<?>> addedTypes() {
        return presentApi.values().stream().filter(type -> type.getDeclaringClass() == null
                && !releasedApi.containsKey(type.getName())).toList();
    }

    /** Describes each type and member that is gone, or has changed so that a program no longer compiles or links. */
    List<String> breaks() {
        List<String> breaks = new ArrayList<>();
        releasedApi.keySet().stream().filter(name -> !presentApi.containsKey(name))
                .forEach(name -> breaks.add(name + ": gone, or no longer exported"));
        var options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        new JarArchiveComparator(options).compare(archives(released), archives(present)).stream()
                .filter(type -> releasedApi.containsKey(type.getFullyQualifiedName()))
                .flatMap(ApiChanges::breaks).forEach(breaks::add);
        return breaks;
    }

    private static List<JApiCmpArchive> archives(Jars jars) {
        return jars.files().stream().map(jar -> new JApiCmpArchive(jar.toFile(), "0")).toList();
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
        return Jars.isVisible(was.getModifiers())
                ? breaks(member, was.getDeclaringClass().getName() + " " + was.getName()
                        + was.getSignature())
                : Stream.empty();
    }

    private static Stream<String> breaks(JApiCompatibility part, String name) {
        return part.getCompatibilityChanges().stream()
                .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
                .map(change -> name + ": " + change.getType());
    }

    /**
     * Describes, by name, each type with other enum constants, record components or permitted subtypes. One more of these breaks a
     * {@code switch} without {@code default}, or a record pattern. japicmp calls such a change compatible.
     */
    Map<String, String> reshapedTypes() {
        Map<String, String> changes = new TreeMap<>();
        releasedApi.forEach((name, was) -> {
            Class<?> is = presentApi.get(name);
            if (is != null && !shape(was).equals(shape(is))) {
                changes.put(name, "was " + shape(was) + ", and is " + shape(is));
            }
        });
        return changes;
    }

    /* Programs see the order of constants and components, but not the order of subtypes. */
    private static String shape(Class<?> type) {
        if (type.isEnum()) { // getEnumConstants would run code of the enum.
            return "an enum of " + Arrays.stream(type.getDeclaredFields())
                    .filter(Field::isEnumConstant).map(Field::getName).toList();
        }
        if (type.isRecord()) {
            return "a record of " + Arrays.stream(type.getRecordComponents())
                    .map(one -> one.getType().getSimpleName() + " " + one.getName()).toList();
        }
        return type.isSealed()
                ? "sealed to " + Arrays.stream(type.getPermittedSubclasses()).map(Class::getName)
                        .sorted().toList()
                : "an ordinary type";
    }
}
