// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.undo;

import io.grpc.Deadline;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Changes;
import io.jangada.toolclient.reader.KeyPages;
import io.jangada.toolclient.reader.NeedsSnapshot;
import io.jangada.toolclient.reader.Progress;
import io.jangada.toolclient.reader.Side;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;

/** The past of a range, as far as the cluster has not compacted it. */
final class ClusterHistory {
    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(100);
    private static final Duration SILENCE_MAX = Duration.ofSeconds(10);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);
    /** Before 3.4.31 and 3.5.13, etcd does not answer progress requests reliably (Kubernetes: FeatureSupportChecker). */
    private static final Pattern WITHOUT_PROGRESS = Pattern
            .compile("3\\.([0-3]\\..*|4\\.([12]?\\d|30)|5\\.(\\d|1[0-2]))");

    private final LiveKeys cluster;
    private final Path tempDir;
    private final Progress progress;
    private final KeyPages pages = new KeyPages();

    ClusterHistory(LiveKeys cluster, Path tempDir, Progress progress) {
        this.cluster = cluster;
        this.tempDir = tempDir;
        this.progress = progress;
    }

    /** Adds the keys at {@code revision} to {@code keys}. Empty if the cluster lacks that revision, or compacts it meanwhile. */
    Optional<Origin> read(long revision, KeyFile keys) {
        LongConsumer meter = progress.meter("reading revision " + revision);
        RangeRequest.Builder request = RangeRequest.newBuilder().setKey(cluster.range().key())
                .setRangeEnd(cluster.range().end()).setRevision(revision);
        for (Optional<RangeResponse> page = page(request); page.isPresent(); page = page(request)) {
            page.get().getKvsList().stream().filter(key -> cluster.selects(key.getKey()))
                    .forEach(keys::add);
            meter.accept(page.get().getSerializedSize());
            if (!page.get().getMore()) {
                return Optional.of(new Origin(revision, "the cluster's history",
                        revision > 1 && cluster.count(revision - 1).orElse(0L) > cluster
                                .count(revision).orElse(0L),
                        "", 0));
            }
            request.setKey(page.get().getKvsList().getLast().getKey().concat(Side.ZERO));
        }
        return Optional.empty();
    }

    /** Whether the cluster still has {@code revision}, with exactly these {@code keys}. */
    boolean has(long revision, KeyFile keys) throws IOException {
        try (KeyFile own = new KeyFile(tempDir)) {
            return read(revision, own).isPresent() && own.digest().matches(keys.digest());
        }
    }

    private Optional<RangeResponse> page(RangeRequest.Builder request) {
        return cluster.call(side -> pages.read(side, request));
    }

    /**
     * The last deletions that the history can undo, the newest first, and then the last older one of the Namespace. {@code notes} gets
     * the limits of the search.
     */
    List<Deletion> deletions(int countMax, Consumer<String> notes) {
        return cluster.call(side -> {
            long compacted = side.compactRevision();
            long last = side.revision();
            long after = side.isJangada() ? compacted : Math.max(compacted, last - Changes.LAG_MAX);
            Deque<Deletion> found = new ArrayDeque<>();
            Deque<Deletion> olderOfNamespace = new ArrayDeque<>();
            boolean tellsProgress = tellsProgress(side);
            try {
                watch(side, after, last, tellsProgress, deletion -> {
                    found.addFirst(deletion);
                    if (found.size() > countMax) {
                        Deletion oldest = found.removeLast();
                        if (oldest.hasNamespace()) {
                            olderOfNamespace.clear();
                            olderOfNamespace.add(oldest);
                        }
                    }
                });
            } catch (NeedsSnapshot ended) {
                if (side.compactRevision() > after) {
                    throw ended; // The retry begins after the compaction.
                }
                notes.accept("The list is incomplete: " + Calls.text(ended) + ".");
            }
            if (after > 1) {
                notes.accept("The cluster lists the deletions after revision "
                        + after
                        + ". Older deletions can be listed only from a backup.");
            }
            if (!tellsProgress) {
                notes.accept("Some deletions may be missing from this list, because the server ("
                        + side.product() + ") cannot confirm that it has sent all watch events.");
            }
            found.addAll(olderOfNamespace);
            return List.copyOf(found);
        });
    }

    private void watch(Side side, long after, long last, boolean tellsProgress,
            Consumer<Deletion> found) {
        Duration silenceMax = SILENCE_MAX.plus(catchUpTime(last - after));
        try (Changes changes = Changes.deletions(side, cluster.range(), after, tempDir)) {
            Deadline silence = Calls.deadline(silenceMax);
            for (long seen = after; seen < last;) {
                if (tellsProgress) {
                    changes.requestProgress();
                }
                long received = changes.received();
                List<Changes.Revision> next = changes.after(seen, Integer.MAX_VALUE,
                        Calls.deadline(PROGRESS_INTERVAL));
                next.forEach(one -> Deletion.of(one.number(), one.events(), cluster)
                        .ifPresent(found));
                seen = next.isEmpty() ? received : next.getLast().number();
                if (!next.isEmpty()) {
                    silence = Calls.deadline(silenceMax);
                } else if (silence.isExpired()) {
                    if (!tellsProgress) {
                        return;
                    }
                    progress.sometimes(() -> "searching the history after revision " + received);
                }
            }
        }
    }

    /** etcd sends a late watch 1,000 revisions every 100 ms (etcd: syncWatchersLoop). This allows twice as long. */
    static Duration catchUpTime(long revisionCount) {
        return Duration.ofMillis(revisionCount / 5);
    }

    /** Whether watches get reliable progress notifications. A very slow member counts as one without them. */
    boolean tellsProgress(Side side) {
        return !WITHOUT_PROGRESS.matcher(side.status().getVersion()).matches()
                && Changes.answersProgress(side, cluster.range(), tempDir,
                        Calls.deadline(PROBE_TIMEOUT));
    }
}
