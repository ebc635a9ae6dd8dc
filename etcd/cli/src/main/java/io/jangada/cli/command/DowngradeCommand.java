// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import picocli.CommandLine.Command;

/** The commands for downgrades. */
@Command(name = "downgrade", description = "Ask the cluster to run at an older version of etcd.", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", subcommands = {
    DowngradeValidateCommand.class,
    DowngradeEnableCommand.class,
    DowngradeCancelCommand.class})
public final class DowngradeCommand {}
