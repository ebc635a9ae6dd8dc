// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupSegment;
import io.jangada.server.internal.etcdfiles.SnapshotFile;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Collections;
import java.util.HexFormat;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

class SegmentFormatTest {
    private static final FileName FILE = new FileName(1, 2, FileName.Kind.SEGMENT);
    private static final BackupSegment SEGMENT = BackupSegment.newBuilder()
            .setHeader(BackupHeader.newBuilder().setChain(1).setNumber(2).setRevision(9)).build();
    private static final String MESSAGE = "0a06100118022809";

    @Test
    void readsVersionOneAsTheAdrDescribesIt() throws IOException {
        assertThat(Segment.unpack(FILE, file("00000001" + MESSAGE, "00000001" + MESSAGE)).content())
                .isEqualTo(SEGMENT);
    }

    @Test
    void refusesALaterVersionWithoutCallingItDamaged() {
        assertThatThrownBy(() -> Segment.unpack(FILE, file("00000002", "00000002")))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContainingAll("version 2", "version 1");
    }

    @Test
    void findsAChangeUnderValidCompression() {
        assertThatThrownBy(() -> Segment.unpack(FILE,
                file("00000001" + MESSAGE.replace("09", "08"), "00000001" + MESSAGE)))
                .hasMessage(FILE + " is damaged: its SHA-256 is wrong");
    }

    @Test
    void findsEachCutAndAWrongName() throws IOException {
        ByteString packed = Segment.of(SEGMENT).packed();

        IntStream.range(0, packed.size())
                .forEach(length -> assertThatThrownBy(
                        () -> Segment.unpack(FILE, packed.substring(0, length)))
                        .isInstanceOf(DamagedFileException.class));
        assertThatThrownBy(() -> Segment.unpack(new FileName(1, 3, FileName.Kind.SEGMENT), packed))
                .hasMessageEndingWith("has the content of " + FILE
                        + ", so it may have been renamed or copied");
    }

    @Test
    void writesNoFileThatItCouldNotRead() {
        ByteString large = ByteString.copyFrom(Collections.nCopies(1024,
                ByteString.copyFrom(new byte[Packing.FILE_BYTES_MAX / 1024])));

        assertThatThrownBy(() -> Packing.pack(BackupHeader.newBuilder().setPrevious(large).build()))
                .hasMessageContaining("the limit is");
    }

    private static ByteString file(String hex, String checksummedHex) throws IOException {
        ByteString.Output packed = ByteString.newOutput();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write(HexFormat.of().parseHex(hex));
            out.write(SnapshotFile.sha256().digest(HexFormat.of().parseHex(checksummedHex)));
        }
        return packed.toByteString();
    }
}
