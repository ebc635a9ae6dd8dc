// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.console;

import io.jangada.harness.LoggedProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** {@code jangada demo} of the built distribution, in a process of its own. */
final class DemoProcess implements AutoCloseable {
    private static final Pattern URL = Pattern.compile("http://\\S+/console");

    private final LoggedProcess process;
    private final String url;

    /** Starts the demo with its data in {@code folder}, and waits until it serves. The demo gives up by itself after a minute. */
    DemoProcess(Path folder) throws IOException {
        Path program = Path.of(System.getProperty("jangada.dist", "../../etcd/cli/target/dist"),
                "bin",
                "jangada");
        process = LoggedProcess.atFullSpeed(folder.resolve("demo.log")).start(
                List.of(program.toString(), "demo"), List.of("--data-dir", folder.toString()));
        url = URL.matcher(process.says("Ctrl-C stops all three").output()).results().findFirst()
                .orElseThrow().group();
    }

    /** The address of the page, such as {@code http://127.0.0.1:2378/console}. */
    String url() {
        return url;
    }

    /** Kills the members and the demo, and waits until they have ended. */
    @Override
    public void close() {
        process.process().descendants().forEach(ProcessHandle::destroyForcibly);
        process.stop(); // The demo waits for its members.
    }
}
