// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.undo;

import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupRevision;
import io.jangada.api.mvcc.Event;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.ChainFiles;
import io.jangada.backup.chain.DamagedFileException;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.chain.Segment;
import io.jangada.backup.chain.SegmentReader;
import io.jangada.backup.chain.Span;
import io.jangada.backup.restore.Coverage;
import io.jangada.server.internal.etcdfiles.SnapshotContent;
import io.jangada.server.internal.etcdfiles.SnapshotEdit;
import io.jangada.toolclient.reader.Changes;
import io.jangada.toolclient.reader.TempFiles;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Reads a backup's puts. If segments are missing, it uses the history inside a later snapshot. */
final class BackupPuts {
    private final ChainFiles files;
    private final Path tempDir;
    private final Consumer<KeyValue> puts;
    private long seenRevision;
    private boolean skipsGaps;

    /** Begins after {@code revision}. */
    BackupPuts(ChainFiles files, long revision, Path tempDir, Consumer<KeyValue> puts) {
        this.files = files;
        this.tempDir = tempDir;
        this.puts = puts;
        seenRevision = revision;
    }

    /** All puts up to this revision have been passed on. */
    long seenRevision() {
        return seenRevision;
    }

    /** Continues as far as this chain allows. The chain must be the cluster's past. */
    void read(Coverage coverage) throws IOException {
        readSegments(coverage);
        for (Span span : coverage.spans()) {
            if (span.historyRevision() <= seenRevision
                    && seenRevision < span.start().getRevision()) {
                readSnapshot(coverage.chain(), span.start());
                readSegments(coverage);
            }
        }
    }

    /** Passes on all later puts of this chain, some of them twice. This must be the reader's only use. */
    void readAcrossGaps(Coverage coverage) throws IOException {
        long start = seenRevision;
        for (Span span : coverage.spans()) {
            if (seenRevision < span.start().getRevision()) {
                readSnapshot(coverage.chain(), span.start());
                readSegments(coverage);
            }
        }
        // The segments after a lost one may belong to no span.
        seenRevision = start;
        skipsGaps = true;
        readSegments(coverage);
    }

    private void readSegments(Coverage coverage) throws IOException {
        Chain chain = coverage.chain();
        long knownNumber = coverage.headers().stream()
                .filter(header -> header.getRevision() <= seenRevision)
                .mapToLong(BackupHeader::getNumber).max().orElse(0);
        LongConsumer meter = files.progress()
                .meter("searching the backup (chain " + chain.number()
                        + ") for later writes to the selected keys");
        try (SegmentReader segments = chain
                .read(chain.numbers(FileName.Kind.SEGMENT).tailSet(knownNumber, false))) {
            Segment.Link last = null;
            while (segments.hasNext()
                    && (skipsGaps || last == null || last.header().getRevision() <= seenRevision)) {
                try {
                    Segment segment = segments.next();
                    if (last != null && last.next().number() == segment.header().getNumber()) {
                        segment.requireAfter(last.sha256());
                    }
                    segment.content().getRevisionsList().forEach(this::maybeAdd);
                    meter.accept(segment.packed().size());
                    last = segment.link();
                } catch (DamagedFileException damaged) {
                    exclude(chain, damaged);
                }
            }
        }
    }

    private void maybeAdd(BackupRevision revision) {
        if (revision.getNumber() == seenRevision + 1
                || (skipsGaps && revision.getNumber() > seenRevision)) {
            revision.getEventsList().stream().filter(Changes::isPut).map(Event::getKv)
                    .forEach(puts);
            seenRevision = revision.getNumber();
        }
    }

    private void readSnapshot(Chain chain, BackupHeader header) throws IOException {
        try (FileChannel file = TempFiles.nameless(tempDir)) {
            files.unpackSnapshot(chain.manifest(header.getNumber()),
                    Channels.newOutputStream(file));
            new SnapshotContent(file, file.size()).history((position, value) -> {
                if (!SnapshotEdit.isDeletion(position) && position.getLong() > seenRevision) {
                    puts.accept(KeyValue.parseFrom(value));
                }
            });
            seenRevision = header.getRevision();
        } catch (DamagedFileException damaged) {
            exclude(chain, damaged);
        }
    }

    private void exclude(Chain chain, DamagedFileException damaged) {
        files.progress().say("warning: " + damaged.getMessage());
        chain.exclude(damaged);
    }
}
