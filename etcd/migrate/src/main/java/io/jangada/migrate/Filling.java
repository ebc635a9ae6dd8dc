// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import static io.jangada.server.internal.etcdfiles.SnapshotEdit.deletionAt;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.internal.Fill;
import io.jangada.api.internal.HistoryRow;
import io.jangada.api.internal.StandbyChange;
import io.jangada.api.internal.StandbyState;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.server.internal.etcdfiles.SnapshotContent;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Side;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.LongStream;

/**
 * Brings a standby to the revision of a snapshot. The standby has a beginning of the source's history, which may be empty, so it needs
 * only the later rows.
 *
 * <p>If the source has compacted past the standby, the snapshot lacks some deletions. Their keys are those whose last row in the standby is
 * not in the snapshot. The fill deletes them just before the compact revision, and ends with the same compaction, which hides that.
 */
final class Filling {
    /** The added deletions have places from this one on, behind all real rows of their revision. */
    private static final long FIRST_ADDED_SUB = 1 << 30;
    private static final int SUB_AT = Long.BYTES + 1;
    private static final Comparator<ByteString> ORDER = ByteString
            .unsignedLexicographicalComparator();

    private final Move move;
    private final SnapshotContent snapshot;
    private final int batchBytesMax;
    private final long compactRevision;
    /** The standby had all that it needs of the rows up to this position. */
    private final ByteString start;
    /** Hashes of the snapshot's rows up to the revision of {@link #start}. */
    private final LongStream.Builder keptRows = LongStream.builder();
    private final Fill.Builder batch = Fill.newBuilder();
    private long batchBytes;
    private long readBytes;
    private ByteString last;
    private boolean lacksDeletions;

    Filling(Move move, SnapshotContent snapshot, int batchBytesMax) {
        this.move = move;
        this.snapshot = snapshot;
        this.batchBytesMax = batchBytesMax;
        StandbyState state = move.target().standby();
        ByteString filledTo = state.getRecord().getFilledTo();
        start = filledTo.isEmpty()
                ? deletionAt(state.getRevision(), FIRST_ADDED_SUB - 1)
                : filledTo;
        last = start;
        compactRevision = snapshot.compactRevision();
        lacksDeletions = revision(start) > 1 && revision(start) < compactRevision;
    }

    void run() {
        batch.setAfter(start);
        send();
        snapshot.history(this::row);
        maybeAddDeletions();
        if (revision(last) < compactRevision) { // The source's last revision had only deletions, and is compacted.
            add(deletionAt(compactRevision, 0), ByteString.EMPTY);
        }
        batch.setIsLast(true).setCompactRevision(compactRevision);
        send();
        move.progress()
                .say("filled the target up to revision " + revision(last));
    }

    private void row(ByteBuffer key, ByteBuffer value) throws IOException {
        readBytes += key.remaining() + value.remaining();
        ByteString position = ByteString.copyFrom(key);
        if (lacksDeletions && revision(position) <= revision(start)) {
            keptRows.add(hash(KeyValue.parseFrom(value.duplicate())));
        }
        if (revision(position) >= compactRevision) {
            maybeAddDeletions();
        }
        if (ORDER.compare(position, start) > 0) {
            add(position, ByteString.copyFrom(value));
        }
    }

    private void maybeAddDeletions() {
        if (!lacksDeletions) {
            return;
        }
        lacksDeletions = false;
        send();
        long[] kept = keptRows.build().sorted().toArray();
        long sub = Math.max(FIRST_ADDED_SUB,
                last.substring(SUB_AT).asReadOnlyByteBuffer().getLong() + 1);
        RangeRequest.Builder next = RangeRequest.newBuilder().setKey(Side.ZERO)
                .setRangeEnd(Side.ZERO).setKeysOnly(true)
                .setLimit(JangadaTarget.BATCH_COUNT_MAX);
        RangeResponse page;
        do {
            page = move.target().range(next);
            for (KeyValue one : page.getKvsList()) {
                if (one.getModRevision() <= revision(start)
                        && Arrays.binarySearch(kept, hash(one)) < 0) {
                    add(deletionAt(compactRevision - 1, sub++),
                            KeyValue.newBuilder().setKey(one.getKey()).build().toByteString());
                }
                next.setKey(one.getKey().concat(Side.ZERO));
            }
        } while (page.getMore());
    }

    private void add(ByteString position, ByteString keyValue) {
        HistoryRow row = HistoryRow.newBuilder().setPosition(position).setKeyValue(keyValue)
                .build();
        if (batchBytes + row.getSerializedSize() > batchBytesMax
                || batch.getRowsCount() == JangadaTarget.BATCH_COUNT_MAX) {
            send();
        }
        batch.addRows(row);
        batchBytes += row.getSerializedSize();
        last = position;
    }

    private void send() {
        try {
            move.target().change(
                    StandbyChange.newBuilder().setSource(move.source().clusterId()).setFill(batch));
        } catch (StatusRuntimeException refused) {
            if (Calls.isTooLarge(refused)) {
                throw CommandFailure.error("revision " + revision(last)
                        + " has a key-value pair of "
                        + batchBytes
                        + " bytes: raise --max-request-bytes above that size, for both the target and this command");
            }
            if (JangadaTarget.isFull(refused)) {
                throw CommandFailure
                        .error("the snapshot exceeds the target's --quota-backend-bytes of "
                                + move.target().status().getDbSizeQuota()
                                + ": raise the quota, and run this command again");
            }
            throw refused;
        }
        batch.clear().setAfter(last);
        batchBytes = 0;
        move.progress()
                .sometimes(() -> "filling the target: at revision "
                        + revision(last) + ", "
                        + GoText.size(readBytes) + " of at most " + GoText.size(snapshot.bytes()));
    }

    private static long hash(KeyValue row) {
        return Hashing.murmur3_128().newHasher().putLong(row.getModRevision())
                .putBytes(row.getKey().asReadOnlyByteBuffer()).hash().asLong();
    }

    private static long revision(ByteString position) {
        return position.asReadOnlyByteBuffer().getLong();
    }

}
