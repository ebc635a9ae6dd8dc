// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination.s3;

import com.google.common.base.Strings;
import com.google.common.collect.Lists;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Deletes objects. It names no versions, so a versioned bucket keeps them behind delete markers. Thread-safe. */
record S3Deletion(S3Client client, S3Address address) {
    private static final String ACTION = "s3:DeleteObject";
    /** S3's limit for DeleteObjects. */
    private static final int BATCH_KEYS_MAX = 1000;

    void delete(String key) throws IOException {
        try {
            S3Errors.call(ACTION, address,
                    () -> client
                            .deleteObject(request -> request.bucket(address.bucket()).key(key)));
        } catch (NoSuchFileException _) {
            // Unlike AWS, some stores report this.
        }
    }

    /** Retries singly each key that a batch has left, and stops at the first key that fails again. */
    void deleteAll(List<String> keys) throws IOException {
        for (List<String> batch : Lists.partition(keys, BATCH_KEYS_MAX)) {
            for (String left : S3Errors.call(ACTION, address, () -> deleteBatch(batch))) {
                delete(left);
            }
        }
    }

    /** Returns the keys that may still exist. */
    private List<String> deleteBatch(List<String> keys) {
        List<ObjectIdentifier> objects = keys.stream()
                .map(key -> ObjectIdentifier.builder().key(key).build()).toList();
        try {
            List<String> failed = client.deleteObjects(request -> request.bucket(address.bucket())
                    .delete(all -> all.objects(objects).quiet(true)))
                    .errors().stream().map(error -> Strings.nullToEmpty(error.key())).toList();
            // A response must not choose what we delete.
            return keys.containsAll(failed) ? failed : keys;
        } catch (S3Exception _) {
            // Stores that lack this request or its checksum agree on no error code.
            return keys;
        }
    }
}
