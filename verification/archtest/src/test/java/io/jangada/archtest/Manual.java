// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The names in the code of one version's manual and examples, and the API that follows from them.
 *
 * <p>The API has each type that this code names, and the types that those need: supertypes, enclosing types, permitted subtypes, record
 * components, and the types in the signatures of named members. Pages have no imports, so names match without their package. If two types
 * have the same name, both are API.
 */
final class Manual {
    private static final Pattern PAGE = Pattern.compile("README\\.md|docs/(library|server)/.*\\.md"
            + "|(examples|integrations|library|verification/checker)/(.*/)?README\\.md");
    private static final Pattern EXAMPLE = Pattern.compile("examples/.*\\.java");
    private static final Pattern CODE = Pattern
            .compile("(?s)```(?:java|kotlin)\n.*?```|(```.*?```)|`[^`]+`");
    private static final Pattern NAME = Pattern.compile("(?:new )?\\w++(?:\\.\\w++)*+");

    /** Each dotted name with all its parts, such as {@code a.b}, {@code a} and {@code b}. A constructor is {@code new A}. */
    private final Set<String> inPages = new HashSet<>();
    private final Set<String> anywhere = new HashSet<>();

    /** Reads the pages and examples among {@code files}, which maps each path in the repository to its text. */
    Manual(Map<String, String> files) {
        files.forEach((path, text) -> {
            if (PAGE.matcher(path).matches()) {
                // Group 1 is a block of commands or of output.
                CODE.matcher(text).results().filter(code -> code.group(1) == null)
                        .forEach(code -> addNames(code.group(), inPages));
            } else if (EXAMPLE.matcher(path).matches()) {
                addNames(text, anywhere);
            }
        });
        anywhere.addAll(inPages);
    }

    private static void addNames(String code, Set<String> names) {
        for (String name : NAME.matcher(code).results().map(MatchResult::group).toList()) {
            List<String> parts = List.of(name.replace("new ", "").split("\\.", -1));
            for (int from = 0; from < parts.size(); from++) {
                for (int to = from + 1; to <= parts.size(); to++) {
                    names.add(String.join(".", parts.subList(from, to)));
                }
            }
            if (name.startsWith("new ")) {
                names.add("new " + parts.getLast());
            }
        }
    }

    /** The API among the {@code visible} types. */
    Set<Class<?>> api(Collection<Class<?>> visible) {
        Set<Class<?>> api = new HashSet<>();
        Deque<Class<?>> pending = new ArrayDeque<>(visible.stream().filter(this::names).toList());
        while (!pending.isEmpty()) {
            Class<?> type = pending.remove();
            if (visible.contains(type) && api.add(type)) {
                needs(type).forEach(needed -> pending.addAll(ExportedSignatures.parts(needed)));
            }
        }
        return api;
    }

    /* An example names a type by its import, because the example's own classes may have the same simple names. */
    private boolean names(Class<?> type) {
        Class<?> outer = type.getDeclaringClass();
        return outer == null
                ? inPages.contains(type.getSimpleName()) || anywhere.contains(type.getName())
                : names(outer)
                        && anywhere.contains(outer.getSimpleName() + "." + type.getSimpleName());
    }

    private List<Type> needs(Class<?> type) {
        List<Type> needs = new ArrayList<>(List.of(type.getGenericInterfaces()));
        Stream.ofNullable(type.getGenericSuperclass()).forEach(needs::add);
        Stream.ofNullable(type.getDeclaringClass()).forEach(needs::add);
        if (type.isSealed()) {
            needs.addAll(List.of(type.getPermittedSubclasses()));
        }
        if (type.isRecord()) {
            Arrays.stream(type.getRecordComponents())
                    .forEach(component -> needs.add(component.getGenericType()));
        }
        for (Constructor<?> constructor : type.getDeclaredConstructors()) {
            if (shows(constructor, "new " + type.getSimpleName())) {
                needs.addAll(List.of(constructor.getGenericParameterTypes()));
                needs.addAll(List.of(constructor.getGenericExceptionTypes()));
            }
        }
        for (Method method : type.getDeclaredMethods()) {
            if (shows(method, method.getName())) {
                needs.add(method.getGenericReturnType());
                needs.addAll(List.of(method.getGenericParameterTypes()));
                needs.addAll(List.of(method.getGenericExceptionTypes()));
            }
        }
        for (Field field : type.getDeclaredFields()) {
            if (shows(field, field.getName())) {
                needs.add(field.getGenericType());
            }
        }
        return needs;
    }

    private boolean shows(Member member, String name) {
        return Jars.isVisible(member.getModifiers()) && anywhere.contains(name);
    }
}
