// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.console;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code jangada demo} of the built distribution, in a process of its own. */
final class DemoProcess implements AutoCloseable {
    private static final Pattern URL = Pattern.compile("http://\\S+/console");

    private final Process process;
    private final String url;

    private DemoProcess(Process process, String url) {
        this.process = process;
        this.url = url;
    }

    /** Starts the demo with its data in {@code folder}, and waits until it serves. The demo gives up by itself after a minute. */
    static DemoProcess start(Path folder) throws IOException {
        Path program = Path.of(System.getProperty("jangada.dist", "../../etcd/cli/target/dist"),
                "bin",
                "jangada");
        Process process = new ProcessBuilder(program.toString(), "demo", "--data-dir",
                folder.toString()).redirectErrorStream(true).start();
        BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
        var seen = new StringBuilder();
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            seen.append(line).append('\n');
            Matcher found = URL.matcher(line);
            if (found.find()) {
                Thread.ofPlatform().daemon().start(() -> discard(output));
                return new DemoProcess(process, found.group());
            }
        }
        throw new AssertionError("the demo ended without serving: " + seen);
    }

    /* A full pipe would stop the demo. */
    private static void discard(BufferedReader output) {
        try {
            output.transferTo(Writer.nullWriter());
        } catch (IOException ignored) {
            // The demo has ended.
        }
    }

    /** The address of the page, such as {@code http://127.0.0.1:2378/console}. */
    String url() {
        return url;
    }

    /** Kills the members and the demo, and waits until they have ended. */
    @Override
    public void close() {
        List<ProcessHandle> members = process.descendants().toList();
        members.forEach(ProcessHandle::destroyForcibly);
        process.destroy(); // The demo waits for its members.
        process.onExit().join();
    }
}
