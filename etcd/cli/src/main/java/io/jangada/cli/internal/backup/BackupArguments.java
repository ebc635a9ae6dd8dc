// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.backup;

import io.jangada.backup.chain.ChainFiles;
import io.jangada.backup.destination.Destination;
import io.jangada.backup.restore.Catalog;
import io.jangada.backup.restore.Moments;
import io.jangada.backup.restore.NewRevision;
import io.jangada.backup.restore.Verification;
import io.jangada.cli.print.StandardError;
import io.jangada.toolclient.reader.Progress;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The backup that a command reads. */
final class BackupArguments {
    @Parameters(paramLabel = "DEST", description = DestinationOptions.DEST)
    private String dest = "";

    @Option(names = "--chain", paramLabel = "N", description = "Use only chain N. A chain is one unbroken history in the backup; \"backup list\" shows the numbers. The last three digits suffice if they are unique.")
    private long chain;

    @Mixin
    private DestinationOptions options = new DestinationOptions();

    private final Moments moments = Moments.local();
    private final Progress progress = new Progress(StandardError::say);

    Destination open() throws IOException {
        return options.open(dest);
    }

    Catalog catalog(Destination destination) throws IOException {
        return Catalog.of(new ChainFiles(destination, progress), moments, chain);
    }

    NewRevision newRevision(Destination destination) throws IOException {
        return NewRevision.after(new ChainFiles(destination, progress));
    }

    Verification.Result verify(Destination destination, Path tempDir) throws IOException {
        return new Verification(new ChainFiles(destination, progress), moments, tempDir).run(chain);
    }

    Moments moments() {
        return moments;
    }
}
