// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The program behind the command {@code regressions}. It runs the scenario of each bug twice: without the bug, and with it. */
final class Regressions {
    private static final int OPTIONS = 2;

    private Regressions() {}

    /**
     * Prints a line for each bug. Exits with 1 unless each scenario passes without its bug and fails with it.
     *
     * @param arguments the root of the sources, a folder for compiled classes, and the patches
     */
    public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
        Path root = Path.of(arguments[0]);
        List<String> patches = List.of(arguments).subList(OPTIONS, arguments.length);
        int caught = 0;
        for (String patch : patches) {
            PlantedBug bug = PlantedBug.read(Path.of(patch));
            if (isCaught(bug, root, Files.createDirectory(Path.of(arguments[1], bug.name())))) {
                caught++;
            }
        }
        System.out.println("regressions: " + caught + " of " + patches.size() + " bugs caught");
        System.exit(caught == patches.size() ? 0 : 1);
    }

    private static boolean isCaught(PlantedBug bug, Path root, Path classes)
            throws IOException, ReflectiveOperationException {
        Method scenario = scenario(bug);
        Optional<String> without = failure(scenario);
        if (without.isPresent()) {
            System.out.println(bug.name() + ": FAILS WITHOUT THE BUG: " + without.get());
            return false;
        }
        Planting planted;
        try {
            planted = Planting.of(bug, root, classes);
        } catch (IllegalArgumentException e) {
            System.out.println(bug.name() + ": NOT PLANTED: " + e.getMessage());
            return false;
        }
        try (planted) {
            Optional<String> with = failure(scenario);
            System.out.println(bug.name()
                    + with.map(why -> ": caught: " + why).orElse(": SURVIVED " + bug.scenario()));
            return with.isPresent();
        }
    }

    /** Finds the test method that {@code bug} names. */
    static Method scenario(PlantedBug bug) throws ReflectiveOperationException {
        String[] names = bug.scenario().split("\\.", -1);
        if (names.length != 2) {
            throw new NoSuchMethodException(
                    bug.name() + " needs a line \"Scenario: Class.method\"");
        }
        return Class.forName(Regressions.class.getPackageName() + "." + names[0])
                .getDeclaredMethod(names[1]);
    }

    /** Runs {@code scenario} without JUnit, and returns its failure as one line. */
    private static Optional<String> failure(Method scenario) throws ReflectiveOperationException {
        Object test = scenario.getDeclaringClass().getDeclaredConstructor().newInstance();
        try {
            scenario.invoke(test);
            return Optional.empty();
        } catch (InvocationTargetException failed) {
            return Optional.of(String.valueOf(failed.getCause()).replaceAll("\\s+", " "));
        }
    }
}
