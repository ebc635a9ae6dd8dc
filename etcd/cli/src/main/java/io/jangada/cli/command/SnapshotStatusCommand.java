// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.cli.answer.SnapshotAnswer;
import io.jangada.cli.print.Format;
import io.jangada.cli.print.Printer;
import io.jangada.server.internal.etcdfiles.SnapshotFile;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Prints the hash, revision, number of keys, size and version of a snapshot file. */
@Command(name = "status", description = "Print a snapshot's hash, revision, key count, size and version.", mixinStandardHelpOptions = true)
final class SnapshotStatusCommand implements Callable<Integer> {
    @Mixin
    private SnapshotPath path = new SnapshotPath();

    @Mixin
    private FileOptions files = new FileOptions();

    @Override
    public Integer call() throws IOException {
        try (SnapshotFile snapshot = SnapshotFile.open(path.toRead("status"))) {
            new Printer(Format.named(files.format()), false, System.out)
                    .print(new SnapshotAnswer(snapshot.status()));
            return 0;
        }
    }
}
