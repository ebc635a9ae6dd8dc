// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.cli.internal.migrate.MigrateCheckCommand;
import io.jangada.cli.internal.migrate.MigrateFollowCommand;
import io.jangada.cli.internal.migrate.MigrateSwitchCommand;
import io.jangada.server.config.Versions;
import io.jangada.server.internal.text.FileErrors;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Checks the arguments of etcdutl's {@code migrate}, which converts data between the formats of etcd's versions. Jangada has a format of
 * its own, so there is nothing to convert. The commands below this one move a running cluster.
 */
@Command(name = "migrate", description = "Migrate a running cluster between etcd and Jangada, or between two Jangada clusters. Without a subcommand, check a data directory's compatibility with an etcd version.", subcommands = {
    MigrateCheckCommand.class, MigrateFollowCommand.class,
    MigrateSwitchCommand.class}, mixinStandardHelpOptions = true)
public final class MigrateCommand implements Callable<Integer> {
    private static final Pattern VERSION = Pattern.compile("\\d+\\.\\d+");

    @Option(names = "--data-dir", paramLabel = "DIRECTORY", description = "A stopped member's data directory.")
    private String dataDir = "";

    @Option(names = "--target-version", paramLabel = "X.Y", description = "The etcd version to check the data directory against.")
    private String target = "";

    @Option(names = "--force", hidden = true, description = "Has no effect.")
    private boolean unusedForce;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private FileOptions unusedFiles = new FileOptions();

    @Override
    public Integer call() {
        requireFlags();
        if (!VERSION.matcher(target).matches()) {
            throw CommandFailure.badArguments(
                    "wrong target version format, expected \"X.Y\", got " + GoText.quoted(target));
        }
        try {
            Files.newInputStream(Path.of(dataDir, "member", "identity")).close();
        } catch (IOException unreadable) {
            throw CommandFailure.error(FileErrors.denial(unreadable, Path.of(dataDir))
                    .orElse("there is no member in " + dataDir
                            + ": check that --data-dir names a Jangada data directory"));
        }
        if (!target.equals(Versions.API)) {
            throw CommandFailure
                    .error("the data in " + dataDir + " cannot be converted to the format of etcd "
                            + target
                            + ": save a snapshot (with --for-older-etcd for etcd 3.4 to 3.6), and restore"
                            + " it with the etcdutl of etcd "
                            + target);
        }
        System.err.println("storage version up-to-date\t{\"storage-version\": \"" + target + "\"}");
        return 0;
    }

    /* picocli would require them for the commands of a move, too. */
    private void requireFlags() {
        List<String> missing = Stream.of("--data-dir", "--target-version")
                .filter(flag -> !spec.commandLine().getParseResult().hasMatchedOption(flag))
                .map(flag -> "'" + flag + "=" + spec.findOption(flag).paramLabel() + "'").toList();
        if (!missing.isEmpty()) {
            throw CommandFailure.error("Missing required option"
                    + (missing.size() == 1 ? ": " : "s: ") + String.join(", ", missing)
                    + " (see: " + spec.qualifiedName() + " --help)");
        }
    }
}
