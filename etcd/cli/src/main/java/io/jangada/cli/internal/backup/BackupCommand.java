// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.backup;

import picocli.CommandLine.Command;

/** The commands for continuous backups. */
@Command(name = "backup", description = "Back up Jangada or etcd continuously, for point-in-time recovery.", subcommands = {
    BackupRunCommand.class, BackupListCommand.class, BackupVerifyCommand.class,
    BackupRestoreCommand.class,
    BackupForgetCommand.class}, mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND")
public final class BackupCommand {}
