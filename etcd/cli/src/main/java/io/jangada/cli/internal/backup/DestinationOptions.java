// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.backup;

import io.jangada.backup.destination.Destination;
import io.jangada.backup.destination.DirectoryDestination;
import io.jangada.backup.destination.s3.S3Address;
import io.jangada.backup.destination.s3.S3Destination;
import io.jangada.backup.destination.s3.S3Encryption;
import io.jangada.backup.destination.s3.S3Settings;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Opens DEST. */
@Command
public final class DestinationOptions {
    /** For the help. */
    public static final String DEST = "The backup's location: an existing directory, or s3://BUCKET/PREFIX.";

    @Option(names = "--s3-endpoint", paramLabel = "URL", description = "S3 endpoint (default: AWS_ENDPOINT_URL, the profile's endpoint_url, or Amazon S3).")
    private String endpoint = "";
    @Option(names = "--s3-region", paramLabel = "REGION", description = "Bucket region (default: AWS_REGION, the profile's region, or us-east-1).")
    private String region = "";
    @Option(names = "--s3-cacert", paramLabel = "FILE", description = "CA file for S3 and STS (default: AWS_CA_BUNDLE, the profile's ca_bundle, or the JDK's CAs).")
    private String caFile = "";
    @Option(names = "--s3-addressing-style", paramLabel = "STYLE", description = "How URLs name the bucket: path (HOST/BUCKET), virtual (BUCKET.HOST), or auto (default: virtual for AWS, path for other endpoints).")
    private String addressingStyle = "";
    @Option(names = "--s3-sse", paramLabel = "ALGORITHM", description = "Server-side encryption of new files: AES256, aws:kms or aws:kms:dsse (default: the bucket's setting).")
    private String encryption = "";
    @Option(names = "--s3-kms-key-id", paramLabel = "KEY", description = "KMS key for new files: an ID, ARN or alias. Implies --s3-sse aws:kms.")
    private String kmsKeyId = "";

    /** Opens an existing destination. The caller closes it. */
    public Destination open(String dest) throws IOException {
        return open(dest, notice -> {
            if (notice.startsWith("warning: ")) {
                System.err.println(notice);
            }
        });
    }

    private Destination open(String dest, Consumer<String> notices) throws IOException {
        if (dest.startsWith(S3Address.SCHEME)) {
            return new S3Destination(S3Address.parse(dest),
                    S3Settings.of(endpoint, region, caFile, addressingStyle),
                    S3Encryption.parse(encryption, kmsKeyId), notices);
        }
        return new DirectoryDestination(directory(dest));
    }

    /** Opens a destination for writing. The directory or the bucket must exist. */
    Destination openToWrite(String dest) throws IOException {
        return dest.startsWith(S3Address.SCHEME)
                ? open(dest, System.out::println)
                : DirectoryDestination.openToWrite(directory(dest));
    }

    /* A mistyped URL must not become a local directory. */
    private Path directory(String dest) {
        if (dest.isBlank() || dest.matches("(?s)\\w{2,}(:|//).*")) {
            throw CommandFailure.badArguments(
                    "DEST is " + S3Address.quoted(dest)
                            + ", but must be a directory or s3://BUCKET/PREFIX");
        }
        if (!(endpoint + region + caFile + addressingStyle + encryption + kmsKeyId).isEmpty()) {
            throw CommandFailure.badArguments(
                    "the --s3 flags need s3://BUCKET/PREFIX, but DEST is the directory "
                            + GoText.quoted(dest));
        }
        return Path.of(dest);
    }
}
