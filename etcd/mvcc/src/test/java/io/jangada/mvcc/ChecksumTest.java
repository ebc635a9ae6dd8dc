// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

final class ChecksumTest {
    @Test
    void unreadPartsGiveTheSameCrcAsTheirBytes() {
        Random random = new Random(1);
        Checksum checksum = new Checksum();
        CRC32C expected = new CRC32C();
        for (int i = 0; i < 200; i++) {
            byte[] part = new byte[random.nextInt(1 << random.nextInt(19))];
            random.nextBytes(part);
            if (random.nextBoolean()) {
                checksum.add(ByteString.copyFrom(part));
            } else {
                checksum.addUnread(crc(ByteString.copyFrom(part)), part.length);
            }
            expected.update(part);
            assertThat(checksum.value()).as("part %d", i).isEqualTo(expected.getValue());
        }
    }

    @Test
    void anotherChecksumCountsAsItsParts() {
        Checksum later = new Checksum();
        later.addUnread(crc(ByteString.copyFromUtf8("bc")), 2);
        later.add(ByteString.copyFromUtf8("d"));
        Checksum all = new Checksum();
        all.add(ByteString.copyFromUtf8("a"));

        all.add(later);
        all.add(new Checksum());

        assertThat((int) all.value()).isEqualTo(crc(ByteString.copyFromUtf8("abcd")));
    }

    static int crc(ByteString bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.toByteArray());
        return (int) crc.getValue();
    }
}
