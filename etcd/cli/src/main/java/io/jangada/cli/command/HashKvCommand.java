// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.cli.answer.FileHashAnswer;
import io.jangada.cli.print.Format;
import io.jangada.cli.print.Printer;
import io.jangada.server.SnapshotHash;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the hash of a snapshot's keys and values, which can be compared with the members' hashes. */
@Command(name = "hashkv", description = "Print the key-value hash of a snapshot file, like \"endpoint hashkv\".", mixinStandardHelpOptions = true)
public final class HashKvCommand implements Callable<Integer> {
    @Mixin
    private FileOptions files = new FileOptions();

    @Option(names = "--rev", paramLabel = "REVISION", defaultValue = "0", description = "Last revision to hash; 0 means the latest (default: ${DEFAULT-VALUE}).")
    private long revision;

    @Parameters(paramLabel = "FILE", arity = "0..*", description = "Snapshot file.")
    private List<Path> paths = List.of();

    @Override
    public Integer call() throws IOException {
        if (paths.size() != 1) {
            throw CommandFailure.error("accepts 1 arg(s), received " + paths.size());
        }
        SnapshotPath.checkIsNoDirectory(paths.getFirst());
        Printer printer = new Printer(Format.named(files.format()), false, System.out);
        printer.print(new FileHashAnswer(SnapshotHash.of(paths.getFirst(),
                Path.of(System.getProperty("java.io.tmpdir")), revision)));
        return 0;
    }
}
