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
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javassist.CtMember;

/** Finds the changes to a released API that can break a program. */
final class ApiChanges {
    /** A type of Jangada in a descriptor, unless protobuf has generated it. */
    private static final Pattern OWN_TYPE = Pattern.compile("L(io/jangada/(?!api/)[\\w/$]+);");

    private final Map<String, Class<?>> api = new TreeMap<>();

    /**
     * One such change.
     *
     * @param name how a program names what has changed: {@code Type}, {@code Type.member} or {@code new Type}
     */
    record Break(String name, String change) {
        private static final Pattern BREAKING = Pattern
                .compile("(?ms)^### Breaking.*?(?=^#{2,3} |\\z)");
        private static final Pattern FIRST_CELL = Pattern.compile("(?m)^\\|[^|]*");

        /**
         * Whether a table under "Breaking" in {@code changelog} has the name in a code span of its first column. Parameters may follow the
         * name. Other text does not count, because it also names what stays, and what to use instead.
         */
        boolean isAnnouncedIn(String changelog) {
            return BREAKING.matcher(changelog).results()
                    .flatMap(section -> FIRST_CELL.matcher(section.group()).results())
                    .anyMatch(cell -> cell.group().contains("`" + name + "`")
                            || cell.group().contains("`" + name + "("));
        }
    }

    /** Compares the released types in {@code api}, with each member whose signature has no other type of Jangada. */
    ApiChanges(Set<Class<?>> api) {
        api.forEach(type -> this.api.put(type.getName(), type));
    }

    /** The changes after which a program for {@code released} no longer compiles or links with {@code present}. */
    List<Break> between(Jars released, Jars present) throws IOException {
        Jars libraries = present.withAnyOf(api.keySet());
        Map<String, Class<?>> types = libraries.visibleTypes(libraries.packages());
        List<Break> breaks = new ArrayList<>();
        api.forEach((name, was) -> {
            Class<?> is = types.get(name);
            breaks.addAll(is == null
                    ? List.of(new Break(shortName(name), "gone, or no longer exported"))
                    : reshapings(was, is));
        });
        var options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        new JarArchiveComparator(options)
                .compare(archives(released.withAnyOf(api.keySet())), archives(libraries)).stream()
                .filter(type -> api.containsKey(type.getFullyQualifiedName())
                        && types.containsKey(type.getFullyQualifiedName()))
                .flatMap(this::breaks).forEach(breaks::add);
        return breaks;
    }

    private static List<JApiCmpArchive> archives(Jars jars) {
        return jars.files().stream().map(jar -> new JApiCmpArchive(jar.toFile(), "0")).toList();
    }

    private Stream<Break> breaks(JApiClass type) {
        String name = shortName(type.getFullyQualifiedName());
        return Stream.of(breaks(type, name), breaks(type.getSuperclass(), name),
                type.getInterfaces().stream().flatMap(one -> breaks(one, name)),
                type.getConstructors().stream().filter(one -> isCompared(one.getOldConstructor()))
                        .flatMap(one -> breaks(one, "new " + name)),
                type.getMethods().stream().filter(one -> isCompared(one.getOldMethod()))
                        .flatMap(one -> breaks(one, name + "." + one.getName())),
                type.getFields().stream().filter(one -> isCompared(one.getOldFieldOptional()))
                        .flatMap(one -> breaks(one, name + "." + one.getName())))
                .flatMap(some -> some);
    }

    /* A new member can break programs too, such as a method that they must implement. */
    private boolean isCompared(Optional<? extends CtMember> released) {
        return released.map(member -> Jars.isVisible(member.getModifiers())
                && OWN_TYPE.matcher(member.getSignature()).results()
                        .allMatch(type -> api.containsKey(type.group(1).replace('/', '.'))))
                .orElse(true);
    }

    private static Stream<Break> breaks(JApiCompatibility part, String name) {
        return part.getCompatibilityChanges().stream()
                .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
                .map(change -> new Break(name, change.getType().name()));
    }

    /*
     * One more enum constant, record component or permitted subtype breaks a switch without default, or a record pattern. japicmp calls
     * such a change compatible.
     */
    private static List<Break> reshapings(Class<?> was, Class<?> is) {
        List<String> before = shape(was);
        List<String> after = shape(is);
        if (before.equals(after)) {
            return List.of();
        }
        String name = shortName(was.getName());
        String change = "had " + before + ", and has " + after;
        List<Break> parts = Stream.concat(before.stream(), after.stream())
                .filter(part -> !before.contains(part) || !after.contains(part))
                .map(part -> new Break(name + "." + part, change)).toList();
        return parts.isEmpty() ? List.of(new Break(name, change)) : parts;
    }

    /* Programs see the order of constants and components, but not the order of subtypes. */
    private static List<String> shape(Class<?> type) {
        if (type.isEnum()) { // getEnumConstants would run code of the enum.
            return Arrays.stream(type.getDeclaredFields()).filter(Field::isEnumConstant)
                    .map(Field::getName).toList();
        }
        if (type.isRecord()) {
            return Arrays.stream(type.getRecordComponents()).map(RecordComponent::getName)
                    .toList();
        }
        return type.isSealed()
                ? Arrays.stream(type.getPermittedSubclasses()).map(Class::getSimpleName).sorted()
                        .toList()
                : List.of();
    }

    private static String shortName(String className) {
        return className.replaceFirst(".*\\.", "").replace('$', '.');
    }
}
