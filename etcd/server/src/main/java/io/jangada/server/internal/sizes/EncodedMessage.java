// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.sizes;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.WireFormat;
import io.jangada.api.etcd.InternalRaftRequest;
import java.io.IOException;

/**
 * A protobuf message whose memory is known before it is parsed. Use it for all bytes that a client has chosen, also when they come from a
 * peer, the log or the store. Belongs to one thread.
 *
 * <p>Two kinds of fields take a hundred times as much heap as their encoding:
 *
 * <ul>
 *   <li>The <i>elements</i> of repeated fields. This class counts them, and the caller decides whether it has the memory.
 *   <li>Unknown fields. A few are kept, and count as elements: a later release may add attributes that this one must store. If a message
 *       has more, or has a group, all are dropped. That depends only on the bytes, and changes no known field. See also {@link #scanRequest}.
 * </ul>
 */
public final class EncodedMessage<T extends Message> {
    /** An estimate of the heap for an element, without the content of its keys, values and texts. A transaction's operation sets it. */
    public static final int ELEMENT_BYTES = 192;
    /** The smallest member has the memory for a message that takes this much. */
    public static final int SMALL_BYTES_MAX = 1 << 20;
    private static final int UNKNOWN_FIELDS_MAX = 64;
    /** Protobuf's own limit for nested messages. */
    private static final int DEPTH_MAX_DEFAULT = 100;

    private final T prototype;
    private final ByteString bytes;
    private final int depthMax;
    private final boolean isRequest;
    private long elementCount;
    private long unknownCount;

    private EncodedMessage(T prototype, ByteString bytes, int depthMax, boolean isRequest) {
        this.prototype = prototype;
        this.bytes = bytes;
        this.depthMax = depthMax;
        this.isRequest = isRequest;
    }

    /**
     * Scans {@code bytes} as a message like {@code prototype}, without creating its objects. The parsed message shares nothing with them.
     *
     * @param depthMax the limit for nested messages
     * @throws InvalidProtocolBufferException only if {@link #parse()} would throw it
     */
    public static <T extends Message> EncodedMessage<T> scan(T prototype, ByteString bytes,
            int depthMax) throws InvalidProtocolBufferException {
        return new EncodedMessage<>(prototype, bytes, depthMax, false)
                .counted(prototype.getDescriptorForType());
    }

    /**
     * Scans a client's request. One unknown field in a nested message drops them all: a member may keep such a part after the call, and
     * 0.7.0 would store its unknown fields.
     */
    public static <T extends Message> EncodedMessage<T> scanRequest(T prototype, ByteString bytes,
            int depthMax) throws InvalidProtocolBufferException {
        return new EncodedMessage<>(prototype, bytes, depthMax, true)
                .counted(prototype.getDescriptorForType());
    }

    /** Scans a log entry. Asking its prototype for the descriptor would load the builders of all requests. */
    public static EncodedMessage<InternalRaftRequest> scanEntry(ByteString bytes, int depthMax)
            throws InvalidProtocolBufferException {
        return new EncodedMessage<>(InternalRaftRequest.getDefaultInstance(), bytes, depthMax,
                false)
                .counted(InternalRaftRequest.getDescriptor());
    }

    /** Parses a message whose elements need no check, because its type has none, or a member has admitted them. */
    public static <T extends Message> T parse(T prototype, ByteString bytes)
            throws InvalidProtocolBufferException {
        return scan(prototype, bytes, DEPTH_MAX_DEFAULT).parse();
    }

    /** An estimate of the heap that the parsed message takes for its elements. */
    public long elementsBytes() {
        return ELEMENT_BYTES * (elementCount + (keepsUnknownFields() ? unknownCount : 0));
    }

    /** Creates the message. */
    @SuppressWarnings("unchecked") // A message's parser makes the same type.
    public T parse() throws InvalidProtocolBufferException {
        var parser = (Parser<T>) prototype.getParserForType();
        return (keepsUnknownFields() ? parser : DiscardUnknownFieldsParser.wrap(parser))
                .parseFrom(input());
    }

    private boolean keepsUnknownFields() {
        return unknownCount <= UNKNOWN_FIELDS_MAX;
    }

    private CodedInputStream input() {
        CodedInputStream in = bytes.newCodedInput();
        int _ = in.setRecursionLimit(depthMax);
        return in;
    }

    private EncodedMessage<T> counted(Descriptor type) throws InvalidProtocolBufferException {
        try {
            count(input(), type, 0);
        } catch (IOException malformed) {
            throw new InvalidProtocolBufferException(malformed);
        }
        return this;
    }

    private void count(CodedInputStream in, Descriptor type, int depth) throws IOException {
        if (depth > depthMax) {
            throw new IOException("the message has more than " + depthMax + " levels");
        }
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            int wireType = WireFormat.getTagWireType(tag);
            if (field != null && wireType == field.getLiteType().getWireType()) {
                countValue(in, field, tag, depth);
            } else if (field != null && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED
                    && field.isPackable()) {
                countPacked(in, field);
            } else {
                skipUnknown(in, tag, depth);
            }
        }
    }

    private void countValue(CodedInputStream in, FieldDescriptor field, int tag, int depth)
            throws IOException {
        if (field.isRepeated()) {
            elementCount++;
        }
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            int outer = in.pushLimit(in.readRawVarint32());
            count(in, field.getMessageType(), depth + 1);
            in.popLimit(outer);
        } else {
            boolean _ = in.skipField(tag);
        }
    }

    private void countPacked(CodedInputStream in, FieldDescriptor field) throws IOException {
        int outer = in.pushLimit(in.readRawVarint32());
        int tag = field.getNumber() << 3 | field.getLiteType().getWireType();
        while (!in.isAtEnd()) {
            boolean _ = in.skipField(tag);
            elementCount++;
        }
        in.popLimit(outer);
    }

    private void skipUnknown(CodedInputStream in, int tag, int depth) throws IOException {
        boolean isGroup = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP;
        unknownCount += isGroup || (isRequest && depth > 0) ? UNKNOWN_FIELDS_MAX + 1 : 1;
        if (!in.skipField(tag)) {
            throw new IOException("a group ends that has not begun");
        }
    }
}
