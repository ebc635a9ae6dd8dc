// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.mvcc.KeyValue;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/** The revision and checksum that one cluster has acknowledged for each of its {@link PodKeys}. Belongs to the event loop. */
final class Pods {
    private final List<ByteString> keys;
    private final long[] revisions;
    private final long[] checksums;

    Pods(int count) {
        keys = IntStream.range(0, count).mapToObj(PodKeys::of).toList();
        revisions = new long[count];
        checksums = new long[count];
    }

    int count() {
        return keys.size();
    }

    ByteString key(int pod) {
        return keys.get(pod);
    }

    long revision(int pod) {
        return revisions[pod];
    }

    long lastRevision() {
        return Arrays.stream(revisions).max().orElse(0);
    }

    /** Records a write. The responses to concurrent writes may arrive in any order. */
    void written(int pod, ByteString value, long revision) {
        if (revision > revisions[pod]) {
            revisions[pod] = revision;
            checksums[pod] = checksum(value);
        }
    }

    /** Throws unless {@code response} is right for a request whose range has {@code count} pods, from {@code first} on. No write may be open. */
    void check(RangeRequest request, int first, int count, RangeResponse response)
            throws IOException {
        checkCounts(request, count, response);
        int pod = first;
        for (KeyValue found : response.getKvsList()) {
            checkLatest(request, pod++, found);
        }
    }

    /**
     * Throws if {@code response} is wrong for a list of all pods, which was sent once {@code acknowledged} was the last revision. A pod may
     * differ from its last acknowledged write only if that write is newer than the response, or if the response shows a newer one.
     */
    void checkUnderWrites(RangeRequest request, long acknowledged, RangeResponse response)
            throws IOException {
        checkCounts(request, count(), response);
        long revision = response.getHeader().getRevision();
        if (revision < acknowledged) {
            throw new IOException("a range returned revision " + revision + " after revision "
                    + acknowledged + " was acknowledged");
        }
        int pod = 0;
        for (KeyValue found : response.getKvsList()) {
            boolean isOpenWrite = found.getModRevision() > revisions[pod]
                    && found.getModRevision() <= revision;
            if (revisions[pod] <= revision && !isOpenWrite) {
                checkLatest(request, pod, found);
            }
            pod++;
        }
    }

    private static void checkCounts(RangeRequest request, int count, RangeResponse response)
            throws IOException {
        long returned = request.getLimit() == 0 ? count : Math.min(count, request.getLimit());
        if (response.getKvsCount() != returned || response.getCount() != count
                || response.getMore() != (returned < count)) {
            throw new IOException("a range returned " + response.getKvsCount() + " of "
                    + response.getCount() + " keys with more=" + response.getMore() + ", and not "
                    + returned + " of " + count);
        }
    }

    private void checkLatest(RangeRequest request, int pod, KeyValue found) throws IOException {
        boolean isValueRight = request.getKeysOnly()
                ? found.getValue().isEmpty()
                : checksum(found.getValue()) == checksums[pod];
        if (!isValueRight || found.getModRevision() != revisions[pod]
                || !found.getKey().equals(key(pod))) {
            throw new IOException("a range did not return " + key(pod).toStringUtf8()
                    + " as written at revision " + revisions[pod]);
        }
    }

    private static long checksum(ByteString value) {
        CRC32C checksum = new CRC32C();
        checksum.update(value.asReadOnlyByteBuffer());
        return checksum.getValue();
    }
}
