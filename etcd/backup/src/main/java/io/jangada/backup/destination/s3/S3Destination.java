// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination.s3;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import io.jangada.backup.destination.Destination;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.NoSuchUploadException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** A prefix in an S3 bucket as the destination. It sets no ACL, so the bucket's policy decides who may read the files. */
public final class S3Destination implements Destination {
    private final S3Address address;
    private final Duration stallMax;
    private final S3Client client;
    private final S3Encryption encryption;
    private final OverwriteGuard guard;
    private final S3Listing listing;
    private final S3Deletion deletion;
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
            StsGuard.check(source, settings);
            client = S3Clients.create(settings, source, http);
            notices.accept("S3 credentials come from " + source.name());
            source.warning().ifPresent(text -> notices.accept("warning: " + text));
        } catch (SdkClientException | UncheckedIOException | IllegalArgumentException
                | IllegalStateException invalid) {
            throw CommandFailure.badArguments(
                    "an AWS environment variable or profile file is invalid: "
                            + S3Errors.reason(invalid));
        }
        listing = new S3Listing(client, address);
        deletion = new S3Deletion(client, address);
        guard = new OverwriteGuard(listing, notices);
    }

    @Override
    public List<String> folders() throws IOException {
        return listing.folders();
    }

    @Override
    public Map<String, Long> files(String folder, String after) throws IOException {
        return listing.files(folder, after);
    }

    @Override
    public Page page(String folder, String after) throws IOException {
        return listing.page(folder, after);
    }

    @Override
    public InputStream read(String name) throws IOException {
        return download(name, null);
    }

    @Override
    public InputStream read(String name, long offsetBytes) throws IOException {
        if (offsetBytes == 0) {
            return read(name);
        }
        try {
            S3Download rest = download(name, "bytes=" + offsetBytes + "-");
            if (rest.isRestFrom(offsetBytes)) {
                return rest;
            }
            rest.close();
        } catch (IOException failed) {
            if (!(failed.getCause() instanceof S3Exception refused
                    && S3Errors.code(refused).equals("InvalidRange"))) {
                throw failed;
            }
        }
        // The store ignores ranges, or no bytes are left.
        return Destination.super.read(name, offsetBytes);
    }

    private S3Download download(String name, @Nullable String range) throws IOException {
        return new S3Download(S3Errors.call(S3Errors.READ, address,
                () -> client.getObject(request -> request.bucket(address.bucket())
                        .key(address.key(name)).range(range))),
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
    public boolean refusesToReplace(String existing) throws IOException {
        S3Upload upload = new S3Upload(client, address, address.key(existing), stallMax,
                encryption);
        try (InputStream in = read(existing)) {
            in.transferTo(upload);
            return upload.isRefusedBy(guard);
        } finally {
            upload.abort();
        }
    }

    @Override
    public void delete(String name) throws IOException {
        deletion.delete(address.key(name));
    }

    @Override
    public void deleteAll(List<String> names) throws IOException {
        deletion.deleteAll(names.stream().map(address::key).toList());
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
        } catch (NoSuchUploadException _) {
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
