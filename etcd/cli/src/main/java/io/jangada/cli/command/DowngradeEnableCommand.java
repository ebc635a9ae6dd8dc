// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.api.etcd.DowngradeRequest.DowngradeAction;
import io.jangada.cli.client.ClientOptions;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Starts a downgrade. */
@Command(name = "enable", description = "Start a downgrade.", mixinStandardHelpOptions = true)
final class DowngradeEnableCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    @Mixin
    private TargetVersion target = new TargetVersion();

    @Override
    public Integer call() throws IOException, InterruptedException {
        return TargetVersion.ask(client, DowngradeAction.ENABLE, target.version());
    }
}
