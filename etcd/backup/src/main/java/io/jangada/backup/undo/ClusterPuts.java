// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.undo;

import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.mvcc.Event;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Changes;
import io.jangada.toolclient.reader.NeedsSnapshot;
import io.jangada.toolclient.reader.Progress;
import io.jangada.toolclient.reader.Range;
import io.jangada.toolclient.reader.Side;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the cluster's puts in a range, without a gap. The watch stays open between reads, so a compaction does no harm.
 *
 * <p>A watch of a range needs progress notifications to prove that it is complete. If the endpoint sends none, this watches all keys. If
 * the user may not do that, or a proxy hides some keys, it reads the range at each revision.
 */
final class ClusterPuts implements AutoCloseable {
    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(100);
    private static final Duration SILENCE_MAX = Duration.ofSeconds(30);

    private static final Duration UNFILTERED_SILENCE_MAX = Duration.ofSeconds(5);

    private final ClusterHistory history;
    private final Range range;
    private final Path tempDir;
    private final LongConsumer meter;
    private long seenRevision;
    private @Nullable Changes watch;
    private boolean isFiltered;
    /** Whether a watch of all keys has left out a revision. */
    private boolean mustPoll;

    /** Begins after {@code revision}. */
    ClusterPuts(ClusterHistory history, Range range, long revision, Path tempDir,
            Progress progress) {
        this.history = history;
        this.range = range;
        this.tempDir = tempDir;
        meter = progress.meter("reading the later writes");
        seenRevision = revision;
    }

    /** Leaves out the puts up to {@code revision}, which the caller knows. */
    void skipTo(long revision) {
        seenRevision = Math.max(seenRevision, revision);
    }

    /** Skips the revisions that {@link #readTo} could not read, and returns the last of them. */
    long skipGap(Side side) {
        long now = side.revision();
        // Half of the allowed lag is left for the writes until the watch begins.
        long oldest = Math.max(side.compactRevision(),
                side.isJangada() ? 0 : now - Changes.LAG_MAX / 2);
        skipTo(oldest > seenRevision ? oldest : now);
        return seenRevision;
    }

    /**
     * Passes on the next puts up to {@code revision}, and perhaps some outside the range. After a failure, the next call resumes.
     *
     * @throws UnknownHistory if the cluster cannot send them
     */
    void readTo(Side side, long revision, Consumer<KeyValue> puts) {
        try {
            if (watch == null) {
                watch = open(side);
            }
            if (watch != null && !follow(watch, revision, puts)) {
                if (isFiltered) {
                    throw Calls.notYet("the watch has stalled after revision " + seenRevision);
                }
                mustPoll = true;
                close();
            }
            poll(side, revision, puts);
        } catch (StatusRuntimeException failed) {
            close();
            throw failed instanceof NeedsSnapshot ? new UnknownHistory(Calls.text(failed)) : failed;
        }
    }

    private @Nullable Changes open(Side side) {
        Changes.requireReachable(side, seenRevision, "undo command");
        if (mustPoll) {
            return null;
        }
        isFiltered = history.tellsProgress(side);
        if (isFiltered) {
            return Changes.puts(side, range, seenRevision, tempDir);
        }
        boolean mayReadAll = Calls.unless(Status.Code.PERMISSION_DENIED, () -> side.range(
                RangeRequest.newBuilder().setKey(Side.ZERO).setRangeEnd(Side.ZERO)
                        .setCountOnly(true)))
                .isPresent();
        return mayReadAll ? Changes.watch(side, seenRevision, tempDir) : null;
    }

    /* Returns false if the watch stalls, or if a watch of all keys leaves out a revision. */
    private boolean follow(Changes changes, long revision, Consumer<KeyValue> puts) {
        try {
            return drain(changes, revision, puts);
        } catch (NeedsSnapshot gap) {
            if (isFiltered) {
                throw gap;
            }
            return false;
        }
    }

    private boolean drain(Changes changes, long revision, Consumer<KeyValue> puts) {
        changes.after(seenRevision, 0, Calls.deadline(Duration.ZERO)); // Frees the skipped revisions.
        Duration silenceMax = (isFiltered ? SILENCE_MAX : UNFILTERED_SILENCE_MAX)
                .plus(ClusterHistory.catchUpTime(revision - seenRevision));
        Deadline silence = Calls.deadline(silenceMax);
        while (seenRevision < revision) {
            long received = changes.received();
            if (isFiltered && received < revision) {
                changes.requestProgress();
            }
            List<Changes.Revision> next = changes.after(seenRevision, Integer.MAX_VALUE,
                    Calls.deadline(PROGRESS_INTERVAL));
            next.stream().filter(one -> one.number() <= revision)
                    .flatMap(one -> one.events().stream())
                    .filter(Changes::isPut).map(Event::getKv).forEach(puts);
            long reached = next.isEmpty() ? received : next.getLast().number();
            if (reached > seenRevision) {
                seenRevision = Math.min(reached, revision);
                next.forEach(one -> meter.accept(one.bytes()));
                silence = Calls.deadline(silenceMax);
            } else if (silence.isExpired()) {
                return false;
            }
        }
        return true;
    }

    private void poll(Side side, long revision, Consumer<KeyValue> puts) {
        while (seenRevision < revision) {
            long next = seenRevision + 1;
            RangeResponse written = LiveKeys.kv(side)
                    .range(RangeRequest.newBuilder().setKey(range.key()).setRangeEnd(range.end())
                            .setRevision(next).setMinModRevision(next).setKeysOnly(true).build());
            written.getKvsList().forEach(puts);
            meter.accept(written.getSerializedSize());
            seenRevision = next;
        }
    }

    @Override
    public void close() {
        if (watch != null) {
            watch.close();
            watch = null;
        }
    }
}
