// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.rpc;

import com.google.protobuf.ByteString;
import io.jangada.api.internal.SpaceResponse;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.internal.KeySpaces;
import java.util.function.BooleanSupplier;

/** One scan of one state of the store. One thread at a time may use it. */
final class SpaceScan implements AutoCloseable {
    private final ReadView view;
    private final KeySpaces keys;
    private final SpaceTally tally;

    /** Reads nothing yet. The scan closes {@code view}. */
    SpaceScan(ReadView view, ByteString prefix) {
        this.view = view;
        this.keys = view.keySpaces(prefix);
        this.tally = new SpaceTally(prefix.size());
    }

    /** Reads on while {@code hasTime}. The last step's response has the report. Blocks. */
    SpaceResponse.Builder step(BooleanSupplier hasTime, long quotaBytes) {
        boolean hasMore = keys.step(hasTime, tally::add);
        SpaceResponse.Builder response = SpaceResponse.newBuilder().setScannedBytes(tally.bytes());
        if (hasMore) {
            return response;
        }
        long overheadBytes = keys.overheadBytes();
        long foundBytes = tally.bytes() + overheadBytes;
        long inUseBytes = Math.max(foundBytes, keys.inUseBytes()); // Right after an upgrade, the store has only an estimate.
        return response
                .setReport(tally.report().setRevision(view.revision()).setQuotaBytes(quotaBytes)
                        .setInUseBytes(inUseBytes).setOverheadBytes(overheadBytes)
                        .setOtherBytes(inUseBytes - foundBytes));
    }

    @Override
    public void close() {
        view.close();
    }
}
