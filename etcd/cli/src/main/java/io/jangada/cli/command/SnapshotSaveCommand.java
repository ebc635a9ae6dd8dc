// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.grpc.CallOptions;
import io.jangada.cli.client.ClientOptions;
import io.jangada.cli.client.FlagVariables;
import io.jangada.cli.internal.backup.OlderEtcdOption;
import io.jangada.cli.print.StandardError;
import io.jangada.server.StartException;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.etcdfiles.SnapshotFile;
import io.jangada.server.internal.restore.MemberExport;
import io.jangada.server.internal.text.FileErrors;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.reader.PartialFiles;
import io.jangada.toolclient.reader.SnapshotCall;
import io.jangada.toolclient.reader.SnapshotSource;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Saves one member's state to a file. The file gets its final name only after it is complete, checked and synced to disk. */
@Command(name = "save", description = "Save a snapshot from the first healthy, up-to-date member, or from a stopped member. Overwrites an existing file.", mixinStandardHelpOptions = true)
final class SnapshotSaveCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    @Mixin
    private SnapshotPath path = new SnapshotPath();

    @Option(names = "--data-dir", paramLabel = "DIRECTORY", defaultValue = "", description = "Create the snapshot from a stopped member's data directory, including all writes in its log. Works offline and leaves the directory unchanged.")
    private String dataDir = "";

    @Option(names = "--wal-dir", paramLabel = "DIRECTORY", defaultValue = "", description = "The member's --wal-dir, if any.")
    private String walDir = "";

    @Mixin
    private OlderEtcdOption olderEtcd = new OlderEtcdOption();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** Writes a snapshot into an empty file. */
    private interface Filling<T, E extends Exception> {
        T fill(Path part) throws IOException, E;
    }

    @Override
    public Integer call() throws InterruptedException, ConfigException {
        Path file = path.required("save");
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw CommandFailure
                    .interrupted("cannot save to " + file + ": it is not a regular file");
        }
        try {
            if (!dataDir.isEmpty()) {
                ServerConfig config = stopped();
                MemberExport.LogEnd log = save(file, part -> MemberExport.export(config, part));
                System.out.println("Snapshot saved at " + file);
                System.out.println("The log ends at term " + log.term() + ", index " + log.index());
                System.out.println("Writes kept that the member did not know to be committed: "
                        + log.uncommittedCount());
                System.out.println("Origin: the cluster was " + log.origin());
                return 0;
            }
            return client.run((etcd, printer) -> {
                String version = save(file, part -> receive(etcd, part));
                printer.say("Snapshot saved at " + file);
                if (!version.isEmpty()) {
                    printer.say("Server version " + version);
                }
            });
        } catch (FileSystemException failed) {
            throw CommandFailure.interrupted("cannot save to " + file + ": "
                    + FileErrors.denial(failed).orElseGet(
                            () -> failed.getClass().getSimpleName() + ": " + failed.getMessage()));
        } catch (IOException | IllegalStateException | StartException failed) {
            throw CommandFailure.interrupted(String.valueOf(failed.getMessage()));
        }
    }

    private ServerConfig stopped() throws ConfigException {
        ServerConfig.Builder builder = ServerConfig.builder("stopped", Path.of(dataDir));
        if (!walDir.isEmpty()) {
            builder.walDir(Path.of(walDir));
        }
        return builder.build();
    }

    private <T, E extends Exception> T save(Path file, Filling<T, E> filling)
            throws IOException, E {
        try (PartialFiles files = PartialFiles.beside(file)) {
            Path part = files.create();
            T filled = filling.fill(part);
            try (SnapshotFile saved = SnapshotFile.open(part)) {
                saved.checkDigest();
            }
            files.publish(olderEtcd.applyTo(part, files), file, StandardCopyOption.ATOMIC_MOVE,
                    StandardCopyOption.REPLACE_EXISTING);
            return filled;
        }
    }

    /** Writes a member's snapshot to {@code to}, and returns the server's version. */
    private String receive(EtcdClient etcd, Path to) throws IOException {
        SnapshotCall call = SnapshotSource.first(etcd,
                warning -> StandardError.say("Warning: " + warning));
        CallOptions options = hasTimeLimit()
                ? CallOptions.DEFAULT.withDeadlineAfter(etcd.requestTimeoutMillis(),
                        TimeUnit.MILLISECONDS)
                : CallOptions.DEFAULT;
        Progress progress = Progress.onTerminal("saving");
        try (OutputStream out = Files.newOutputStream(to, StandardOpenOption.WRITE)) {
            SnapshotCall.End end = call.receive(options, out, progress::show);
            end.sha256().writeTo(out);
            return end.version();
        } finally {
            progress.end();
        }
    }

    /* The flag's default is too short for a snapshot (etcdctl: snapshotSaveCommandFunc). */
    private boolean hasTimeLimit() {
        String flag = "--command-timeout";
        return spec.commandLine().getParseResult().hasMatchedOption(flag)
                || new FlagVariables(System.getenv(), FlagVariables.GLOBAL_PREFIXES).text(flag)
                        .isPresent();
    }
}
