// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.api.etcd.DowngradeRequest.DowngradeAction;
import io.jangada.cli.client.ClientOptions;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Asks whether the cluster can be downgraded to a version. */
@Command(name = "validate", description = "Check whether a downgrade is possible.", mixinStandardHelpOptions = true)
final class DowngradeValidateCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    @Mixin
    private TargetVersion target = new TargetVersion();

    @Override
    public Integer call() throws IOException, InterruptedException {
        return TargetVersion.ask(client, DowngradeAction.VALIDATE, target.version());
    }
}
