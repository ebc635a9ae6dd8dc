// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.restore;

import com.google.protobuf.ByteString;
import io.jangada.api.internal.BackupRevision;
import io.jangada.api.internal.Users;
import io.jangada.api.mvcc.Event;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.ChainFiles;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.chain.Segment;
import io.jangada.backup.chain.SegmentReader;
import io.jangada.server.internal.etcdfiles.SnapshotContent;
import io.jangada.server.internal.etcdfiles.SnapshotEdit;
import io.jangada.toolclient.reader.Changes;
import io.jangada.toolclient.reader.Progress;
import io.jangada.toolclient.reader.TempFiles;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;

/** A cluster's state at one moment: a snapshot and the segments after it, checked and copied into temporary files. */
public final class PastState implements AutoCloseable {
    private final Replay replay;
    private final Path tempDir;
    private final Progress progress;
    /** The packed segments, each after its length. */
    private final FileChannel segments;
    private final List<FileName> segmentNames = new ArrayList<>();
    private final FileChannel snapshot;
    private long segmentBytes;

    private PastState(Replay replay, Path tempDir, Progress progress) throws IOException {
        this.replay = replay;
        this.tempDir = tempDir;
        this.progress = progress;
        segments = TempFiles.nameless(tempDir);
        snapshot = TempFiles.nameless(tempDir);
    }

    static PastState fetch(ChainFiles files, Chain chain, Replay replay, Path tempDir)
            throws IOException {
        PastState state = new PastState(replay, tempDir, files.progress());
        try {
            state.fetchSegments(chain);
            files.unpackSnapshot(replay.manifest(), Channels.newOutputStream(state.snapshot));
            return state;
        } catch (IOException | RuntimeException failed) {
            state.close();
            throw failed;
        }
    }

    private void fetchSegments(Chain chain) throws IOException {
        var out = new DataOutputStream(Channels.newOutputStream(segments));
        LongConsumer meter = progress.meter("reading the segments");
        try (SegmentReader reader = chain.read(replay.segmentNumbers())) {
            while (!replay.isDone() && reader.hasNext()) {
                Segment segment = reader.next();
                replay.add(segment);
                out.writeInt(segment.packed().size());
                segment.packed().writeTo(out);
                segmentNames.add(FileName.of(segment.header(), FileName.Kind.SEGMENT));
                segmentBytes += segment.content().getSerializedSize();
                meter.accept(segment.packed().size());
            }
        }
    }

    public long cluster() {
        return replay.manifest().getHeader().getCluster();
    }

    public long chain() {
        return replay.manifest().getHeader().getChain();
    }

    public long revision() {
        return replay.revision();
    }

    /** The last time, up to the moment, at which the backup saw this state; 0 if the state comes from a snapshot's history. */
    public long timeMillis() {
        return replay.timeMillis();
    }

    /** The users and roles. */
    public Users users() throws IOException {
        return replay.users(content());
    }

    /** Passes on each key that existed, in the order of their last changes. */
    public void forEachKey(Consumer<KeyValue> keys) throws IOException {
        history("reading the keys", survivors()::isLive)
                .read((_, value) -> keys.accept(KeyValue.parseFrom(value)));
    }

    /** Passes on each put up to the moment that the snapshot and the segments have, the oldest first. */
    public void forEachPut(Consumer<KeyValue> puts) throws IOException {
        history("reading the earlier writes", _ -> true).read((position, value) -> {
            if (!SnapshotEdit.isDeletion(position)) {
                puts.accept(KeyValue.parseFrom(value));
            }
        });
    }

    /** Writes the state as a snapshot in etcd's format to an empty file that is also open for reading. Equal states give equal bytes. */
    public void writeSnapshot(FileChannel file) throws IOException {
        Survivors survivors = survivors();
        write(history("writing the snapshot", survivors::isKept), replay.compactRevision(),
                survivors, file);
    }

    /**
     * Like {@link #writeSnapshot}, but the snapshot is at {@code newRevision}, and compacted there. The keys keep their own revisions. An
     * empty row carries the new one, as after etcd's own bump (etcd: unsafeBumpBucketsRevision).
     */
    public void writeBumpedSnapshot(FileChannel file, long newRevision) throws IOException {
        Survivors survivors = survivors();
        write(rows -> {
            history("writing the snapshot", survivors::isLive).read(rows);
            rows.row(SnapshotEdit.putAt(newRevision, 0).asReadOnlyByteBuffer(),
                    ByteBuffer.allocate(0));
        }, newRevision, survivors, file);
    }

    private void write(SnapshotEdit.History history, long compactRevision, Survivors survivors,
            FileChannel file) throws IOException {
        new SnapshotEdit(history, compactRevision, replay.leases(content(), survivors.leases()),
                replay.users(content())).write(content(), file);
        SnapshotEdit.appendSha256(file, progress.meter("computing the checksum"));
    }

    private SnapshotContent content() throws IOException {
        return new SnapshotContent(snapshot, snapshot.size());
    }

    private Survivors survivors() throws IOException {
        return Survivors.of(history("indexing the keys", _ -> true),
                snapshot.size() + segmentBytes, replay.compactRevision(), tempDir);
    }

    /* The rows up to the revision whose indexes are wanted. */
    private SnapshotEdit.History history(String activity, IntPredicate wanted) {
        return rows -> {
            AtomicInteger index = new AtomicInteger();
            LongConsumer meter = progress.meter(activity);
            SnapshotContent.Rows filtered = (position, value) -> {
                meter.accept(value.remaining());
                if (position.getLong(position.position()) <= revision()
                        && wanted.test(index.getAndIncrement())) {
                    rows.row(position, value);
                }
            };
            content().history(filtered);
            readSegments(filtered);
        };
    }

    private void readSegments(SnapshotContent.Rows rows) throws IOException {
        var in = new DataInputStream(Channels.newInputStream(segments.position(0)));
        for (FileName name : segmentNames) {
            for (BackupRevision revision : Segment
                    .unpack(name, ByteString.copyFrom(in.readNBytes(in.readInt()))).content()
                    .getRevisionsList()) {
                if (revision.getNumber() > replay.manifest().getHeader().getRevision()) {
                    asRows(revision, rows);
                }
            }
        }
    }

    /* The row of a deletion has only the key (etcd: storeTxnWrite.delete). */
    private static void asRows(BackupRevision revision, SnapshotContent.Rows rows)
            throws IOException {
        for (int sub = 0; sub < revision.getEventsCount(); sub++) {
            Event event = revision.getEvents(sub);
            boolean isPut = Changes.isPut(event);
            ByteString position = isPut
                    ? SnapshotEdit.putAt(revision.getNumber(), sub)
                    : SnapshotEdit.deletionAt(revision.getNumber(), sub);
            KeyValue row = isPut
                    ? event.getKv()
                    : KeyValue.newBuilder().setKey(event.getKv().getKey()).build();
            rows.row(position.asReadOnlyByteBuffer(), ByteBuffer.wrap(row.toByteArray()));
        }
    }

    @Override
    public void close() throws IOException {
        try (segments) {
            snapshot.close();
        }
    }
}
