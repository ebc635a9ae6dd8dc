// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.undo;

import io.jangada.api.internal.BackupRevision;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.ChainFiles;
import io.jangada.backup.chain.DamagedFileException;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.chain.Segment;
import io.jangada.backup.chain.SegmentReader;
import io.jangada.backup.history.HistoryProof;
import io.jangada.backup.identity.Doubt;
import io.jangada.backup.restore.Catalog;
import io.jangada.backup.restore.Coverage;
import io.jangada.backup.restore.Moment;
import io.jangada.backup.restore.Moments;
import io.jangada.backup.restore.PastState;
import io.jangada.server.internal.text.FileErrors;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The past of a range in a backup.
 *
 * <p>Clusters with the same flags have the same ID, and a restore may change the ID. So {@link HistoryProof} decides whether a chain is
 * this cluster's past. The user must name any other chain.
 */
final class BackupHistory {
    private final LiveKeys cluster;
    private final ChainFiles files;
    private final Moments moments;
    private final Catalog catalog;
    private final List<Coverage> coverages;
    /** Also those that the user has not named. */
    private final List<Chain> chains;
    private final boolean isNamed;
    private final Path tempDir;
    /** A proof can cost as much as a restore. */
    private final Map<Chain, Optional<Doubt>> doubts = new HashMap<>();

    /** Lists the backup. {@code chain} is 0 unless the user has named one. */
    BackupHistory(LiveKeys cluster, ChainFiles files, Moments moments, long chain, Path tempDir)
            throws IOException {
        this.tempDir = tempDir;
        this.cluster = cluster;
        this.files = files;
        this.moments = moments;
        catalog = Catalog.of(files, moments, chain);
        coverages = catalog.coverages();
        isNamed = chain != 0;
        chains = isNamed ? files.chains() : coverages.stream().map(Coverage::chain).toList();
        if (!isNamed && coverages.stream().noneMatch(one -> one.cluster() == cluster.clusterId())) {
            throw CommandFailure.error(files.destination()
                    + " has no backup with this cluster's ID, "
                    + GoText.id(cluster.clusterId())
                    + ". A restore can change the ID. If this is the right backup, choose a chain with --chain:",
                    coverages.stream().flatMap(one -> catalog.describe(one).stream()).toList());
        }
    }

    /** Whether {@code moment} is a revision of this cluster that the backup has not stored yet. */
    boolean endsBefore(Moment moment) {
        return moment instanceof Moment.AtRevision(long revision)
                && coverages.stream().flatMap(one -> one.headers().stream())
                        .allMatch(header -> header.getRevision() < revision)
                && doubt(coverages.getLast()).isEmpty();
    }

    /** Adds the keys at {@code moment} to {@code keys}. */
    Origin read(Moment moment, KeyFile keys) throws IOException {
        Chain chain = catalog.chainOf(moment);
        Coverage coverage = coverages.stream().filter(one -> one.chain().number() == chain.number())
                .findFirst().orElseThrow();
        Optional<String> doubt = doubt(coverage);
        if (doubt.isPresent() && !isNamed) {
            throw CommandFailure.error(
                    doubt.get()
                            + ". If you are sure that this is the right backup chain, add --chain "
                            + chain.number() + ":",
                    catalog.describe(coverage));
        }
        doubt.ifPresent(this::warn);
        try (PastState state = catalog.fetch(chain, moment, tempDir)) {
            AtomicBoolean isTerminating = new AtomicBoolean();
            state.forEachKey(key -> {
                if (cluster.isNamespace(key.getKey())) {
                    isTerminating.set(new KubernetesObject(key.getValue()).isTerminating());
                }
                if (cluster.selects(key.getKey())) {
                    keys.add(key);
                }
            });
            return new Origin(state.revision(), "chain " + chain.number() + " of the backup"
                    + (state.timeMillis() == 0
                            ? ""
                            : ", as of " + moments.text(state.timeMillis())),
                    isDeletion(chain, state.revision()), doubt.orElse(""),
                    isTerminating.get() ? terminatingSince(state) : 0);
        }
    }

    private long terminatingSince(PastState state) throws IOException {
        AtomicLong since = new AtomicLong();
        state.forEachPut(put -> {
            if (cluster.isNamespace(put.getKey())) {
                if (new KubernetesObject(put.getValue()).isTerminating()) {
                    since.compareAndSet(0, put.getModRevision());
                } else {
                    since.set(0);
                }
            }
        });
        return since.get();
    }

    /**
     * Passes on the puts after {@code revision}, up to the first gap, and returns the last revision read. It lists the backup again, and
     * uses each chain that is proved to be the cluster's past.
     */
    long readPuts(long revision, Consumer<KeyValue> puts) throws IOException {
        BackupPuts reader = new BackupPuts(files, revision, tempDir, puts);
        for (Coverage coverage : Catalog.of(files, moments, 0).coverages()) {
            if (continues(coverage, reader.seenRevision())) {
                reader.read(coverage);
            }
        }
        return reader.seenRevision();
    }

    /** Like {@link #readPuts}, but continues after each gap. */
    void readPutsAcrossGaps(long revision, Consumer<KeyValue> puts) throws IOException {
        for (Coverage coverage : Catalog.of(files, moments, 0).coverages()) {
            if (continues(coverage, revision)) {
                new BackupPuts(files, revision, tempDir, puts).readAcrossGaps(coverage);
            }
        }
    }

    private boolean continues(Coverage coverage, long revision) {
        return coverage.headers().stream().anyMatch(header -> header.getRevision() > revision)
                && doubt(coverage).isEmpty();
    }

    private Optional<String> doubt(Coverage coverage) {
        String chain = "backup chain " + coverage.chain().number();
        if (coverage.cluster() != cluster.clusterId()) {
            return Optional.of(chain + " is of cluster " + GoText.id(coverage.cluster())
                    + ", but this command is connected to a cluster with a different ID, "
                    + GoText.id(cluster.clusterId()));
        }
        return doubts.computeIfAbsent(coverage.chain(), this::prove)
                .map(doubt -> chain
                        + " may have another history than this cluster (the same revisions may hold different data): "
                        + doubt.text());
    }

    private Optional<Doubt> prove(Chain chain) {
        return cluster.call(side -> {
            try {
                return new HistoryProof(side, files, tempDir).doubtAsPast(chain, chains);
            } catch (IOException failed) {
                throw CommandFailure.error(FileErrors.message(failed));
            }
        });
    }

    /* A binary search for the first segment that reaches the revision. */
    private boolean isDeletion(Chain chain, long revision) throws IOException {
        List<Long> numbers = List.copyOf(chain.numbers(FileName.Kind.SEGMENT));
        List<BackupRevision> candidates = List.of();
        while (!numbers.isEmpty()) {
            int middle = numbers.size() / 2;
            Optional<Segment> segment = segment(chain, numbers.get(middle));
            if (segment.isPresent() && segment.get().header().getRevision() >= revision) {
                candidates = segment.get().content().getRevisionsList();
                numbers = numbers.subList(0, middle);
            } else {
                numbers = numbers.subList(middle + 1, numbers.size());
            }
        }
        return candidates.stream()
                .anyMatch(one -> one.getNumber() == revision && deletion(one).isPresent());
    }

    /** Adds the deletions that the backup can undo, the newest first, until the list is full. */
    void addDeletions(DeletionList list) throws IOException {
        for (Coverage coverage : coverages.reversed()) {
            if (list.isFull()) {
                return;
            }
            Optional<String> doubt = doubt(coverage);
            String chainFlag = " --chain " + coverage.chain().number();
            if (isNamed || coverage.cluster() == cluster.clusterId()) {
                doubt.ifPresent(this::warn);
                boolean needsChain = isNamed || doubt.isPresent() || coverages.size() > 1;
                search(coverage, "--backup " + shellWord(files.destination().toString())
                        + (needsChain ? chainFlag : ""), list);
            } else {
                warn(doubt.orElseThrow() + ". List its deletions with" + chainFlag);
            }
        }
    }

    private void search(Coverage coverage, String flags, DeletionList list) throws IOException {
        coverage.chain().problems().forEach(this::warn);
        LongConsumer meter = files.progress().meter("searching chain " + coverage.chain().number());
        Chain chain = coverage.chain();
        try (SegmentReader segments = chain
                .read(chain.numbers(FileName.Kind.SEGMENT).descendingSet())) {
            while (segments.hasNext() && !list.isFull()) {
                try {
                    Segment segment = segments.next();
                    meter.accept(segment.packed().size());
                    list.descendTo(segment.header().getRevision());
                    for (BackupRevision revision : segment.content().getRevisionsList()
                            .reversed()) {
                        deletion(revision).filter(found -> restores(coverage, found.revision() - 1))
                                .ifPresent(found -> list.add(found, time(revision), flags));
                    }
                } catch (DamagedFileException damaged) {
                    warn(String.valueOf(damaged.getMessage()));
                }
            }
        }
    }

    private static boolean restores(Coverage coverage, long revision) {
        return coverage.spans().stream().anyMatch(
                span -> span.historyRevision() <= revision && revision <= span.end().getRevision());
    }

    private String time(BackupRevision revision) {
        return (revision.getEarliestMillis() == 0
                ? "at "
                : "between " + moments.text(revision.getEarliestMillis()) + " and ")
                + moments.text(revision.getTimeMillis());
    }

    private Optional<Deletion> deletion(BackupRevision revision) {
        return Deletion.of(revision.getNumber(), revision.getEventsList(), cluster);
    }

    private Optional<Segment> segment(Chain chain, long number) throws IOException {
        try {
            return Optional
                    .of(files.segment(new FileName(chain.number(), number, FileName.Kind.SEGMENT)));
        } catch (DamagedFileException damaged) {
            warn(String.valueOf(damaged.getMessage()));
            return Optional.empty();
        }
    }

    private static String shellWord(String text) {
        return text.matches("[\\w/:.-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    private void warn(String text) {
        files.progress().say("warning: " + text);
    }
}
