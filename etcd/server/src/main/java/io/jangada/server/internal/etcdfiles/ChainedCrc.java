// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import com.google.protobuf.ByteString;

/** A CRC-32C that can continue from the value of an earlier one; Java's own class cannot. For one thread. */
final class ChainedCrc {
    /** Castagnoli's polynomial, the lowest bit first. */
    private static final int POLYNOMIAL = 0x82f6_3b78;
    private static final int[] TABLE = table();

    private int value;

    private static int[] table() {
        int[] table = new int[256];
        for (int i = 0; i < table.length; i++) {
            int row = i;
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                row = (row & 1) == 0 ? row >>> 1 : (row >>> 1) ^ POLYNOMIAL;
            }
            table[i] = row;
        }
        return table;
    }

    void continueFrom(int before) {
        value = before;
    }

    void update(ByteString bytes) {
        int rest = ~value;
        for (int i = 0; i < bytes.size(); i++) {
            rest = TABLE[(rest ^ bytes.byteAt(i)) & 0xff] ^ (rest >>> Byte.SIZE);
        }
        value = ~rest;
    }

    int value() {
        return value;
    }
}
