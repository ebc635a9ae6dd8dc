// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The name by which {@code ps -C}, {@code pgrep} and monitors find this process on Linux. The kernel takes it from the executed file, which
 * is {@code java}. The launcher can change only the command line, so the process renames itself.
 */
final class ProcessName {
    private ProcessName() {}

    /** Takes the name that the launcher asks for, if there is one. */
    static void adopt() {
        String name = System.getProperty("jangada.process");
        if (name == null) {
            return;
        }
        try {
            Files.writeString(Path.of("/proc/self/comm"), name);
        } catch (IOException _) {
            // A sandbox may forbid this. The member works under any name.
        }
    }
}
