// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.chain;

import com.google.protobuf.ByteString;
import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupSegment;
import java.io.IOException;

/** A segment with the checksum and the bytes of its file. Immutable. */
public record Segment(BackupSegment content, ByteString sha256, ByteString packed) {
    /** The header and the checksum: all that the next file needs to know. */
    public record Link(BackupHeader header, ByteString sha256) {
        /** The name of the next segment. */
        public FileName next() {
            return new FileName(header.getChain(), header.getNumber() + 1, FileName.Kind.SEGMENT);
        }
    }

    /** Packs a new segment. */
    public static Segment of(BackupSegment content) throws IOException {
        ByteString packed = Packing.pack(content);
        return new Segment(content, Packing
                .unpack(FileName.of(content.getHeader(), FileName.Kind.SEGMENT), packed).sha256(),
                packed);
    }

    /** Checks and unpacks the bytes of {@code file}. */
    public static Segment unpack(FileName file, ByteString packed) throws IOException {
        Packing.Unpacked unpacked = Packing.unpack(file, packed);
        BackupSegment content = ChainFiles.parse(file, unpacked, BackupSegment.parser(),
                BackupSegment::getHeader);
        return new Segment(content, unpacked.sha256(), packed);
    }

    public BackupHeader header() {
        return content.getHeader();
    }

    public Link link() {
        return new Link(header(), sha256);
    }

    /** Refuses this segment unless it follows the one with this checksum. */
    public void requireAfter(ByteString previous) throws DamagedFileException {
        if (!header().getPrevious().equals(previous)) {
            throw new DamagedFileException(FileName.of(header(), FileName.Kind.SEGMENT),
                    "does not continue the file before it. One of the two files"
                            + " is corrupt or was replaced");
        }
    }
}
