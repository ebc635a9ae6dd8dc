// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.restore;

import com.google.common.hash.Hashing;
import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.server.internal.etcdfiles.SnapshotEdit;
import io.jangada.toolclient.reader.TempFiles;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the rows of a history that a compaction keeps, and those that are live at its end. A row's index is its place in the history.
 *
 * <p>The keys may not fit into the heap. So this spreads them over temporary files by their hash, and looks at one file at a time.
 */
final class Survivors {
    private static final long HISTORY_BYTES_PER_FILE = 16 << 20;
    private static final int FILES_MAX = 512;

    private final long compactRevision;
    private final BitSet compacted = new BitSet();
    private final BitSet live = new BitSet();
    private final Set<Long> leases = new HashSet<>();
    private int rowCount;

    private record Put(int index, long revision, long lease) {}

    private Survivors(long compactRevision) {
        this.compactRevision = compactRevision;
    }

    static Survivors of(SnapshotEdit.History history, long historyBytes, long compactRevision,
            Path tempDir) throws IOException {
        Survivors survivors = new Survivors(compactRevision);
        try (var closer = Closer.create()) {
            List<FileChannel> files = new ArrayList<>();
            while (files.size() < Math.clamp(historyBytes / HISTORY_BYTES_PER_FILE, 1, FILES_MAX)) {
                files.add(closer.register(TempFiles.nameless(tempDir)));
            }
            survivors.spread(history, files);
            for (FileChannel file : files) {
                survivors.examine(new DataInputStream(
                        new BufferedInputStream(Channels.newInputStream(file.position(0)))));
            }
        }
        return survivors;
    }

    private void spread(SnapshotEdit.History history, List<FileChannel> files) throws IOException {
        List<DataOutputStream> outs = files.stream()
                .map(file -> new DataOutputStream(
                        new BufferedOutputStream(Channels.newOutputStream(file))))
                .toList();
        history.read((position, value) -> {
            KeyValue row = KeyValue.parseFrom(value);
            int hash = Hashing.murmur3_32_fixed().hashBytes(row.getKey().asReadOnlyByteBuffer())
                    .asInt();
            DataOutputStream out = outs.get(Math.floorMod(hash, outs.size()));
            out.writeInt(rowCount);
            out.writeBoolean(SnapshotEdit.isDeletion(position));
            out.writeLong(position.getLong());
            out.writeLong(row.getLease());
            out.writeInt(row.getKey().size());
            row.getKey().writeTo(out);
            rowCount = Math.incrementExact(rowCount);
        });
        for (DataOutputStream out : outs) {
            out.writeInt(-1);
            out.flush();
        }
    }

    /* The rows of the compact revision itself stay, because a watch may begin there. */
    private void examine(DataInputStream in) throws IOException {
        Map<ByteString, Put> latest = new HashMap<>();
        for (int index = in.readInt(); index >= 0; index = in.readInt()) {
            boolean isDeletion = in.readBoolean();
            long revision = in.readLong();
            long lease = in.readLong();
            ByteString key = ByteString.copyFrom(in.readNBytes(in.readInt()));
            Put replaced = isDeletion
                    ? latest.remove(key)
                    : latest.put(key, new Put(index, revision, lease));
            if (replaced != null && replaced.revision() < compactRevision
                    && revision <= compactRevision) {
                compacted.set(replaced.index());
            }
            compacted.set(index, isDeletion && revision < compactRevision);
        }
        latest.remove(ByteString.EMPTY); // The row of a revision bump.
        for (Put put : latest.values()) {
            live.set(put.index());
            leases.add(put.lease());
        }
        leases.remove(0L);
    }

    boolean isKept(int index) {
        return !compacted.get(index);
    }

    boolean isLive(int index) {
        return live.get(index);
    }

    /** The leases of the live keys. */
    Set<Long> leases() {
        return leases;
    }
}
