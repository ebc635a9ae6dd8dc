// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.backup;

import io.jangada.remote.internal.destination.Destination;
import io.jangada.remote.internal.destination.DirectoryDestination;
import io.jangada.remote.internal.output.CommandFailure;
import io.jangada.remote.internal.output.GoText;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;

/** Opens DEST. */
@Command
public final class DestinationOptions {
    /** For the help. */
    public static final String DEST = "A directory, or s3://BUCKET/PREFIX.";

    /** Opens an existing destination. The caller closes it. */
    public Destination open(String dest) throws IOException {
        return new DirectoryDestination(directory(dest));
    }

    /** The same, but makes a missing directory. */
    Destination create(String dest) throws IOException {
        DirectoryDestination.makeDirectory(directory(dest));
        return open(dest);
    }

    /* A mistyped URL must not become a local directory. */
    private static Path directory(String dest) {
        if (dest.isBlank() || dest.matches("(?s)\\w{2,}(:|//).*")) {
            throw CommandFailure.badArguments(
                    "DEST is " + GoText.quoted(dest) + ", not a directory or s3://BUCKET/PREFIX");
        }
        return Path.of(dest);
    }
}
