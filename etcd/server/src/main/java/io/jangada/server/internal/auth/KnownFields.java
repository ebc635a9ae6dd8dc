// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;

/**
 * Drops the unknown protobuf fields of users and roles, which entries and stores of 0.7.0 may have. They would stay on the heap for good, at
 * a hundred times their size. Applying and loading both drop them, so a restart does not change what a member stores next. Pure.
 */
final class KnownFields {
    private KnownFields() {}

    static <T extends Message> T parse(Parser<T> parser, ByteString bytes)
            throws InvalidProtocolBufferException {
        return DiscardUnknownFieldsParser.wrap(parser).parseFrom(bytes);
    }

    @SuppressWarnings("unchecked") // A message's parser makes the same type.
    static <T extends Message> T of(T message) {
        try {
            return parse((Parser<T>) message.getParserForType(), message.toByteString());
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
