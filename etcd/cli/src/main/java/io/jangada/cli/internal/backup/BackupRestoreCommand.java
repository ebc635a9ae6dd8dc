// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.backup;

import io.jangada.backup.destination.Destination;
import io.jangada.backup.restore.Moment;
import io.jangada.backup.restore.PastState;
import io.jangada.cli.print.StandardError;
import io.jangada.server.StartException;
import io.jangada.server.config.ConfigException;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.reader.PartialFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Builds a snapshot of one moment of a backup, and restores it as {@code snapshot restore} does. */
@Command(name = "restore", description = "Create a data directory or snapshot file from a backup, as of a chosen time or revision. No cluster needs to be running.", mixinStandardHelpOptions = true)
final class BackupRestoreCommand implements Callable<Integer> {
    private static final Set<String> BUMP_FLAGS = Set.of("--bump-revision", "--mark-compacted");

    @Mixin
    private BackupArguments backup = new BackupArguments();

    @Option(names = "--at", paramLabel = "TIME|REVISION", defaultValue = "latest", description = "The point to restore: latest, a revision, or a time such as 10m (ten minutes ago), 14:05 or 2026-03-01T13:05:30Z (default: ${DEFAULT-VALUE}).")
    private String at = "";

    @Option(names = "--to-file", paramLabel = "FILE", description = "Write a snapshot file instead of a data directory. Jangada or etcd can restore the file. A cluster of several members needs this flag, or --keep-revisions.")
    private @Nullable Path toFile;

    @Option(names = "--keep-revisions", description = "Keep the backup's revision and history, for a trial or an inspection. Clients of the old cluster can then miss changes. By default, the revision jumps far ahead, and the history is compacted.")
    private boolean keepsRevisions;

    @Mixin
    private OlderEtcdOption olderEtcd = new OlderEtcdOption();

    @Mixin
    private RestoreOptions member = new RestoreOptions();

    @Mixin
    private TempDirOption tempDir = new TempDirOption();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws ConfigException, StartException, IOException {
        Moment moment = backup.moments().parse(at);
        if (toFile != null) {
            checkFile(toFile);
            try (PartialFiles files = PartialFiles.beside(toFile)) {
                Path snapshot = files.create();
                String reached = write(moment, snapshot);
                files.publish(olderEtcd.applyTo(snapshot, files), toFile);
                System.out.println(reached);
            }
            System.out.println("Snapshot saved at " + toFile);
            return 0;
        }
        if (olderEtcd.isSet()) {
            throw CommandFailure.badArguments("--for-older-etcd needs --to-file");
        }
        if (member.hasPeers() && !keepsRevisions) {
            throw CommandFailure.badArguments(
                    "--initial-cluster has several members, and each would choose another revision:"
                            + " write one file with --to-file, and restore it on each member with \"snapshot restore\"");
        }
        if (member.hasPeers() && moment instanceof Moment.AtTime time && time.isRelative()) {
            throw CommandFailure.badArguments("--at " + GoText.quoted(at)
                    + " is relative, so each member would restore a different point in time: use --at "
                    + backup.moments().text(moment) + " for all members");
        }
        member.check();
        try (PartialFiles files = PartialFiles.in(tempDir.path())) {
            Path snapshot = files.create();
            String reached = write(moment, snapshot);
            member.restore(snapshot, false, "the backup");
            System.out.println(reached);
        }
        return 0;
    }

    private void checkFile(Path file) {
        for (OptionSpec ofMember : CommandSpec.forAnnotatedObject(new RestoreOptions()).options()) {
            if (spec.commandLine().getParseResult().hasMatchedOption(ofMember.longestName())) {
                throw CommandFailure.badArguments(ofMember.longestName()
                        + " has no effect with --to-file: "
                        + (!keepsRevisions && BUMP_FLAGS.contains(ofMember.longestName())
                                ? "the file's revision is already bumped and marked compacted"
                                : "pass it to \"snapshot restore\" when you restore the file"));
            }
        }
        if (Files.exists(file)) {
            throw CommandFailure.badArguments(
                    "--to-file " + file + " already exists: choose a different file name");
        }
        if (!Files.isDirectory(file.toAbsolutePath().resolveSibling(""))) {
            throw CommandFailure
                    .badArguments("the directory of --to-file " + file + " does not exist");
        }
    }

    /* Returns the reached state in words. */
    private String write(Moment moment, Path file) {
        try (Destination destination = backup.open();
                PastState state = backup.catalog(destination).fetch(moment, tempDir.path());
                FileChannel out = FileChannel.open(file, StandardOpenOption.READ,
                        StandardOpenOption.WRITE)) {
            if (keepsRevisions) {
                state.writeSnapshot(out);
            } else {
                long revision = backup.newRevision(destination).above(state.revision())
                        .at(Instant.now());
                state.writeBumpedSnapshot(out, revision);
                StandardError.say("bumped the revision to " + revision
                        + " and compacted the history, so that clients reload their data");
            }
            return "reached revision " + state.revision() + " of chain " + state.chain()
                    + (state.timeMillis() == 0
                            ? ", with the users and leases of a later snapshot"
                            : ", as of " + backup.moments().text(state.timeMillis()));
        } catch (IOException | UncheckedIOException failed) {
            throw tempDir.explain(failed);
        }
    }
}
