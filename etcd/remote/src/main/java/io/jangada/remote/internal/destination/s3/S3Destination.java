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
import java.util.function.Function;
import java.util.stream.Stream;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.endpoints.S3EndpointProvider;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.NoSuchUploadException;

/** A prefix in an S3 bucket as the destination. It sets no ACL, so the bucket's policy decides who may read the files. */
public final class S3Destination implements Destination {
    private final S3Address address;
    private final Duration stallMax;
    private final S3Client client;
    /** The keys that this object is creating. */
    private final Multiset<String> creating = ConcurrentHashMultiset.create();

    /**
     * Makes no request.
     *
     * @throws CommandFailure if a setting is invalid
     */
    public S3Destination(S3Address address, S3Settings settings) {
        this.address = address;
        stallMax = settings.stallMax();
        try {
            client = client(settings);
        } catch (SdkClientException | UncheckedIOException | IllegalArgumentException
                | IllegalStateException invalid) {
            throw CommandFailure.badArguments(
                    "an AWS variable or profile file is invalid: " + S3Errors.reason(invalid));
        }
    }

    /* Stores other than AWS often lack a DNS name for each bucket, and the newer checksums with their chunked encoding. */
    private static S3Client client(S3Settings settings) {
        S3Http.becomeDefault();
        S3EndpointProvider endpoints = S3EndpointProvider.defaultProvider();
        S3ClientBuilder builder = S3Client.builder().httpClientBuilder(S3Http.builder(settings))
                .region(settings.chosenRegion().map(Region::of)
                        .orElseGet(S3Destination::regionOfProfile))
                .endpointProvider(call -> endpoints.resolveEndpoint(
                        call.toBuilder().forcePathStyle(call.endpoint() != null).build()))
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .addPlugin(LegacyMd5Plugin.create())
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                .overrideConfiguration(
                        calls -> calls.retryStrategy(AwsRetryStrategy.standardRetryStrategy()));
        settings.chosenEndpoint().ifPresent(builder::endpointOverride);
        return builder.credentialsProvider(new S3Credentials(settings)).build();
    }

    /* Most other stores accept the default, and AWS answers with the right region. */
    private static Region regionOfProfile() {
        try {
            return new AwsProfileRegionProvider().getRegion();
        } catch (SdkClientException ignored) {
            return Region.US_EAST_1;
        }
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
    private static ListObjectsV2Response checked(ListObjectsV2Response page) {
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
        S3Upload upload = new S3Upload(client, address, key, stallMax);
        creating.add(key);
        try {
            content.writeTo(upload);
            upload.finish();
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
