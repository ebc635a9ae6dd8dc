// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import picocli.CommandLine.Command;

/** The commands for leases. */
@Command(name = "lease", description = "Manage leases, whose keys expire unless a client renews them.", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", subcommands = {
    LeaseGrantCommand.class,
    LeaseRevokeCommand.class,
    LeaseTimeToLiveCommand.class,
    LeaseListCommand.class,
    LeaseKeepAliveCommand.class})
public final class LeaseCommand {}
