// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.backup;

import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.ChainFiles;
import io.jangada.backup.destination.Destination;
import io.jangada.backup.restore.Forgetting;
import io.jangada.backup.restore.Moments;
import io.jangada.cli.print.StandardError;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.reader.Progress;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** See {@link Forgetting}. */
@Command(name = "forget", description = "Delete one chain of a backup for good, such as a test copy's, or the last state from before a restart.", mixinStandardHelpOptions = true)
final class BackupForgetCommand implements Callable<Integer> {
    @Parameters(paramLabel = "DEST", description = DestinationOptions.DEST)
    private String dest = "";
    @Option(names = "--chain", paramLabel = "N", required = true, description = "The chain to delete; \"backup list\" shows the numbers.")
    private long chain;
    @Option(names = "--force", description = "Delete the newest chain even if its \"backup run\" process has not recorded a stop.")
    private boolean isForced;
    @Mixin
    private DestinationOptions options = new DestinationOptions();

    @Override
    public Integer call() throws IOException {
        if (chain <= 0) {
            throw CommandFailure.badArguments(
                    "--chain is " + chain + ", but must be a number from \"backup list\"");
        }
        try (Destination destination = options.open(dest)) {
            Chain deleted = new Forgetting(
                    new ChainFiles(destination, new Progress(StandardError::say)),
                    Moments.local(), isForced).run(chain);
            System.out.println("deleted chain " + deleted.number() + ": " + deleted.files().size()
                    + " files, " + GoText.size(deleted.bytes()));
        }
        return 0;
    }
}
