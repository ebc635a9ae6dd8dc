// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.server.StartException;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.restore.EtcdRollback;
import io.jangada.server.internal.restore.EtcdRollback.Writes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Undoes the import of etcd's data directory. */
@Command(name = "back-to-etcd", description = "Undo the import of an etcd data directory, so that etcd can use it again. Stop the member first. Refuses if the member has accepted writes since the import, because etcd would not have them. Deletes nothing.", mixinStandardHelpOptions = true)
public final class BackToEtcdCommand implements Callable<Integer> {
    @Option(names = "--data-dir", paramLabel = "DIRECTORY", required = true, description = "A stopped member's data directory.")
    private String dataDir = "";

    @Option(names = "--wal-dir", paramLabel = "DIRECTORY", defaultValue = "", description = "The member's --wal-dir, if any.")
    private String walDir = "";

    @Option(names = "--discard-writes", description = "Roll back even if etcd will lack changes to keys, leases or users. To keep them, restore etcd from a snapshot instead.")
    private boolean discardsWrites;

    @Override
    public Integer call() throws ConfigException, StartException {
        ServerConfig.Builder builder = ServerConfig.builder("stopped", Path.of(dataDir));
        if (!walDir.isEmpty()) {
            builder.walDir(Path.of(walDir));
        }
        ServerConfig config = builder.build();
        Optional<Path> kept = EtcdRollback.run(config,
                discardsWrites ? Writes.DISCARD : Writes.REFUSE);
        if (kept.isEmpty()) {
            System.out.println(
                    dataDir + " already has the data of etcd");
            return 0;
        }
        System.out.println(dataDir + " has the data of etcd again, as it was before the import");
        System.out.println(discardsWrites
                ? "etcd will not have the writes and membership changes made since the import. Run this"
                        + " command on every member before you start etcd."
                : "This member has received no writes since the import, but others may have. Run this"
                        + " command on every member, and start etcd only if none refuses. etcd will not have"
                        + " the membership changes made since the import.");
        System.out.println(
                "This member's Jangada data is kept. To save it: jangada snapshot save --data-dir "
                        + kept.get() + walFlag(config.walDir(), kept.get()) + " FILE");
        return 0;
    }

    private static String walFlag(Path walDir, Path kept) {
        Path keptLog = walDir.toAbsolutePath().resolve(String.valueOf(kept.getFileName()));
        return Files.isDirectory(keptLog) ? " --wal-dir " + keptLog : "";
    }
}
