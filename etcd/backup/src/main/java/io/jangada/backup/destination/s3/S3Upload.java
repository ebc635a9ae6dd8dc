// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination.s3;

import com.google.protobuf.ByteString;
import io.jangada.toolclient.output.GoText;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.utils.Md5Utils;

/** Writes one new object, and keeps one part of it in memory. The object appears at {@link #finish}. For one thread. */
final class S3Upload extends OutputStream {
    private static final String ACTION = "s3:PutObject";
    /** Some stores demand parts of equal size. */
    private static final int PART_BYTES = 16 << 20;
    /** S3's limit. */
    private static final int PARTS_MAX = 10_000;

    private final S3Client client;
    private final S3Address address;
    private final String key;
    private final Duration stallMax;
    private final S3Encryption encryption;
    private final ByteString.Output buffer = ByteString.newOutput();
    private final List<CompletedPart> parts = new ArrayList<>();
    /** Set while a multipart upload is open. */
    private @Nullable String uploadId;

    S3Upload(S3Client client, S3Address address, String key, Duration stallMax,
            S3Encryption encryption) {
        this.client = client;
        this.address = address;
        this.key = key;
        this.stallMax = stallMax;
        this.encryption = encryption;
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[]{(byte) one});
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        int done = 0;
        while (done < length) {
            if (buffer.size() == PART_BYTES) {
                sendPart();
            }
            int count = Math.min(length - done, PART_BYTES - buffer.size());
            buffer.write(bytes, offset + done, count);
            done += count;
        }
    }

    /** Creates the object, unless its key is taken. */
    void finish(OverwriteGuard guard) throws IOException {
        if (uploadId == null) {
            OverwriteGuard.Write put = wholePut();
            S3Errors.run(ACTION, address, () -> guard.put(key, put));
            return;
        }
        sendPart();
        S3Errors.run(ACTION, address, () -> guard.complete(key,
                options -> client.completeMultipartUpload(
                        request -> request.bucket(address.bucket()).key(key)
                                .uploadId(uploadId).multipartUpload(all -> all.parts(parts))
                                .overrideConfiguration(options.build()))));
        uploadId = null;
    }

    /** Repeats the write of an existing object with the same bytes, and returns whether the store refuses that. */
    boolean isRefusedBy(OverwriteGuard guard) throws IOException {
        if (uploadId != null) {
            throw new IOException(key + " is too large for a test of conditional writes");
        }
        OverwriteGuard.Write put = wholePut();
        return S3Errors.call(ACTION, address, () -> guard.isEnforced(put));
    }

    private OverwriteGuard.Write wholePut() throws IOException {
        String md5 = md5();
        return options -> client.putObject(request -> request.bucket(address.bucket()).key(key)
                .serverSideEncryption(encryption.algorithm()).ssekmsKeyId(encryption.kmsKeyId())
                .contentMD5(md5)
                .overrideConfiguration(options.apiCallAttemptTimeout(timeLimit()).build()), body());
    }

    private void sendPart() throws IOException {
        int number = parts.size() + 1;
        if (number > PARTS_MAX) {
            throw new IOException(key + " exceeds the limit of "
                    + GoText.size((long) PARTS_MAX * PART_BYTES) + " for a file in S3");
        }
        if (uploadId == null) {
            uploadId = put(() -> client
                    .createMultipartUpload(request -> request.bucket(address.bucket()).key(key)
                            .serverSideEncryption(encryption.algorithm())
                            .ssekmsKeyId(encryption.kmsKeyId())))
                    .uploadId();
        }
        String md5 = md5();
        String tag = put(() -> client.uploadPart(
                request -> request.bucket(address.bucket()).key(key).uploadId(uploadId)
                        .partNumber(number).contentMD5(md5).overrideConfiguration(
                                options -> options.apiCallAttemptTimeout(timeLimit())),
                body())).eTag();
        parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
        buffer.reset();
    }

    private <A> A put(Supplier<A> request) throws IOException {
        return S3Errors.call(ACTION, address, request);
    }

    private String md5() throws IOException {
        return Md5Utils.md5AsBase64(buffer.toByteString().newInput());
    }

    private RequestBody body() {
        return RequestBody.fromContentProvider(buffer.toByteString()::newInput, buffer.size(),
                "application/octet-stream");
    }

    /* A socket has no timeout for writes. So an attempt gets the time of one stall for each MiB. */
    private Duration timeLimit() {
        return stallMax.multipliedBy(1L + (buffer.size() >> 20));
    }

    /** Aborts an unfinished upload, also on an interrupted thread. */
    void abort() {
        if (uploadId == null) {
            return;
        }
        boolean wasInterrupted = Thread.interrupted();
        try {
            client.abortMultipartUpload(
                    request -> request.bucket(address.bucket()).key(key).uploadId(uploadId)
                            .overrideConfiguration(limits -> limits.apiCallTimeout(stallMax)));
        } catch (SdkException _) {
            // The caller reports the first failure. The next deleteUnfinished finds the parts.
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
