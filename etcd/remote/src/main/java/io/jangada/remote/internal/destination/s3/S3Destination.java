// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.destination.s3;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import io.jangada.remote.internal.destination.Destination;
import io.jangada.remote.internal.output.CommandFailure;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.NoSuchUploadException;

/** A prefix in an S3 bucket as the destination. It sets no ACL, so the bucket's policy decides who may read the files. */
public final class S3Destination implements Destination {
    private final S3Address address;
    private final Duration stallMax;
    private final S3Client client;
    private final S3Encryption encryption;
    private final OverwriteGuard guard;
    /** The keys that this object is creating. */
    private final Multiset<String> creating = ConcurrentHashMultiset.create();

    /**
     * Makes no request.
     *
     * @param notices gets lines for the operator, on any thread
     * @throws CommandFailure if a setting is invalid
     */
    public S3Destination(S3Address address, S3Settings settings, S3Encryption encryption,
            Consumer<String> notices) {
        this(address, settings, encryption, notices, S3Http.forStore(settings));
    }

    S3Destination(S3Address address, S3Settings settings, S3Encryption encryption,
            Consumer<String> notices, SdkHttpClient.Builder<?> http) {
        this.address = address;
        this.encryption = encryption;
        stallMax = settings.stallMax();
        try {
            CredentialSource source = CredentialSource.configured();
            client = S3Clients.create(settings, source, http);
            notices.accept("S3 credentials come from " + source.name());
        } catch (SdkClientException | UncheckedIOException | IllegalArgumentException
                | IllegalStateException invalid) {
            throw CommandFailure.badArguments(
                    "an AWS variable or profile file is invalid: " + S3Errors.reason(invalid));
        }
        guard = new OverwriteGuard(client, address, notices);
    }

    @Override
    public List<String> folders() throws IOException {
        return list(address.prefix(), "", page -> page.commonPrefixes().stream()
                .map(folder -> folder.prefix().substring(address.prefix().length(),
                        folder.prefix().length() - 1)));
    }

    @Override
    public Map<String, Long> files(String folder, String after) throws IOException {
        String prefix = address.key(folder + "/");
        Map<String, Long> sizes = new HashMap<>();
        list(prefix, after,
                page -> page.contents().stream()
                        .map(file -> Map.entry(file.key().substring(prefix.length()), file.size())))
                .forEach(file -> sizes.put(file.getKey(), file.getValue()));
        sizes.remove(""); // Web consoles mark a folder with such an object.
        return sizes;
    }

    private <A> List<A> list(String prefix, String after,
            Function<ListObjectsV2Response, Stream<A>> items) throws IOException {
        return S3Errors.call("s3:ListBucket", address, () -> client
                .listObjectsV2Paginator(
                        request -> request.bucket(address.bucket()).prefix(prefix).delimiter("/")
                                .startAfter(after.isEmpty() ? null : prefix + after))
                .stream().map(S3Destination::checked).flatMap(items).toList());
    }

    /* The SDK takes any XML for an empty listing, and a page without a token for the last one. Files would then seem lost. */
    static ListObjectsV2Response checked(ListObjectsV2Response page) {
        if (page.isTruncated() == null
                || (page.isTruncated() && page.nextContinuationToken() == null)) {
            throw SdkClientException
                    .create(S3Errors.NOT_S3);
        }
        return page;
    }

    @Override
    public InputStream read(String name) throws IOException {
        return new S3Download(S3Errors.call("s3:GetObject", address,
                () -> client.getObject(
                        request -> request.bucket(address.bucket()).key(address.key(name)))),
                address + "/" + name);
    }

    @Override
    public void create(String name, Destination.Content content) throws IOException {
        String key = address.key(name);
        S3Upload upload = new S3Upload(client, address, key, stallMax, encryption);
        creating.add(key);
        try {
            content.writeTo(upload);
            upload.finish(guard);
        } finally {
            creating.remove(key);
            upload.abort();
        }
    }

    @Override
    public void delete(String name) throws IOException {
        new S3Deletion(client, address).delete(address.key(name));
    }

    public void deleteAll(List<String> names) throws IOException {
        new S3Deletion(client, address).deleteAll(names.stream().map(address::key).toList());
    }

    @Override
    public void deleteUnfinished(String folder) throws IOException {
        String prefix = address.key(folder + "/");
        List<MultipartUpload> uploads = S3Errors.call("s3:ListBucketMultipartUploads", address,
                () -> client
                        .listMultipartUploadsPaginator(
                                request -> request.bucket(address.bucket()).prefix(prefix))
                        .uploads().stream().toList());
        for (MultipartUpload upload : uploads) {
            String key = upload.key();
            if (key.substring(0, key.lastIndexOf('/') + 1).equals(prefix)
                    && !creating.contains(key)) {
                S3Errors.call("s3:AbortMultipartUpload", address, () -> maybeAbort(upload));
            }
        }
    }

    private boolean maybeAbort(MultipartUpload upload) {
        try {
            client.abortMultipartUpload(request -> request.bucket(address.bucket())
                    .key(upload.key()).uploadId(upload.uploadId()));
            return true;
        } catch (NoSuchUploadException ignored) {
            return false;
        }
    }

    @Override
    public void close() {
        client.close();
    }

    @Override
    public String toString() {
        return address.toString();
    }
}
