// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.server.backup.SnapshotStatus;
import io.jangada.server.internal.etcdfiles.SnapshotFile;
import io.jangada.toolclient.output.GoText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Reads a whole snapshot file, and compares it with the SHA-256 at its end. Any changed byte is an error. */
@Command(name = "verify", description = "Check an entire snapshot for corruption.", mixinStandardHelpOptions = true)
final class SnapshotVerifyCommand implements Callable<Integer> {
    @Mixin
    private SnapshotPath path = new SnapshotPath();

    @Override
    public Integer call() throws IOException {
        Path file = path.toRead("verify");
        try (SnapshotFile snapshot = SnapshotFile.open(file)) {
            snapshot.checkDigest();
            SnapshotStatus status = snapshot.status();
            System.out.println(file + " is sound: revision " + status.revision() + ", "
                    + status.rows() + " rows, " + GoText.size(status.bytes()));
            return 0;
        }
    }
}
