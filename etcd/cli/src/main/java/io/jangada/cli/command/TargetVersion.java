// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.api.etcd.DowngradeRequest;
import io.jangada.api.etcd.DowngradeRequest.DowngradeAction;
import io.jangada.api.etcd.DowngradeResponse;
import io.jangada.cli.answer.Told;
import io.jangada.cli.client.ClientOptions;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Parameters;

/** The argument of the downgrade commands: the target version. */
final class TargetVersion {
    @Parameters(paramLabel = "TARGET_VERSION", arity = "0..*", description = "The etcd version to downgrade to, such as 3.6.")
    private List<String> arguments = List.of();

    /**
     * The target version.
     *
     * @throws CommandFailure unless there is exactly one argument, which is not empty
     */
    String version() {
        if (arguments.isEmpty()) {
            throw CommandFailure.badArguments("TARGET_VERSION not provided");
        }
        Arguments.exactly(1, arguments, "too many arguments");
        if (arguments.getFirst().isEmpty()) {
            throw CommandFailure.badArguments("target version not provided");
        }
        return arguments.getFirst();
    }

    /** Sends {@code action} to the cluster. Returns the exit code. */
    static int ask(ClientOptions client, DowngradeAction action, String version)
            throws IOException, InterruptedException {
        return client.run((etcd, printer) -> {
            DowngradeResponse response = etcd.maintenance().downgrade(DowngradeRequest
                    .newBuilder().setAction(action).setVersion(version).build());
            printer.print(new Told("Downgrade " + action.name().toLowerCase(Locale.ROOT)
                    + " success, cluster version " + response.getVersion(), response));
        });
    }
}
