// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/**
 * Runs the most frequent client commands in this process, so that the JVM can record the classes that they load. Only {@link TrainCommand}
 * runs it, and passes the members' addresses in the environment.
 */
@Command(name = "train-client", hidden = true)
final class TrainClientCommand implements Callable<Integer> {
    private static final List<String> COMMANDS = List.of("put key value", "get key",
            "get --prefix k -w json", "del key", "lease grant 1", "member list",
            "endpoint status -w table", "endpoint health", "endpoint hashkv -w json",
            "alarm list", "role add reader", "role grant-permission reader read key",
            "user add reader:password", "user grant-role reader reader",
            "etcdctl --user=reader:password user list -w json");

    @Override
    public Integer call() {
        for (String command : COMMANDS) {
            int exitCode = Main.run(command.split(" "));
            if (exitCode != 0) {
                throw new IllegalStateException(command + " has failed");
            }
        }
        return 0;
    }
}
