// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.mvcc.KeyValue;
import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.apply.Listing;
import io.jangada.server.internal.apply.RangeReader;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * A long message of encoded bytes and of ranges whose key-values are read later. First, the caller adds the pieces in order. Then it takes
 * the encoded message part by part. For one thread at a time.
 */
final class Pieces {
    /** The usual size of a part. */
    static final int PART_BYTES = 64 << 10;
    /** The estimated memory for the objects of a piece, and of a listed key. */
    private static final int OBJECT_BYTES = 64;

    private final Deque<Piece> left = new ArrayDeque<>();
    private long bytes;
    private long planBytes;
    private long pageBytesMax;

    private sealed interface Piece {}

    private record Encoded(ByteString bytes) implements Piece {}

    /** {@code count} key-values in the order of keys, each as field {@code number}. */
    private record Rows(int number, RangeRequest range, long count) implements Piece {}

    /** The key-values of {@code keys}, in this order. The first {@code sent} of them are already sent. */
    private record Listed(RangeRequest range, List<ByteString> keys, int sent)
            implements
                Piece {}

    /** The length of the whole message, including the parts that were already taken. */
    long bytes() {
        return bytes;
    }

    /** The memory for the pieces, and for the largest page of key-values. */
    long heldBytes() {
        return planBytes + pageBytesMax;
    }

    /** Adds encoded fields. */
    Pieces add(ByteString made) {
        left.add(new Encoded(made));
        bytes += made.size();
        planBytes += OBJECT_BYTES + made.size();
        return this;
    }

    /** Adds {@code message} as field {@code number}. */
    void add(int number, Pieces message) {
        ByteString.Output prefix = ByteString.newOutput();
        CodedOutputStream to = CodedOutputStream.newInstance(prefix);
        try {
            to.writeTag(number, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            to.writeUInt64NoTag(message.bytes);
            to.flush();
        } catch (IOException impossible) {
            throw new IllegalStateException(
                    "internal error: failed to encode a message into a memory buffer; please report this bug",
                    impossible);
        }
        var _ = add(prefix.toByteString());
        left.addAll(message.left);
        bytes += message.bytes;
        planBytes += message.planBytes;
        pageBytesMax = Math.max(pageBytesMax, message.pageBytesMax);
    }

    /** Adds the key-values that are {@code found}, each as field {@code number}, which is below 16. */
    Pieces add(int number, Measurement found) {
        if (found.count() > 0) {
            left.add(new Rows(number, found.range(), found.count()));
            bytes += found.count() + found.bytes(); // Each tag has one byte.
            pageBytesMax = Math.max(pageBytesMax, found.pageBytesMax());
        }
        return this;
    }

    /** Adds the key-values of {@code listing} to the response to {@code range}. Each has {@code keyValueBytesMax} at most. */
    Pieces add(RangeRequest range, Listing listing, long keyValueBytesMax) {
        List<ByteString> keys = listing.keys();
        if (!keys.isEmpty()) {
            left.add(new Listed(range, keys, 0));
            bytes += keys.size() + listing.bytes();
            planBytes += keys.stream().mapToLong(key -> OBJECT_BYTES + key.size()).sum();
            pageBytesMax = Math.max(pageBytesMax, keyValueBytesMax);
        }
        return this;
    }

    /** Takes the next part, from the view of the plan. It may exceed {@link #PART_BYTES} by a page. After the last one, parts are empty. */
    ByteString next(ReadView view) {
        ByteString part = ByteString.EMPTY;
        while (!left.isEmpty() && part.size() < PART_BYTES) {
            part = part.concat(switch (left.remove()) {
                case Encoded made -> take(made);
                case Rows rows -> take(view, rows);
                case Listed listed -> take(view, listed);
            });
        }
        return part;
    }

    private ByteString take(Encoded made) {
        if (made.bytes.size() <= PART_BYTES) {
            return made.bytes;
        }
        left.addFirst(new Encoded(made.bytes.substring(PART_BYTES)));
        return made.bytes.substring(0, PART_BYTES);
    }

    private ByteString take(ReadView view, Rows rows) {
        List<KeyValue> page = RangeReader.page(view, rows.range, rows.count, PART_BYTES)
                .keyValues();
        long after = rows.count - page.size();
        if (after > 0) {
            ByteString last = ByteString.copyFrom(page.getLast().key().asReadOnlyByteBuffer()); // A slice would keep its value in memory.
            left.addFirst(new Rows(rows.number, RangeReader.after(rows.range, last), after));
        }
        return encoded(rows.number, page);
    }

    private ByteString take(ReadView view, Listed listed) {
        RangeRequest one = listed.range.toBuilder().setKey(listed.keys.get(listed.sent))
                .clearRangeEnd().build();
        if (listed.sent + 1 < listed.keys.size()) {
            left.addFirst(new Listed(listed.range, listed.keys, listed.sent + 1));
        }
        return encoded(RangeResponse.KVS_FIELD_NUMBER,
                RangeReader.page(view, one, 0, 1).keyValues());
    }

    private static ByteString encoded(int number, List<KeyValue> keyValues) {
        int size = 0;
        for (KeyValue keyValue : keyValues) {
            int length = keyValue.encodedBytes();
            size += 1 + CodedOutputStream.computeUInt32SizeNoTag(length) + length;
        }
        byte[] encoded = new byte[size];
        CodedOutputStream to = CodedOutputStream.newInstance(encoded);
        try {
            for (KeyValue keyValue : keyValues) {
                to.writeTag(number, WireFormat.WIRETYPE_LENGTH_DELIMITED);
                to.writeUInt32NoTag(keyValue.encodedBytes());
                keyValue.writeTo(to);
            }
            to.checkNoSpaceLeft();
        } catch (IOException impossible) {
            throw new IllegalStateException(
                    "internal error: the encoded key-value pairs exceed their computed size; please report this bug",
                    impossible);
        }
        return UnsafeByteOperations.unsafeWrap(encoded);
    }
}
