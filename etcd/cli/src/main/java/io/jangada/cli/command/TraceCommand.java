// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import picocli.CommandLine.Command;

/** The commands that show where a request spends its time. */
@Command(name = "trace", description = "Show where a request spends its time.", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", subcommands = {
    TracePutCommand.class,
    TraceGetCommand.class,
    TraceSlowCommand.class})
public final class TraceCommand {}
