// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import picocli.CommandLine.Command;

/** The commands for snapshots. */
@Command(name = "snapshot", description = "Save, verify and restore snapshots in etcd's format.", subcommands = {
    SnapshotSaveCommand.class,
    SnapshotStatusCommand.class,
    SnapshotVerifyCommand.class,
    SnapshotRestoreCommand.class}, mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND")
public final class SnapshotCommand {
    /** Creates the command, which has no arguments of its own. */
    public SnapshotCommand() {}
}
