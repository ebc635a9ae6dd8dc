// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Runs the most frequent client commands in this process, so that the JVM can record the classes that they load. Only {@code TrainCommand}
 * runs it, and passes the members' addresses in the environment. Afterwards it runs {@link TrainProbe} and
 * {@link io.jangada.cli.client.QuickHealth}, each in a process of its own.
 */
@Command(name = "train-client", hidden = true)
final class TrainClientCommand implements Callable<Integer> {
    private static final List<String> COMMANDS = List.of("put key value", "get key",
            "get --prefix k -w json", "del key", "lease grant 1", "member list",
            "endpoint status -w table", "endpoint health", "endpoint hashkv -w json",
            "alarm list", "role add reader", "role grant-permission reader read key",
            "user add reader:password", "user grant-role reader reader",
            "etcdctl --user=reader:password user list -w json");

    @Parameters(index = "0")
    private String tlsEndpoint = "";

    /** Has the certificate and the key of that endpoint. */
    @Parameters(index = "1")
    private String keyFolder = "";

    @Override
    public Integer call() throws IOException, InterruptedException {
        COMMANDS.forEach(command -> run(command.split(" ")));
        String certificate = keyFolder + "/cert.pem";
        String authority = "--cacert=" + certificate;
        String shown = "--cert=" + certificate;
        String key = "--key=" + keyFolder + "/key.pem";
        String endpoint = "--endpoints=" + tlsEndpoint;
        run("get", "key", endpoint, "--insecure-skip-tls-verify", shown, key);
        run("endpoint", "health", endpoint, authority, shown, key);
        return train("train-probe") && train("train-health")
                && train("train-health-tls", endpoint, authority, shown, key) ? 0 : 1;
    }

    private static boolean train(String... command) throws IOException, InterruptedException {
        Path program = Path.of(System.getProperty("jangada.home", "."), "bin", "jangada");
        var process = new ProcessBuilder(command).inheritIO();
        process.command().addFirst(program.toString());
        return process.start().waitFor() == 0;
    }

    private static void run(String... command) {
        if (Main.run(command) != 0) {
            throw new IllegalStateException(
                    "a command failed during AOT cache training: " + String.join(" ", command));
        }
    }
}
