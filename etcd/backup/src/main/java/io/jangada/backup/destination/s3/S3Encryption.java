// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination.s3;

import com.google.common.base.Strings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The headers that request server-side encryption. A null leaves the choice to the bucket. */
public record S3Encryption(@Nullable String algorithm, @Nullable String kmsKeyId) {
    public static final S3Encryption BUCKET_DEFAULT = new S3Encryption(null, null);

    private static final String KMS = "aws:kms";

    /**
     * Parses --s3-sse and --s3-kms-key-id, which may be empty.
     *
     * @throws CommandFailure if they are invalid
     */
    public static S3Encryption parse(String algorithm, String kmsKeyId) {
        var flag = new S3Settings.Value("--s3-sse", algorithm);
        if (!List.of("", "AES256", KMS, "aws:kms:dsse").contains(algorithm)) {
            throw flag.refused("but must be AES256, aws:kms or aws:kms:dsse");
        }
        if (kmsKeyId.isEmpty()) {
            return new S3Encryption(Strings.emptyToNull(algorithm), null);
        }
        if (algorithm.equals("AES256")) {
            throw flag.refused("but --s3-kms-key-id needs aws:kms or aws:kms:dsse");
        }
        if (!kmsKeyId.matches("\\p{Graph}+")) {
            throw new S3Settings.Value("--s3-kms-key-id", kmsKeyId)
                    .refused("but must be the ID, ARN or alias of a KMS key");
        }
        return new S3Encryption(algorithm.isEmpty() ? KMS : algorithm, kmsKeyId);
    }
}
