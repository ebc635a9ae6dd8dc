// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.files;

import java.io.IOException;

/** Runs programs of the system, such as {@code mount}. */
public final class Programs {
    private Programs() {}

    /** Whether the program is installed and has succeeded. */
    public static boolean run(String... command) throws InterruptedException {
        try {
            return new ProcessBuilder(command).redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD).start().waitFor() == 0;
        } catch (IOException _) {
            return false; // The program is not installed.
        }
    }
}
