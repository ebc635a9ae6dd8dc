// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.SnapshotRequest;
import io.jangada.api.etcd.SnapshotResponse;
import io.jangada.cli.client.ClientOptions;
import io.jangada.remote.internal.output.CommandFailure;
import io.jangada.server.StartException;
import io.jangada.server.backup.SnapshotFile;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.error.internal.FileErrors;
import io.jangada.server.internal.restore.MemberExport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Iterator;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Saves one member's state to a file. The file gets its final name only after it is complete, checked and synced to disk. */
@Command(name = "save", description = "Save the state of the first member that answers, or of a stopped member, to a file. Replaces an existing file.", mixinStandardHelpOptions = true)
final class SnapshotSaveCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    @Mixin
    private SnapshotPath path = new SnapshotPath();

    @Option(names = "--data-dir", paramLabel = "DIRECTORY", defaultValue = "", description = "Save the state of a stopped member, with all writes in its log. This needs no cluster, and does not change the directory.")
    private String dataDir = "";

    @Option(names = "--wal-dir", paramLabel = "DIRECTORY", defaultValue = "", description = "Where its write-ahead log is, if not in the data directory.")
    private String walDir = "";

    /** Writes a snapshot into an empty file. */
    private interface Filling<T, E extends Exception> {
        T fill(Path part) throws IOException, E;
    }

    @Override
    public Integer call() throws InterruptedException, ConfigException {
        Path file = path.required("save");
        try {
            if (!dataDir.isEmpty()) {
                ServerConfig config = stopped();
                MemberExport.LogEnd log = save(file, part -> MemberExport.export(config, part));
                System.out.println("Snapshot saved at " + file);
                System.out.println("The log ends at term " + log.term() + ", index " + log.index());
                System.out.println("Writes kept that the member did not know to be committed: "
                        + log.uncommittedCount());
                return 0;
            }
            return client.run((etcd, printer) -> {
                String version = save(file,
                        part -> save(MaintenanceGrpc.newBlockingStub(etcd.channel())
                                .snapshot(SnapshotRequest.getDefaultInstance()), part));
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

    private static <T, E extends Exception> T save(Path file, Filling<T, E> filling)
            throws IOException, E {
        Path target = file.toAbsolutePath();
        /* Only the owner may read the file, because it contains the hashes of passwords. */
        Path part = Files.createTempFile(target.resolveSibling(""), target.getFileName() + "-",
                ".part");
        try {
            T filled = filling.fill(part);
            try (SnapshotFile saved = SnapshotFile.open(part)) {
                saved.checkDigest();
            }
            Files.move(part, target, StandardCopyOption.ATOMIC_MOVE,
                    StandardCopyOption.REPLACE_EXISTING);
            return filled;
        } finally {
            Files.deleteIfExists(part);
        }
    }

    /** Writes the parts of a snapshot to {@code to}. Returns the server version that the last part names. */
    private static String save(Iterator<SnapshotResponse> parts, Path to) throws IOException {
        Progress progress = Progress.onTerminal("saving");
        try (FileChannel out = FileChannel.open(to, StandardOpenOption.WRITE)) {
            long bytes = 0;
            String version = "";
            while (parts.hasNext()) {
                SnapshotResponse part = parts.next();
                for (ByteBuffer blob : part.getBlob().asReadOnlyByteBufferList()) {
                    while (blob.hasRemaining()) {
                        bytes += out.write(blob);
                    }
                }
                progress.show(bytes, bytes + part.getRemainingBytes());
                version = part.getVersion();
            }
            out.force(true);
            return version;
        } finally {
            progress.end();
        }
    }
}
