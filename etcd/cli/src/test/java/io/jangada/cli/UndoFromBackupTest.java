// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.ChainFiles;
import io.jangada.backup.chain.Span;
import io.jangada.backup.destination.Destination;
import io.jangada.backup.destination.DirectoryDestination;
import io.jangada.backup.run.Backup;
import io.jangada.backup.run.BackupSettings;
import io.jangada.harness.Polling;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.reader.Progress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
@Tag("backups")
class UndoFromBackupTest {
    @Test
    void usesTheClustersOwnBackupAndAnyOtherOnlyByItsChain(@TempDir Path folder) throws Exception {
        Path dest = Files.createDirectory(folder.resolve("backup"));
        String backup = "--backup=" + dest;
        List<String> twinFlags;
        try (ServerHere server = new ServerHere(folder.resolve("own"));
                UndoScene scene = new UndoScene(server.endpoint())) {
            twinFlags = server.flags().stream().filter(flag -> !flag.startsWith("--data-dir"))
                    .toList();
            scene.put("/a0", "outside");
            scene.fill(2, "old");
            Instant before = duringBackup(scene, dest, folder, scene::deleteAll);
            assertThat(scene.undo(0, backup)).containsOnlyOnce("revision 5 deleted")
                    .contains("2 keys at 20", "--at 4\n");
            scene.compact();
            scene.put("/a/late", "old");
            scene.deleteAll();

            assertThat(scene.undo(0, backup)).containsSubsequence("revision 7 deleted 1 key:",
                    "--at 6\n",
                    "revision 5 deleted 2 keys at ", "--at 4 --backup " + dest + "\n");
            assertThat(scene.undo(0, backup, "--limit=1")).contains("--at 6", "--limit")
                    .doesNotContain("--at 4");
            assertThat(scene.undo(1, backup, "--at=5", "--yes")).contains("itself a deletion",
                    "--at 4");
            scene.undo(0, backup, "--at=" + before, "--yes");
            assertThat(scene.undo(0, backup, "--at=6", "--yes")).contains("the cluster's history");
            assertThat(scene.keys()).containsExactly("/a/0=old", "/a/1=old", "/a/late=old");
        }
        try (ServerHere twin = new ServerHere(folder.resolve("twin"),
                twinFlags.toArray(String[]::new))) {
            assertNeedsChain(twin, backup, "may have another history");
        }
        try (ServerHere other = new ServerHere(folder.resolve("other"),
                "--initial-cluster-token=other")) {
            assertNeedsChain(other, backup, "no backup with this cluster's ID");
        }
    }

    @Test
    void findsLaterWritesInSnapshotSegmentsAndClusterButRefusesAGap(@TempDir Path folder)
            throws Exception {
        Path dest = Files.createDirectory(folder.resolve("backup"));
        String backup = "--backup=" + dest;
        try (ServerHere server = new ServerHere(folder.resolve("own"));
                UndoScene scene = new UndoScene(server.endpoint())) {
            scene.fill(4, "old");
            String at = "--at=" + scene.deleteAll();
            scene.putAndDelete("/a/0");
            duringBackup(scene, dest, folder, () -> scene.putAndDelete("/a/1"));
            scene.compact();
            scene.putAndDelete("/a/2");

            assertThat(scene.undo(1, backup, at, "--yes")).contains("skipped 3 keys");
            assertThat(scene.keys()).containsExactly("/a/3=old");

            scene.deleteAll();
            scene.compact();
            assertThat(scene.undo(1, backup, at, "--yes")).contains("has compacted revision 11",
                    "--allow-gaps");
            assertThat(scene.keys()).isEmpty();
            assertThat(scene.undo(0, backup, at, "--yes", "--overwrite"))
                    .contains("warning: cannot tell", "put back 4 keys");
        }
    }

    @Test
    void planRespectsTheKnownWritesOnBothSidesOfAGap(@TempDir Path folder) throws Exception {
        Path dest = Files.createDirectory(folder.resolve("backup"));
        String backup = "--backup=" + dest;
        try (ServerHere server = new ServerHere(folder.resolve("own"));
                UndoScene scene = new UndoScene(server.endpoint())) {
            scene.put("/b", "outside");
            scene.fill(5, "old");
            String at = "--at=" + scene.deleteAll();
            duringBackup(scene, dest, folder, () -> scene.putAndDelete("/a/0"));
            scene.putAndDelete("/c");
            scene.compact();
            duringBackup(scene, dest, folder, () -> scene.putAndDelete("/a/1"));
            scene.put("/a/2", "written in the second gap");
            scene.compact();
            scene.delete("/a/2");
            scene.putAndDelete("/a/3");

            assertThat(scene.undo(1, backup, at, "--yes")).contains("4 keys: skip", "--allow-gaps");
            assertThat(scene.keys()).isEmpty();
            assertThat(scene.undo(1, backup, at, "--yes", "--allow-gaps"))
                    .contains("warning: cannot tell", "skipped 4 keys");
            assertThat(scene.keys()).containsExactly("/a/4=old");
        }
    }

    @Test
    void unprovedChainStillRespectsTheClustersWrites(@TempDir Path folder) throws Exception {
        Path dest = Files.createDirectory(folder.resolve("backup"));
        try (ServerHere server = new ServerHere(folder.resolve("own"));
                UndoScene scene = new UndoScene(server.endpoint())) {
            duringBackup(scene, dest, folder, () -> scene.fill(2, "old"));
        }
        try (ServerHere other = new ServerHere(folder.resolve("other"));
                UndoScene scene = new UndoScene(other.endpoint())) {
            scene.putAndDelete("/b");
            scene.putAndDelete("/a/0");

            scene.undo(1, "--backup=" + dest, "--chain=1", "--at=3", "--yes", "--allow-gaps");

            assertThat(scene.keys()).containsExactly("/a/1=old");
        }
    }

    @Test
    void findsTheDeletionOfANamespaceThatWasCreatedAgain(@TempDir Path folder) throws Exception {
        Path dest = Files.createDirectory(folder.resolve("backup"));
        String backup = "--backup=" + dest;
        String shop = "--kubernetes-namespace=shop";
        String key = "/a/namespaces/shop";
        String terminating = "{\"metadata\":{\"deletionTimestamp\":\"now\"}}";
        String mark = "this deleted the Namespace; restore it with: --at 6";
        try (ServerHere server = new ServerHere(folder.resolve("own"));
                UndoScene scene = new UndoScene(server.endpoint())) {
            scene.put(key, "{}");
            scene.put("/a/secrets/shop/db", "old");
            duringBackup(scene, dest, folder, () -> {
                scene.put(key, terminating);
                scene.delete("/a/secrets/shop/db");
                scene.put(key, terminating);
                assertThat(scene.undo(0, shop))
                        .contains("still terminating. Restore it with: --at 6");
                scene.delete(key);
                scene.put(key, "{\"new\":1}");
                scene.putAndDelete("/a/configmaps/shop/hook");
            });
            assertThat(scene.undo(0, shop, "--limit=1")).contains(mark)
                    .doesNotContain("cannot confirm");
            scene.compact();
            assertThat(scene.undo(0, shop, backup, "--limit=1")).contains(mark);

            assertThat(scene.undo(1, shop, backup, "--at=6", "--yes"))
                    .containsOnlyOnce("Going back");
            assertThat(scene.keys()).containsExactly(key + "={\"new\":1}",
                    "/a/secrets/shop/db=old");
            scene.undo(0, shop, backup, "--at=6", "--yes", "--overwrite");
            assertThat(scene.keys()).contains(key + "={}");
        }
    }

    private static void assertNeedsChain(ServerHere server, String backup, String reason) {
        try (UndoScene scene = new UndoScene(server.endpoint())) {
            assertThat(scene.undo(1, backup, "--at=4", "--yes")).contains(reason, "--chain");
            assertThat(scene.keys()).isEmpty();
            assertThat(scene.undo(1, backup, "--at=4", "--yes", "--chain=1"))
                    .contains("nothing was written", "--allow-gaps");
            assertThat(scene.keys()).isEmpty();
            assertThat(scene.undo(0, backup, "--at=4", "--yes", "--chain=1", "--allow-gaps"))
                    .contains("warning: backup chain ", "put back 2 keys");
            assertThat(scene.keys()).containsExactly("/a/0=old", "/a/1=old");
        }
    }

    /** Returns a time before the {@code writes}. */
    private static Instant duringBackup(UndoScene scene, Path dest, Path tempDir, Runnable writes)
            throws Exception {
        try (Destination destination = new DirectoryDestination(dest);
                EtcdClient client = scene.client.of(scene.client.endpoints());
                ExecutorService thread = Executors.newSingleThreadExecutor()) {
            ChainFiles files = new ChainFiles(destination, new Progress(_ -> {}));
            Backup backup = new Backup(client, files,
                    new BackupSettings(Duration.ofSeconds(1), Duration.ofDays(1),
                            Duration.ofDays(7), tempDir, InstantSource.system()));
            Future<?> running = thread.submit(backup::run);
            try {
                BackupHeader first = awaitEnd(files, _ -> true);
                awaitEnd(files, end -> end.getTimeMillis() > first.getTimeMillis());
                writes.run();
                long last = scene.revision();
                awaitEnd(files, end -> end.getRevision() >= last);
                return Instant.ofEpochMilli(first.getTimeMillis());
            } finally {
                backup.stop();
                running.get();
            }
        }
    }

    private static BackupHeader awaitEnd(ChainFiles files, Predicate<BackupHeader> wanted) {
        List<BackupHeader> found = new ArrayList<>();
        Polling.until(() -> "the backup", Polling.PATIENCE, () -> {
            try {
                for (Chain chain : files.chains()) {
                    chain.spans().stream().map(Span::end).filter(wanted).forEach(found::add);
                }
                return !found.isEmpty();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        });
        return found.getFirst();
    }
}
