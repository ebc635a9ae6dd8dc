// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.sizes;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Random;

/** Encodes well-formed messages that no builder would: long runs of tiny fields, which are known, unknown, mistyped or groups. */
record RandomWire(Random random) {
    /** A message of {@code type} with about {@code bytes}. */
    ByteString message(Descriptor type, int bytes) {
        ByteString.Output result = ByteString.newOutput();
        CodedOutputStream out = CodedOutputStream.newInstance(result, 64);
        try {
            while (out.getTotalBytesWritten() < bytes) {
                run(out, type, 1 + random.nextInt(bytes - out.getTotalBytesWritten()));
            }
            out.flush();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return result.toByteString();
    }

    /* Writes one kind of field, again and again. */
    private void run(CodedOutputStream out, Descriptor type, int bytes) throws IOException {
        List<FieldDescriptor> fields = type.getFields();
        FieldDescriptor field = fields.isEmpty() ? null : fields.get(random.nextInt(fields.size()));
        int kind = random.nextInt(8);
        int valueBytes = List.of(0, 3, 10, bytes * 9 / 10).get(random.nextInt(4));
        int end = out.getTotalBytesWritten() + bytes;
        for (int number = 30_000; out.getTotalBytesWritten() < end; number++) {
            if (field == null || kind == 0) {
                out.writeBool(number, true);
            } else if (kind == 1) {
                group(out, random.nextInt(1, 8), valueBytes);
            } else if (kind == 2) {
                out.writeFixed32(field.getNumber(), number);
            } else {
                known(out, field, Math.min(valueBytes, bytes * 9 / 10));
            }
        }
    }

    private static void group(CodedOutputStream out, int depth, int bytes) throws IOException {
        out.writeTag(999, WireFormat.WIRETYPE_START_GROUP);
        if (depth > 1) {
            group(out, depth - 1, bytes);
        }
        for (int i = 0; depth == 1 && i < bytes / 3; i++) {
            out.writeBool(1 + i, true);
        }
        out.writeTag(999, WireFormat.WIRETYPE_END_GROUP);
    }

    private void known(CodedOutputStream out, FieldDescriptor field, int bytes) throws IOException {
        int wireType = field.getLiteType().getWireType();
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            out.writeBytes(field.getNumber(), message(field.getMessageType(), bytes));
        } else if (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
            out.writeByteArray(field.getNumber(), new byte[bytes]);
        } else if (field.isPackable() && bytes > 0) {
            out.writeByteArray(field.getNumber(), new byte[bytes / Long.BYTES * Long.BYTES]);
        } else if (wireType == WireFormat.WIRETYPE_FIXED64) {
            out.writeFixed64(field.getNumber(), random.nextLong());
        } else {
            out.writeInt32(field.getNumber(), random.nextInt(300));
        }
    }
}
