// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.backup;

import io.jangada.remote.internal.output.CommandFailure;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The place for the temporary files of a backup command. */
public final class TempDirOption {
    @Option(names = "--temp-dir", paramLabel = "DIRECTORY", defaultValue = "${sys:java.io.tmpdir}", description = "Needs free space for two snapshots and the later revisions (default: ${DEFAULT-VALUE}).")
    private Path tempDir = Path.of("");

    /** The directory, which exists. */
    public Path path() {
        if (!Files.isDirectory(tempDir)) {
            throw CommandFailure.badArguments("--temp-dir " + tempDir + " is not a directory");
        }
        return tempDir;
    }
}
