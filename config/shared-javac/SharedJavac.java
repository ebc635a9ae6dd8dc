// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.UUID;
import java.util.spi.ToolProvider;

/**
 * Compiles all modules of a build in one JVM, which warms up only once. The script {@code javac} in this folder is its client.
 *
 * <p>A request has one line for the secret, one for each argument, and an empty one. The response has a line with the exit code, and then
 * the compiler's output. The secret keeps other users of the machine out.
 */
@SuppressWarnings({"DefaultPackage", "RequireExplicitNullMarking"}) // The JDK runs this source file by itself.
final class SharedJavac {
    private SharedJavac() {}

    /** Writes its process ID, its port, the secret and its JDK into the file {@code arguments[0]}, and serves until Maven exits. */
    public static void main(String[] arguments) throws IOException {
        // Maven stops this process itself, unless it is killed.
        var _ = ProcessHandle.current().parent().orElseThrow().onExit()
                .thenRun(() -> System.exit(0));
        String secret = UUID.randomUUID().toString();
        try (var port = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            publish(Path.of(arguments[0]), ProcessHandle.current().pid() + " " + port.getLocalPort()
                    + " " + secret + " " + System.getProperty("java.home"));
            while (true) {
                Socket client = port.accept();
                Thread.ofPlatform().start(() -> serve(client, secret));
            }
        }
    }

    /* Only the owner can read a temporary file. */
    private static void publish(Path file, String line) throws IOException {
        Path part = Files.createTempFile(Files.createDirectories(file.getParent()), null, null);
        Files.move(Files.writeString(part, line + "\n"), file, StandardCopyOption.ATOMIC_MOVE);
    }

    private static void serve(Socket client, String secret) {
        try (client) {
            var request = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
            if (secret.equals(request.readLine())) {
                // The options that begin with -J are for a new JVM.
                String[] arguments = request.lines().takeWhile(line -> !line.isEmpty())
                        .filter(line -> !line.startsWith("-J")).toArray(String[]::new);
                client.getOutputStream().write(compile(arguments).getBytes(UTF_8));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String compile(String[] arguments) {
        var output = new StringWriter();
        var writer = new PrintWriter(output);
        int exitCode = ToolProvider.findFirst("javac").orElseThrow().run(writer, writer, arguments);
        return exitCode + "\n" + output;
    }
}
