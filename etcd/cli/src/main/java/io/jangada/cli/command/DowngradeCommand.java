// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import picocli.CommandLine.Command;

/** The commands for downgrades. */
@Command(name = "downgrade", description = "Request a downgrade to an older etcd version.", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", subcommands = {
    DowngradeValidateCommand.class,
    DowngradeEnableCommand.class,
    DowngradeCancelCommand.class})
public final class DowngradeCommand {}
