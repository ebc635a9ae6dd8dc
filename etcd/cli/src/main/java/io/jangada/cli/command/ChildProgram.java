// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.toolclient.output.GoText;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs another program for a command. The program writes to the command's own output; its input is empty. */
final class ChildProgram {
    private static final File NOTHING = new File("/dev/null");

    private ChildProgram() {}

    /**
     * Why a program failed.
     *
     * @param text the reason in the words of Go's library
     * @param exitCode the program's exit code; 1 if the program could not be started
     */
    record Failure(String text, int exitCode) {}

    /** Runs the program {@code words} to its end, with {@code environment} added to the variables. Empty if it succeeded. */
    static Optional<Failure> run(List<String> words, Map<String, String> environment)
            throws InterruptedException {
        var builder = new ProcessBuilder(words).inheritIO().redirectInput(NOTHING);
        restoreLocale(builder.environment());
        builder.environment().putAll(environment);
        try {
            int code = builder.start().waitFor();
            return code == 0
                    ? Optional.empty()
                    : Optional.of(new Failure("exit status " + code, code));
        } catch (IOException _) {
            return Optional.of(new Failure("exec: " + GoText.quoted(words.getFirst())
                    + ": executable file not found in $PATH", 1));
        }
    }

    /* The launcher sets LC_ALL for the JVM and passes the original value in the property jangada.locale. */
    private static void restoreLocale(Map<String, String> environment) {
        String locale = System.getProperty("jangada.locale",
                environment.getOrDefault("LC_ALL", ""));
        if (locale.isEmpty()) {
            environment.remove("LC_ALL");
        } else {
            environment.put("LC_ALL", locale);
        }
    }
}
