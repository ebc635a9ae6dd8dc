// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination.s3;

import com.google.common.collect.Comparators;
import io.jangada.backup.destination.Destination;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Lists folders and files. Thread-safe. */
record S3Listing(S3Client client, S3Address address) {
    private static final String ACTION = "s3:ListBucket";

    List<String> folders() throws IOException {
        String prefix = address.prefix();
        return S3Errors.call(ACTION, address, () -> pages(prefix, "")
                .flatMap(page -> page.commonPrefixes().stream())
                .map(folder -> folder.prefix().substring(prefix.length(),
                        folder.prefix().length() - 1))
                .toList());
    }

    Map<String, Long> files(String folder, String after) throws IOException {
        String prefix = address.key(folder + "/");
        Map<String, Long> sizes = new HashMap<>();
        S3Errors.run(ACTION, address, () -> pages(prefix, after)
                .forEach(page -> sizes.putAll(sizes(page, prefix, after))));
        return sizes;
    }

    Destination.Page page(String folder, String after) throws IOException {
        String prefix = address.key(folder + "/");
        ListObjectsV2Response first = S3Errors.call(ACTION, address,
                () -> pages(prefix, after).findFirst().orElseThrow());
        Map<String, Long> sizes = sizes(first, prefix, after);
        // The caller continues after the last name, so it needs a name, and a store that sorts.
        if (first.isTruncated() && (sizes.isEmpty()
                || !Comparators.isInOrder(first.contents(), Comparator.comparing(S3Object::key)))) {
            return new Destination.Page(files(folder, after), true);
        }
        return new Destination.Page(sizes, !first.isTruncated());
    }

    /** Throws the SDK's exceptions. A response to HEAD has no error code, so a proxy's 404 would pass for a missing key. */
    boolean contains(String key) {
        return pages(key, "").flatMap(page -> page.contents().stream())
                .anyMatch(object -> object.key().equals(key));
    }

    private Stream<ListObjectsV2Response> pages(String prefix, String after) {
        return client
                .listObjectsV2Paginator(
                        request -> request.bucket(address.bucket()).prefix(prefix).delimiter("/")
                                .startAfter(after.isEmpty() ? null : prefix + after))
                .stream().map(S3Listing::checked);
    }

    /* The SDK takes any XML for an empty listing, and a page without a token for the last one. Files would then seem lost. */
    private static ListObjectsV2Response checked(ListObjectsV2Response page) {
        if (page.isTruncated() == null
                || (page.isTruncated() && page.nextContinuationToken() == null)) {
            throw SdkClientException.create(S3Errors.NOT_S3);
        }
        return page;
    }

    private static Map<String, Long> sizes(ListObjectsV2Response page, String prefix,
            String after) {
        Map<String, Long> sizes = new HashMap<>();
        page.contents()
                .forEach(file -> sizes.put(file.key().substring(prefix.length()), file.size()));
        // This also drops the empty name, with which web consoles mark a folder.
        sizes.keySet().removeIf(name -> name.compareTo(after) <= 0);
        return sizes;
    }
}
