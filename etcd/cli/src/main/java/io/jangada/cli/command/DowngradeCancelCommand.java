// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.api.etcd.DowngradeRequest.DowngradeAction;
import io.jangada.cli.client.ClientOptions;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Cancels a downgrade. */
@Command(name = "cancel", description = "Cancel a downgrade.", mixinStandardHelpOptions = true)
final class DowngradeCancelCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        return TargetVersion.ask(client, DowngradeAction.CANCEL, "");
    }
}
