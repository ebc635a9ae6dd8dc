// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.files;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.internal.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A small file with one number that holds for one generation of a group. It has a magic number, which includes its version, the group, its
 * range of terms, and that number. Immutable. The methods block, and must not overlap.
 */
public record GenerationFile(HostFile kind, int magic, Disk disk, Path directory, long group) {
    private static final int BYTES = 2 * Integer.BYTES + 2 * Long.BYTES;

    public static GenerationFile agreement(Disk disk, Path directory, long group) {
        return new GenerationFile(HostFile.AGREEMENT, 0x4a414701, disk, directory, group);
    }

    public static GenerationFile firstState(Disk disk, Path directory, long group) {
        return new GenerationFile(HostFile.FIRST_STATE, 0x4a465301, disk, directory, group);
    }

    /** Empty if the file is missing or damaged, or belongs to another generation than {@code term}. */
    public OptionalLong read(long term) throws IOException {
        Optional<Bytes> content = file().read();
        if (content.isEmpty()) {
            return OptionalLong.empty();
        }
        FieldReader in = new FieldReader(content.get());
        if (content.get().size() != BYTES || in.int32() != magic) {
            kind.ifDamaged().handle(file().path(), "its format is unknown");
        } else if (in.int64() == group && in.int32() == Generations.range(term)) {
            return OptionalLong.of(in.int64());
        }
        return OptionalLong.empty();
    }

    /** Writes the file, which must not exist. */
    public void create(long term, long number) throws IOException {
        disk.createDirectories(directory);
        file().create(encode(term, number));
    }

    public void replace(long term, long number) throws IOException {
        disk.createDirectories(directory);
        file().replace(encode(term, number));
    }

    /** The group must have no log on this host. */
    public void delete() throws IOException {
        if (file().exists() || disk.exists(file().temporary())) {
            file().delete();
        }
    }

    private Bytes encode(long term, long number) {
        return new FieldWriter().int32(magic).int64(group).int32(Generations.range(term))
                .int64(number).toBytes();
    }

    /* Each running group has this record, so it keeps no path of its own on the heap. */
    private SmallFile file() {
        return kind.file(disk, directory, Long.toHexString(group));
    }
}
