// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the machine's programs. */
final class Programs {
    /** All writes go to memory, and the mounts end with the command. The packages are in /mnt, and the folder's parent is /srv. */
    private static final String COPY_OF_THE_MACHINE = """
            folder=$1 packages=$2; shift 2
            mount -t tmpfs none "$folder"
            cd "$folder"
            mkdir upper work root
            mount -t overlay none -o lowerdir=/,upperdir=upper,workdir=work root
            for one in dev proc sys; do mount --rbind "/$one" "root/$one"; done
            mount --bind -o ro "$packages" root/mnt
            mkdir -p root/srv
            mount --bind "${folder%/*}" root/srv
            exec chroot root "$@"
            """;

    private Programs() {}

    /** Runs a command that must succeed, and returns its output and errors. */
    static String run(String... command) throws IOException, InterruptedException {
        return run(0, command);
    }

    static String run(int exitCode, String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s: %s", List.of(command), output).isEqualTo(exitCode);
        return output;
    }

    /** A command that runs {@code script} as root in a copy of this machine's files. {@code folder} is any empty one. */
    static List<String> inACopy(Path folder, String script, List<String> arguments)
            throws IOException, InterruptedException {
        assumeTrue(run("id", "-u").strip().equals("0"), "needs root, to mount and install");
        List<String> command = new ArrayList<>(
                List.of("unshare", "--mount", "bash", "-ec", COPY_OF_THE_MACHINE,
                        "copy", folder.toString(), Built.PACKAGES.toString(), "bash", "-ec", script,
                        "script"));
        command.addAll(arguments);
        return command;
    }
}
