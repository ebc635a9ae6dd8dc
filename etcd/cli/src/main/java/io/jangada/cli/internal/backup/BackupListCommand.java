// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.backup;

import io.jangada.backup.destination.Destination;
import io.jangada.backup.restore.Catalog;
import io.jangada.cli.print.Format;
import io.jangada.cli.print.Printer;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints the chains of a backup. It reads only a few files of each. */
@Command(name = "list", description = "List a backup's restorable revisions and times, its gaps, and the size of each chain.", mixinStandardHelpOptions = true)
final class BackupListCommand implements Callable<Integer> {
    @Mixin
    private BackupArguments backup = new BackupArguments();

    @Option(names = {"-w",
        "--write-out"}, paramLabel = "FORMAT", defaultValue = "simple", description = "Output format: simple or"
                + " json (default: ${DEFAULT-VALUE}).")
    private String format = "simple";

    @Override
    public Integer call() throws IOException {
        Printer printer = new Printer(Format.named(format), false, System.out);
        try (Destination destination = backup.open()) {
            Catalog catalog = backup.catalog(destination);
            printer.print(new ChainsAnswer(catalog, catalog.coverages(), catalog.kept(),
                    backup.moments()));
            catalog.warnIfAmbiguous();
        }
        return 0;
    }
}
