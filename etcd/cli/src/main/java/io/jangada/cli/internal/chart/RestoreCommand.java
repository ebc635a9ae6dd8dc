// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import io.jangada.backup.restore.NewRevision;
import io.jangada.cli.internal.backup.RestoreOptions;
import io.jangada.server.StartException;
import io.jangada.server.config.ConfigException;
import io.jangada.server.internal.etcdfiles.SnapshotContent;
import io.jangada.server.internal.etcdfiles.SnapshotFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code snapshot restore} with the revision bump of {@code backup restore}. Only the chart calls it, and for a single member. */
@Command(name = "kubernetes-restore", hidden = true, description = "Create the first member's data directory from a snapshot, with a bumped revision. The chart runs this command.", mixinStandardHelpOptions = true)
public final class RestoreCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "The snapshot.")
    private Path file = Path.of("");

    @Option(names = "--keep-revisions", description = "Keep the snapshot's revision and history.")
    private boolean keepsRevisions;

    @Option(names = "--skip-hash-check", description = "Accept a file whose SHA-256 checksum is wrong or missing.")
    private boolean skipHashCheck;

    @Mixin
    private RestoreOptions member = new RestoreOptions();

    /** Flags that picocli will set. */
    public RestoreCommand() {}

    @Override
    public Integer call() throws ConfigException, StartException, IOException {
        if (!keepsRevisions) {
            long revision = revision();
            member.addBump(new NewRevision(revision).at(Instant.now()) - revision);
        }
        member.restore(file, skipHashCheck, file.toString());
        return 0;
    }

    /* The status refuses a corrupt file. Its own revision ignores a compaction after the last change. */
    private long revision() throws IOException {
        try (SnapshotFile snapshot = SnapshotFile.open(file);
                FileChannel content = FileChannel.open(file)) {
            return new SnapshotContent(content, snapshot.status().bytes()).revision();
        }
    }
}
