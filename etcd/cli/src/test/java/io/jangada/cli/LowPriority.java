// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadFactory;

/**
 * Creates threads with the lowest priority. Clients that only load a member would normally run on other machines. With this priority they
 * take almost no processor time from the member and the measured client.
 *
 * <p>Each thread lowers its own priority when it starts. Without the program {@code chrt}, it keeps the normal priority.
 */
final class LowPriority implements ThreadFactory {
    private static final Path SELF = Path.of("/proc/thread-self");

    private final String name;

    /** Creates threads with the name {@code name}. */
    LowPriority(String name) {
        this.name = name;
    }

    @Override
    public Thread newThread(Runnable task) {
        return Thread.ofPlatform().name(name).daemon().unstarted(() -> {
            lower();
            task.run();
        });
    }

    private static void lower() {
        try {
            String thread = Files.readSymbolicLink(SELF).getFileName().toString();
            int code = new ProcessBuilder("chrt", "--idle", "-p", "0", thread)
                    .redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start().waitFor();
            if (code != 0) {
                System.out
                        .println("scale: the load has no low priority: chrt ended with " + code);
            }
        } catch (IOException e) {
            System.out.println("scale: the load has no low priority: " + e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
