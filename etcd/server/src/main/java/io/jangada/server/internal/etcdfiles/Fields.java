// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.util.List;

/** The fields of a protobuf message for which this program has no class. A missing field is 0 or empty. Immutable. */
record Fields(UnknownFieldSet all) {

    static Fields parse(ByteString message) throws EntryRefusedException {
        try {
            return new Fields(UnknownFieldSet.parseFrom(message));
        } catch (InvalidProtocolBufferException malformed) {
            throw new EntryRefusedException("a malformed request", malformed);
        }
    }

    long number(int field) {
        List<Long> found = numbers(field);
        return found.isEmpty() ? 0 : found.getLast();
    }

    List<Long> numbers(int field) {
        return all.getField(field).getVarintList();
    }

    ByteString bytes(int field) {
        List<ByteString> found = all.getField(field).getLengthDelimitedList();
        return found.isEmpty() ? ByteString.EMPTY : found.getLast();
    }
}
