// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import io.jangada.toolclient.reader.Changes.Revision;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Buffers a cluster's revisions across connections. Each watch begins where the one before it has ended, and all of them share the limits of
 * one {@link Changes}. For one thread.
 */
public final class Watches implements AutoCloseable {
    /** Each watch with unread revisions keeps a file open. */
    static final int WATCHES_MAX = 256;
    private static final Duration STALL_MAX = Duration.ofSeconds(30);

    private final Path tempDir;
    private final InstantSource clock;
    private final Deque<Watch> watches = new ArrayDeque<>();
    /** The revisions that were read, but not dropped. {@link Changes} has already freed them. */
    private final NavigableMap<Long, Revision> held = new TreeMap<>();
    private long dropped;
    private Continuity continuity;

    /** It has the revisions after {@code start}. The cluster had made those up to {@code unwatched} before the watch began. */
    private record Watch(Changes changes, long start, long unwatched, Responses responses) {}

    private enum Responses {
        WHOLE, FRAGMENTED
    }

    /** Will buffer the revisions after {@code start}. */
    public Watches(Tail start, Path tempDir, InstantSource clock) {
        dropped = start.revision();
        continuity = new Continuity(start);
        this.tempDir = tempDir;
        this.clock = clock;
    }

    /**
     * Watches the revisions after {@link #received}, and catches up. The caller has proved that {@code source} continues them.
     *
     * @param checker gets the revisions too. It begins at the {@link #tail}
     */
    public void follow(Side source, Continuity checker) {
        continuity = checker;
        while (!catchUp(source, Responses.WHOLE)) {
            /* etcd sends a late watch up to 1,000 revisions in one response. Its time to split a response grows with the square of the
             * events (etcd: sendFragments), so fragments serve only to catch up. */
            catchUp(source, Responses.FRAGMENTED);
        }
    }

    /* Returns false if fragments may help. */
    private boolean catchUp(Side source, Responses responses) {
        cancel();
        long start = received();
        long unwatched = source.revision();
        Changes changes = new Changes(source.name(), start, tempDir, Changes.SPOOL_BYTES_MAX
                - watches.stream().mapToLong(older -> older.changes().spoolBytes()).sum(), clock);
        Watch watch = new Watch(changes, start, unwatched, responses);
        try {
            if (!watches.isEmpty()) {
                changes.queue();
            }
            changes.reportTo(continuity);
            changes.start(source.channel(),
                    Changes.allKeysAfter(start).setFragment(responses == Responses.FRAGMENTED));
            if (!source.isJangada() && unwatched > start) {
                // If an older etcd compacts at the first revision before it has sent it, that revision lacks its deletions.
                await(watch, start + 1);
                Changes.requireReachable(source, start, "backup");
            }
            watches.add(watch);
            await(watch, unwatched);
            return true;
        } catch (NeedsSnapshot gap) {
            if (responses == Responses.WHOLE && changes.hasOversizedResponse()) {
                return false;
            }
            throw gap;
        } finally {
            if (!watches.contains(watch)) {
                changes.close();
            }
        }
    }

    /** Waits until {@code revision} has arrived from the followed {@code source}. Throws if the watch has failed. */
    public void awaitRevision(Side source, long revision) {
        Watch watch = watches.getLast();
        try {
            await(watch, revision);
            watch.changes().awaitAfter(revision, Calls.deadline(Duration.ZERO));
        } catch (NeedsSnapshot gap) {
            if (!watch.changes().hasOversizedResponse()) {
                throw gap;
            }
            follow(source, continuity);
        }
    }

    private static void await(Watch watch, long revision) {
        Changes changes = watch.changes();
        for (long at = changes.received(); at < revision; at = changes.received()) {
            if (!changes.awaitAfter(at, Calls.deadline(STALL_MAX))) {
                throw watch.responses() == Responses.FRAGMENTED
                        ? changes.tooLarge()
                        : Calls.notYet("the watch of the source has stalled at revision " + at);
            }
        }
    }

    /** Ends the running watch. Its revisions stay readable. */
    public void cancel() {
        Watch last = watches.peekLast();
        if (last != null) {
            last.changes().cancel();
            if (last.changes().received() <= Math.max(dropped, last.start())) {
                watches.removeLast().changes().close();
            }
        }
    }

    /** The last revision that has arrived or was dropped. */
    public long received() {
        return watches.isEmpty()
                ? dropped
                : Math.max(dropped, watches.getLast().changes().received());
    }

    /** The checker of the last connection. */
    public Continuity continuity() {
        return continuity;
    }

    /** The last events up to {@link #received}. */
    public Tail tail() {
        long revision = received();
        return continuity.tail().upTo(revision);
    }

    /** Whether the caller must read the revisions before it can follow the source again. */
    public boolean isFull() {
        return watches.size() >= WATCHES_MAX
                || watches.stream().anyMatch(watch -> watch.changes().hasFullSpool());
    }

    /** Returns a revision that has arrived. Read them in order; each stays in memory until {@link #dropTo}. */
    public Revision read(long revision) {
        return held.computeIfAbsent(revision, number -> watchOf(number).changes()
                .after(number - 1, 1, Calls.deadline(Duration.ZERO)).getFirst());
    }

    /** Whether {@code revision} is older than its watch. Then its arrival does not tell its time. */
    public boolean isUnwatched(Revision revision) {
        return revision.number() <= watchOf(revision.number()).unwatched();
    }

    private Watch watchOf(long revision) {
        return watches.stream().filter(watch -> revision <= watch.changes().received()).findFirst()
                .orElseThrow();
    }

    /** Frees the revisions up to this one. */
    public void dropTo(long revision) {
        dropped = revision;
        held.headMap(revision, true).clear();
        while (watches.size() > 1 && watches.getFirst().changes().received() <= revision) {
            watches.remove().changes().close();
        }
        if (!watches.isEmpty()) {
            Changes first = watches.getFirst().changes();
            // A read at the end of a failed watch would throw.
            first.after(Math.min(revision, first.received() - 1), 0, Calls.deadline(Duration.ZERO));
        }
    }

    @Override
    public void close() {
        watches.forEach(watch -> watch.changes().close());
    }
}
