// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupManifest;
import io.jangada.api.internal.BackupRevision;
import io.jangada.api.internal.BackupSegment;
import io.jangada.backup.chain.ChainFiles;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.chain.FileName.Kind;
import io.jangada.backup.chain.Segment;
import io.jangada.backup.destination.UnreadableFileException;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.reader.Progress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Writes chains without a cluster, and restores them. Each segment takes five seconds. */
final class MadeUpBackup {
    static final long ROUND_MILLIS = 5_000;
    static final Moment LATEST = new Moment.Latest();

    final PagedStore store = new PagedStore();
    final List<String> lines = new ArrayList<>();
    final ChainFiles files = new ChainFiles(store, new Progress(lines::add));
    private final Path tempDir;
    private long chainCount;

    MadeUpBackup(Path tempDir) {
        this.tempDir = tempDir;
    }

    /** The writer of one chain. Unless a test sets the source, its headers are those of 0.5.0. */
    final class Writer {
        final BackupHeader.Builder header;
        private long compactRevision;

        private Writer(BackupHeader.Builder header) {
            chainCount++;
            this.header = header.setChain(chainCount).setNumber(0).clearRetention().clearRuns()
                    .addRuns(chainCount);
        }

        /** Another chain that starts at this one's present end, with a new run. */
        Writer fork() {
            return new Writer(header.clone().setReason("all members have restarted; chain "
                    + header.getChain() + " ends at revision " + header.getRevision()));
        }

        /** Like {@link #fork}, and records that the new chain follows this one. */
        Writer restart() {
            Writer next = fork();
            next.header.getRetentionBuilder().getAncestryBuilder()
                    .addProvenRestart(header.getChain())
                    .putLastSegments(header.getChain(), header.getNumber());
            return next;
        }

        Writer with(Consumer<BackupHeader.Builder> change) {
            change.accept(header);
            return this;
        }

        Writer bump(long revisions) {
            header.setRevision(header.getRevision() + revisions);
            compactRevision = header.getRevision();
            return this;
        }

        Writer begin() throws IOException {
            return append(1, 0).snapshot();
        }

        Writer append(int segmentCount, int revisionsEach) throws IOException {
            for (int i = 0; i < segmentCount; i++) {
                advance(revisionsEach);
                var content = BackupSegment.newBuilder().setHeader(header);
                for (int back = revisionsEach - 1; back >= 0; back--) {
                    content.addRevisions(
                            BackupRevision.newBuilder().setNumber(header.getRevision() - back)
                                    .setTimeMillis(header.getTimeMillis()));
                }
                Segment segment = Segment.of(content.build());
                store.objects.put(lastSegment(), segment.packed().toByteArray());
                header.setPrevious(segment.sha256());
            }
            return this;
        }

        /** Adds empty files as segments that nobody should read. */
        Writer pad(int segmentCount) {
            for (int i = 0; i < segmentCount; i++) {
                advance(1);
                store.objects.put(lastSegment(), new byte[0]);
            }
            return this;
        }

        private void advance(int revisions) {
            header.setNumber(header.getNumber() + 1).setRevision(header.getRevision() + revisions)
                    .setTimeMillis(header.getTimeMillis() + ROUND_MILLIS)
                    .setRecordedMillis(header.getRecordedMillis() + ROUND_MILLIS);
        }

        Writer snapshot() throws IOException {
            files.addSnapshot(header.getPrevious().newInput(), BackupManifest.newBuilder()
                    .setHeader(header).setCompactRevision(compactRevision));
            return this;
        }

        String lastSegment() {
            return new FileName(header.getChain(), header.getNumber(), Kind.SEGMENT).toString();
        }

        Moment time() {
            return new Moment.AtTime(header.getTimeMillis(), false);
        }

        Moment revision() {
            return new Moment.AtRevision(header.getRevision());
        }

        Reached end() {
            return new Reached(header.getChain(), header.getRevision());
        }
    }

    record Reached(long chain, long revision) {}

    Writer firstChain() {
        return new Writer(BackupHeader.newBuilder().setCluster(7).setRevision(1)
                .setTimeMillis(Duration.ofDays(100).toMillis()));
    }

    void fail(Predicate<String> names, IOException failure) {
        store.hook = name -> {
            if (name.endsWith(".gz") && names.test(name)) {
                throw failure;
            }
        };
    }

    /** Archives all present files. */
    void archive() {
        fail(new HashSet<>(store.objects.keySet())::contains,
                UnreadableFileException.archived("InvalidObjectState"));
    }

    Reached restore(Moment moment) throws IOException {
        return restore(moment, 0);
    }

    Reached restore(Moment moment, long chain) throws IOException {
        try (PastState state = Catalog.of(files, new Moments(Clock.systemUTC()), chain)
                .fetch(moment, tempDir)) {
            return new Reached(state.chain(), state.revision());
        }
    }

    void assertRefuses(Moment moment, String... words) {
        assertThatThrownBy(() -> restore(moment)).isInstanceOfSatisfying(CommandFailure.class,
                refusal -> assertThat(refusal.text() + refusal.details()).contains(words));
    }
}
