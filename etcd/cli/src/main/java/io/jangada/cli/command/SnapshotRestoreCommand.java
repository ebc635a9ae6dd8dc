// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.cli.internal.backup.RestoreOptions;
import io.jangada.server.StartException;
import io.jangada.server.config.ConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Creates a member's data directory from a snapshot file, with the flags of etcd's restore. */
@Command(name = "restore", description = "Create a data directory for a new cluster from a snapshot of Jangada or etcd 3.4 to 3.7. Restore the same file on every member.", mixinStandardHelpOptions = true)
final class SnapshotRestoreCommand implements Callable<Integer> {
    @Mixin
    private SnapshotPath path = new SnapshotPath();

    @Mixin
    private RestoreOptions member = new RestoreOptions();

    @Option(names = "--skip-hash-check", description = "Accept a file whose SHA-256 checksum is wrong or missing, such as a database copied from an etcd data directory.")
    private boolean skipHashCheck;

    @Option(names = "--initial-memory-map-size", paramLabel = "BYTES", hidden = true, description = "Has no effect: the database is not memory-mapped.")
    private String unusedMapBytes = "";

    @Mixin
    private FileOptions unusedFiles = new FileOptions();

    @Override
    public Integer call() throws ConfigException, StartException, IOException {
        Path file = path.toRead("restore");
        member.restore(file, skipHashCheck, file.toString());
        return 0;
    }
}
