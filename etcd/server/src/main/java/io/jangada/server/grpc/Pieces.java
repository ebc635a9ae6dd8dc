// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.mvcc.KeyValue;
import io.jangada.mvcc.RangePage;
import io.jangada.mvcc.ReadView;
import io.jangada.server.apply.RangeReader;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * A long message of encoded bytes and of ranges whose key-values are read later. First, the caller adds the pieces in order. Then it takes
 * the encoded message part by part. For one thread at a time.
 */
final class Pieces {
    private final Deque<Piece> left = new ArrayDeque<>();
    private long bytes;

    private sealed interface Piece {}

    private record Encoded(ByteString bytes) implements Piece {}

    /** {@code count} key-values in the order of keys, each as field {@code number}. */
    private record Rows(int number, RangeRequest range, long count) implements Piece {}

    /** The key-values of {@code keys}, in this order. The first {@code sent} of them are already sent. */
    private record Listed(int number, RangeRequest range, List<ByteString> keys, int sent)
            implements
                Piece {}

    /** The length of the whole message, including the parts that were already taken. */
    long bytes() {
        return bytes;
    }

    /** Adds encoded fields. */
    Pieces add(ByteString made) {
        left.add(new Encoded(made));
        bytes += made.size();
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
            throw new IllegalStateException("encoding into memory", impossible);
        }
        var ignored = add(prefix.toByteString());
        left.addAll(message.left);
        bytes += message.bytes;
    }

    /**
     * Adds the first {@code count} key-values of {@code range}, in the order of keys, each as field {@code number}, which is below 16.
     *
     * @param range with its revision
     * @param encodedBytes the total length of the encoded key-values, each with its length before it
     */
    Pieces add(int number, RangeRequest range, long count, long encodedBytes) {
        if (count > 0) {
            left.add(new Rows(number, range, count));
            bytes += count + encodedBytes; // Each tag has one byte.
        }
        return this;
    }

    /** Adds the key-values of {@code keys}, in this order. */
    Pieces add(int number, RangeRequest range, List<ByteString> keys, long encodedBytes) {
        if (!keys.isEmpty()) {
            left.add(new Listed(number, range, keys, 0));
            bytes += keys.size() + encodedBytes;
        }
        return this;
    }

    /**
     * Takes the next part. It has about {@code partBytes}, since it ends with a whole key-value. The last part is shorter; after it, parts
     * are empty.
     */
    ByteString next(ReadView view, int partBytes) {
        ByteString.Output part = ByteString.newOutput(partBytes);
        CodedOutputStream to = CodedOutputStream.newInstance(part);
        try {
            while (!left.isEmpty() && part.size() < partBytes) {
                switch (left.remove()) {
                    case Encoded made -> to.writeRawBytes(made.bytes);
                    case Rows rows -> write(view, rows, partBytes, to);
                    case Listed listed -> write(view, listed, to);
                }
                to.flush();
            }
        } catch (IOException impossible) {
            throw new IllegalStateException("encoding into memory", impossible);
        }
        return part.toByteString();
    }

    private void write(ReadView view, Rows rows, int partBytes, CodedOutputStream to)
            throws IOException {
        RangePage page = RangeReader.page(view, rows.range, rows.count, partBytes);
        for (KeyValue keyValue : page.keyValues()) {
            write(rows.number, keyValue, to);
        }
        long after = rows.count - page.keyValues().size();
        if (after > 0) {
            left.addFirst(new Rows(rows.number,
                    RangeReader.after(rows.range, page.keyValues().getLast().key()), after));
        }
    }

    private void write(ReadView view, Listed listed, CodedOutputStream to) throws IOException {
        RangeRequest one = listed.range.toBuilder().setKey(listed.keys.get(listed.sent))
                .clearRangeEnd().build();
        write(listed.number, RangeReader.page(view, one, 0, 1).keyValues().getFirst(), to);
        if (listed.sent + 1 < listed.keys.size()) {
            left.addFirst(new Listed(listed.number, listed.range, listed.keys, listed.sent + 1));
        }
    }

    private static void write(int number, KeyValue keyValue, CodedOutputStream to)
            throws IOException {
        to.writeTag(number, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        to.writeUInt32NoTag(keyValue.encodedBytes());
        keyValue.writeTo(to);
    }
}
