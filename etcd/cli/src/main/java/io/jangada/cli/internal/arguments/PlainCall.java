// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.arguments;

import io.jangada.cli.client.ClientOptions;
import io.jangada.cli.client.PlainArguments;
import io.jangada.cli.command.EndpointHealthCommand;
import io.jangada.cli.command.GetCommand;
import io.jangada.cli.command.PutCommand;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * Reads the calls of probes and scripts without picocli: {@code endpoint health}, {@code get} and {@code put}.
 *
 * <p>The JVM cannot record picocli's classes, since they are compiled for Java 5. Loading them and reading a command's annotations takes
 * longer than the request. This class reports no errors: picocli reads every call that is not plain. {@code PlainCallTest} checks for each
 * flag that both readers agree.
 */
public final class PlainCall {
    private PlainCall() {}

    /** The command with all its flags set; empty if {@code args} are not a plain call. */
    public static Optional<Callable<Integer>> of(List<String> args,
            Map<String, String> environment) {
        var arguments = new PlainArguments(args, environment);
        var client = new ClientOptions(arguments);
        Callable<Integer> command;
        if (arguments.takeCommand("get")) {
            command = new GetCommand(client, arguments);
        } else if (arguments.takeCommand("put")) {
            command = new PutCommand(client, arguments);
        } else if (arguments.takeCommand("endpoint") && arguments.takeCommand("health")) {
            command = new EndpointHealthCommand(client, arguments);
        } else {
            return Optional.empty();
        }
        return arguments.arePlain() ? Optional.of(command) : Optional.empty();
    }
}
