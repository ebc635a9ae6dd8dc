// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.internal.SegmentNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The header of a segment file. It is durable before the file gets its name. So if a segment file
 * has no valid header, it is damaged. Immutable.
 *
 * @param version the version of the segment's format; version 1 has zeros in unwritten space
 * @param identity the cluster and member to which the log belongs
 * @param sequence the number of the segment, counted from 1
 * @param previousEnd the end of the last batch in the previous segment; 0 in the first one
 * @param firstBatch the number of the first batch in this segment
 * @param fileBytes the size of the file, which never changes
 */
record SegmentHeader(int version, WalIdentity identity, long sequence, long previousEnd,
        long firstBatch, long fileBytes) {

    static final int BYTES = 64;
    /** The version of new segments. This program also reads earlier versions. */
    static final int VERSION = 2;
    private static final long MAGIC = 0x4a4e474457414c21L; // JNGDWAL!
    private static final int VERSION_AT = 8;
    private static final int CRC_AT = 12;
    private static final int FIELDS_AT = 16;

    static String fileName(long sequence) {
        return HexFormat.of().toHexDigits(sequence) + SegmentNames.SUFFIX;
    }

    /** The numbers of the segments in {@code names}, which must be sorted. */
    static List<Long> sequences(List<String> names) {
        return names.stream().filter(SegmentNames::isSegment)
                .map(name -> HexFormat.fromHexDigitsToLong(name, 0, 16)).toList();
    }

    /** The content of unwritten space in this segment. */
    Blank blank() {
        return version == 1 ? Blank.ZEROS : Blank.FREE;
    }

    /** The format of this segment's records. */
    RecordFormat format() {
        return new RecordFormat(identity, sequence, blank());
    }

    ByteBuffer encode() {
        ByteBuffer target = ByteBuffer.allocate(BYTES);
        target.putLong(MAGIC).putInt(version).putInt(0);
        target.putLong(identity.clusterId()).putLong(identity.memberId());
        target.putLong(sequence).putLong(previousEnd).putLong(firstBatch)
                .putLong(fileBytes);
        return target.putInt(CRC_AT, checksum(target)).flip();
    }

    /**
     * Reads the header of a segment, and checks that it is the segment {@code sequence} of
     * {@code identity}.
     */
    static SegmentHeader read(DiskFile file, Path path, WalIdentity identity, long sequence)
            throws IOException {
        ByteBuffer source = ByteBuffer.allocate(BYTES);
        if (file.read(source, 0) < BYTES || source.getLong(0) != MAGIC) {
            throw new WalCorruptException(path, 0,
                    "the file does not start with a log segment header");
        }
        if (source.getInt(CRC_AT) != checksum(source)) {
            throw new WalCorruptException(path, CRC_AT, "the header's checksum does not match");
        }
        int version = source.getInt(VERSION_AT);
        if (version < 1 || version > VERSION) {
            throw new WalVersionException(path, VERSION, version);
        }
        source.position(FIELDS_AT);
        WalIdentity found = new WalIdentity(source.getLong(), source.getLong());
        if (!found.equals(identity)) {
            throw new WalIdentityException(path, identity, found);
        }
        SegmentHeader header = new SegmentHeader(version, found, source.getLong(),
                source.getLong(), source.getLong(), source.getLong());
        if (header.sequence() != sequence) {
            throw new WalCorruptException(path, FIELDS_AT,
                    "the header has segment number " + header.sequence() + ", but " + sequence
                            + " was expected");
        }
        if (file.bytes() != header.fileBytes()) {
            throw new WalCorruptException(path, Math.min(file.bytes(), header.fileBytes()),
                    "the file has " + file.bytes() + " bytes instead of " + header.fileBytes());
        }
        return header;
    }

    private static int checksum(ByteBuffer header) {
        CRC32C crc = new CRC32C();
        crc.update(header.duplicate().position(0).limit(CRC_AT));
        crc.update(header.duplicate().limit(BYTES).position(FIELDS_AT));
        return (int) crc.getValue();
    }
}
