// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.backup;

import io.jangada.server.internal.text.FileErrors;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The place for the temporary files of a backup command. */
public final class TempDirOption {
    @Option(names = "--temp-dir", paramLabel = "DIRECTORY", defaultValue = "${sys:java.io.tmpdir}", description = "Directory for temporary files. Needs free space for twice the size of a snapshot, plus the revisions written since that snapshot (default: ${DEFAULT-VALUE}).")
    private Path tempDir = Path.of("");

    /** The directory, which exists. */
    public Path path() {
        if (!Files.isDirectory(tempDir)) {
            throw CommandFailure.badArguments("--temp-dir " + tempDir + " is not a directory");
        }
        return tempDir;
    }

    /** Adds the place to the error of a full disk, which names no file. The launcher's locale keeps that error in English. */
    CommandFailure explain(Exception failure) {
        String reason = FileErrors
                .message(failure instanceof UncheckedIOException && failure.getCause() != null
                        ? failure.getCause()
                        : failure);
        return CommandFailure.error(reason + (reason.equals("No space left on device")
                ? ": --temp-dir " + tempDir + " has "
                        + GoText.size(tempDir.toFile().getUsableSpace())
                        + " free, but needs twice the size of a snapshot, plus space for the revisions written"
                        + " since that snapshot"
                : ""));
    }
}
