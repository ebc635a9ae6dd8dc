// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination.s3;

import java.io.IOException;
import java.io.InputStream;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/** The bytes of an object. Each failure is a plain {@link IOException}, so nobody takes a cut connection for a damaged file. For one thread. */
final class S3Download extends InputStream {
    private final ResponseInputStream<GetObjectResponse> in;
    private final String url;
    private long leftBytes;

    S3Download(ResponseInputStream<GetObjectResponse> in, String url) throws IOException {
        this.in = in;
        this.url = url;
        if (in.response().contentLength() == null) {
            in.abort();
            throw failure("the response has no Content-Length");
        }
        leftBytes = in.response().contentLength();
    }

    /** Whether the unread bytes reach from this offset to the end of the object. */
    boolean isRestFrom(long offsetBytes) {
        long sizeBytes = offsetBytes + leftBytes;
        return ("bytes " + offsetBytes + "-" + (sizeBytes - 1) + "/" + sizeBytes)
                .equals(in.response().contentRange());
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    /* The HTTP client fails if the body is shorter than its length. */
    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        try {
            int count = in.read(into, offset, length);
            leftBytes -= Math.max(0, count);
            return count;
        } catch (IOException | SdkException failed) {
            throw failure(S3Errors.reason(failed));
        }
    }

    private IOException failure(String reason) {
        return new IOException("the download of " + url + " failed: " + reason);
    }

    /* To keep the connection, the HTTP client would download the rest. */
    @Override
    public void close() throws IOException {
        if (leftBytes > 0) {
            in.abort();
        } else {
            in.close();
        }
    }
}
