// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import picocli.CommandLine.Command;

/** The commands for leases. */
@Command(name = "lease", description = "Manage leases. Keys expire with their lease.", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", subcommands = {
    LeaseGrantCommand.class,
    LeaseRevokeCommand.class,
    LeaseTimeToLiveCommand.class,
    LeaseListCommand.class,
    LeaseKeepAliveCommand.class})
public final class LeaseCommand {}
