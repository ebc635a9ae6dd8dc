// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.jangada.raft.model.Entry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests logs that the test writes in etcd's format. */
class EtcdLogReaderTest {
    private static final int METADATA = 1;
    private static final int ENTRY = 2;
    private static final int STATE = 3;
    private static final int SNAPSHOT = 5;

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;
    private final ByteArrayOutputStream log = new ByteArrayOutputStream();
    private final ChainedCrc crc = new ChainedCrc();

    private static UnknownFieldSet fields(long... numbers) {
        UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
        for (int i = 0; i < numbers.length; i++) {
            message.addField(i + 1, Field.newBuilder().addVarint(numbers[i]).build());
        }
        return message.build();
    }

    private void record(int type, long... numbers) throws IOException {
        record(type, fields(numbers));
    }

    private void record(int type, UnknownFieldSet fields) throws IOException {
        ByteString content = fields.toByteString();
        crc.update(content);
        byte[] record = UnknownFieldSet
                .newBuilder(fields(type, Integer.toUnsignedLong(crc.value())))
                .addField(3, Field.newBuilder().addLengthDelimited(content).build()).build()
                .toByteArray();
        long padding = -record.length & 7;
        long frame = record.length | (padding == 0 ? 0 : (0x80 | padding) << 56);
        log.write(ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(frame)
                .array());
        log.write(record);
        log.write(new byte[(int) padding]);
    }

    private void entries(long term, long first, long last) throws IOException {
        for (long index = first; index <= last; index++) {
            record(ENTRY, 0, term, index);
        }
    }

    private EtcdLog read(long applied) throws IOException {
        Files.write(folder.resolve("0000000000000000-0000000000000000.wal"), log.toByteArray());
        return EtcdLog.read(folder, applied);
    }

    /** Entry 11 of the new leader replaces all older entries from there on, even those that the database already contains. */
    @Test
    void replacedEntriesAreIgnored() throws IOException {
        record(METADATA, 5, 6);
        entries(1, 1, 14);
        entries(2, 11, 12);
        record(STATE, 2, 7, 11);
        assertThat(read(11).entries()).extracting(Entry::term).containsExactly(2L);
        assertThat(read(12).entries()).isEmpty();
        assertThat(read(12).vote()).isEqualTo(7);
    }

    /** The member led term 1 without a quorum, and then got a snapshot of term 2. */
    @Test
    void entriesThatConflictWithASnapshotAreIgnored() throws IOException {
        record(METADATA, 5, 6);
        entries(1, 1, 14);
        record(SNAPSHOT, 8, 1);
        assertThat(read(11).entries()).hasSize(3);
        record(SNAPSHOT, 11, 2);
        assertThat(read(11).entries()).isEmpty();
        entries(2, 12, 12);
        assertThat(read(11).entries()).extracting(Entry::term).containsExactly(2L);
    }

    @Test
    void entriesAboveTheLimitAreRefusedAndReplacedOnesDoNotCount() throws IOException {
        record(METADATA, 5, 6);
        for (long term = 1; term <= 2; term++) {
            record(ENTRY, UnknownFieldSet.newBuilder(fields(0, term, 1)).addField(4,
                    Field.newBuilder().addLengthDelimited(ByteString.copyFrom(new byte[100]))
                            .build())
                    .build());
        }
        assertThat(read(0).entries()).hasSize(1);
        assertThat(new EtcdLogReader(0, _ -> true, 100).read(folder).entries()).hasSize(1);
        assertThatThrownBy(() -> new EtcdLogReader(0, _ -> true, 99).read(folder))
                .hasMessageContaining("more than 99 bytes of entries");
    }

    @Test
    void logWithoutAllCommittedEntriesIsRefused() throws IOException {
        record(METADATA, 5, 6);
        entries(1, 1, 12);
        record(STATE, 1, 5, 13);
        assertThatThrownBy(() -> read(10)).isInstanceOf(SnapshotRefusedException.class)
                .hasMessageContaining("ends with index 12, but index 13 is committed");
        assertThat(read(13).entries()).isEmpty();
    }
}
