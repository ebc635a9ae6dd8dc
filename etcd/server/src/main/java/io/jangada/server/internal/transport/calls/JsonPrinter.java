// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.grpc.MethodDescriptor;
import io.jangada.server.internal.text.JsonOutput;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Turns an encoded protobuf message into JSON as its bytes come, without building the message. The text is the same as {@code JsonFormat}
 * prints with the field names of the {@code .proto} files and without whitespace. The printer knows only the field types of etcd's API, and
 * relies on protobuf's usual encoding: fields in order, and no default values. For one thread at a time.
 */
public final class JsonPrinter {
    private static final int BASE64_GROUP_BYTES = 3;

    private final Deque<Level> outer = new ArrayDeque<>();
    private Level level;
    /** The start of a field, whose rest comes with the next bytes. */
    private ByteString rest = ByteString.EMPTY;
    /** The position of {@link #rest} in the message. */
    private int offset;
    /** The bytes of the current {@code bytes} field that are not printed yet. */
    private int base64Bytes;
    private boolean hasBegun;

    /** A message whose closing brace is not printed yet. */
    private static final class Level {
        private final Descriptor type;
        private final int end;
        private @Nullable FieldDescriptor last;

        Level(Descriptor type, int end) {
            this.type = type;
            this.end = end;
        }
    }

    /** A printer for one message of {@code type}, whose encoding has {@code bytes}. */
    JsonPrinter(Descriptor type, int bytes) {
        this.level = new Level(type, bytes);
    }

    /** The JSON of a response to {@code method}, on the heap. A stream wraps each response (grpc-gateway: ForwardResponseStream). */
    public static ByteBuf print(MethodDescriptor<?, ?> method, Message response) {
        boolean isWrapped = !method.getType().serverSendsOneMessage();
        byte[] encoded = response.toByteArray();
        ByteBuf out = bufferFor(encoded.length);
        ByteBufUtil.writeAscii(out, isWrapped ? "{\"result\":" : "");
        new JsonPrinter(response.getDescriptorForType(), encoded.length)
                .print(ByteBuffer.wrap(encoded), out);
        return isWrapped ? out.writeByte('}') : out;
    }

    /** The text for the next bytes of the message, on the heap. They may end anywhere. */
    ByteBuf print(ByteString next) {
        ByteBuf out = bufferFor(next.size());
        print(ByteBuffer.wrap(rest.concat(next).toByteArray()), out);
        return out;
    }

    private void print(ByteBuffer in, ByteBuf out) {
        if (!hasBegun) {
            hasBegun = true;
            out.writeByte('{');
        }
        boolean goesOn = true;
        while (goesOn) {
            if (base64Bytes > 0) {
                goesOn = printBase64(in, out);
            } else if (offset + in.position() == level.end) {
                goesOn = endMessage(out);
            } else {
                goesOn = maybePrintField(in, out);
            }
        }
        offset += in.position();
        rest = ByteString.copyFrom(in);
    }

    /* Enough for Base64 and a header. The buffer grows if there are many names. */
    private static ByteBuf bufferFor(int encodedBytes) {
        return Unpooled.buffer(encodedBytes + encodedBytes / 2 + 192);
    }

    /** Returns whether the field is complete. */
    private boolean printBase64(ByteBuffer in, ByteBuf out) {
        int bytes = base64Bytes <= in.remaining()
                ? base64Bytes
                : in.remaining() - in.remaining() % BASE64_GROUP_BYTES;
        out.writeBytes(Base64.getEncoder().encode(take(in, bytes)));
        base64Bytes -= bytes;
        if (base64Bytes == 0) {
            out.writeByte('"');
        }
        return base64Bytes == 0;
    }

    /** Returns whether an outer message goes on. */
    private boolean endMessage(ByteBuf out) {
        endArray(out);
        out.writeByte('}');
        if (outer.isEmpty()) {
            return false;
        }
        level = outer.pop();
        return true;
    }

    private void endArray(ByteBuf out) {
        if (level.last != null && level.last.isRepeated()) {
            out.writeByte(']');
        }
    }

    /** Prints the next field, or its start if it may be long. Returns false, and takes nothing, if that needs more bytes. */
    private boolean maybePrintField(ByteBuffer in, ByteBuf out) {
        int start = in.position();
        try {
            printField(in, out);
            return true;
        } catch (BufferUnderflowException _) { // At most once for each piece of the message.
            in.position(start);
            return false;
        }
    }

    private void printField(ByteBuffer in, ByteBuf out) {
        int tag = (int) varint(in);
        FieldDescriptor field = level.type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
        int wireType = WireFormat.getTagWireType(tag);
        if (field == null) {
            skip(wireType, in);
        } else if (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
            printDelimited(field, in, out);
        } else {
            printValue(field, number(field, varint(in)), out);
        }
    }

    private void printDelimited(FieldDescriptor field, ByteBuffer in, ByteBuf out) {
        int bytes = (int) varint(in);
        switch (field.getType()) {
            case MESSAGE -> {
                printValue(field, "{", out);
                outer.push(level);
                level = new Level(field.getMessageType(), offset + in.position() + bytes);
            }
            case BYTES -> {
                printValue(field, bytes == 0 ? "\"\"" : "\"", out);
                base64Bytes = bytes;
            }
            case STRING -> {
                String text = StandardCharsets.UTF_8.decode(take(in, bytes)).toString();
                printValue(field, JsonOutput.text(json -> json.value(text)), out);
            }
            default -> {
                ByteBuffer packed = take(in, bytes);
                while (packed.hasRemaining()) {
                    printValue(field, number(field, varint(packed)), out);
                }
            }
        }
    }

    private void printValue(FieldDescriptor field, String value, ByteBuf out) {
        if (field.isRepeated() && field.equals(level.last)) {
            out.writeByte(',');
        } else {
            endArray(out);
            ByteBufUtil.writeAscii(out, level.last == null ? "\"" : ",\"");
            ByteBufUtil.writeAscii(out, field.getName());
            ByteBufUtil.writeAscii(out, field.isRepeated() ? "\":[" : "\":");
            level.last = field;
        }
        ByteBufUtil.writeUtf8(out, value);
    }

    private static String number(FieldDescriptor field, long value) {
        return switch (field.getType()) {
            case INT64 -> "\"" + value + "\"";
            case UINT64 -> "\"" + Long.toUnsignedString(value) + "\"";
            case INT32 -> Integer.toString((int) value);
            case UINT32 -> Integer.toUnsignedString((int) value);
            case BOOL -> Boolean.toString(value != 0);
            case ENUM -> {
                EnumValueDescriptor known = field.getEnumType().findValueByNumber((int) value);
                yield known == null ? Integer.toString((int) value) : "\"" + known.getName() + "\"";
            }
            default -> throw new IllegalArgumentException(
                    "internal error: cannot convert field " + field.getFullName()
                            + " to JSON: unsupported type "
                            + field.getType() + "; please report this bug");
        };
    }

    /* A response that a newer leader has made may have unknown fields. */
    private static void skip(int wireType, ByteBuffer in) {
        long _ = switch (wireType) {
            case WireFormat.WIRETYPE_VARINT -> varint(in);
            case WireFormat.WIRETYPE_FIXED64 -> in.getLong();
            case WireFormat.WIRETYPE_FIXED32 -> in.getInt();
            case WireFormat.WIRETYPE_LENGTH_DELIMITED -> take(in, (int) varint(in)).remaining();
            default ->
                throw new IllegalArgumentException(
                        "internal error: cannot convert the response to JSON: unsupported"
                                + " protobuf wire type " + wireType + "; please report this bug");
        };
    }

    private static ByteBuffer take(ByteBuffer in, int bytes) {
        if (bytes > in.remaining()) {
            throw new BufferUnderflowException();
        }
        ByteBuffer taken = in.slice(in.position(), bytes);
        in.position(in.position() + bytes);
        return taken;
    }

    private static long varint(ByteBuffer in) {
        long value = 0;
        for (int shift = 0;; shift += 7) {
            byte next = in.get();
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }
}
