// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import picocli.CommandLine.Command;

/** The commands that put a cluster under load. */
@Command(name = "check", description = "Run a load test.", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", subcommands = {
    CheckPerfCommand.class,
    CheckDatascaleCommand.class})
public final class CheckCommand {}
