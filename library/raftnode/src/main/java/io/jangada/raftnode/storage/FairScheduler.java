// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.storage;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Lets the groups of a host take turns at what they share: the apply loop, the link to each peer, and the reading of old entries (ADR 15).
 * The core's own limits hold for one group, so hundreds of lagging groups would fill the heap and overflow the network's queues.
 *
 * <p>A group applies and sends at once if there is room and no other group waits. Otherwise it leaves its entries in the log, and joins a
 * line. It reads the disk only in its turn. The turn lasts until the group has had the chance to use those pages, so pages do not pile up.
 *
 * <p>Belongs to the node loop.
 */
public final class FairScheduler {
    /** Groups wait once the entries in the apply loop's queue reach this size. */
    public static final long APPLYING_BYTES_MAX = 16 << 20;

    private sealed interface Need {}

    private record Apply() implements Need {}

    private record Read() implements Need {}

    private record Send(long peer) implements Need {}

    private static final Need APPLY = new Apply();
    private static final Need READ = new Read();

    private final Executor nodeLoop;
    private final Executor background;
    private final LongPredicate isCongested;
    /**
     * The waiting groups, by need. No line is empty, and a line moves to the end when it is served.
     */
    private final Map<Need, SequencedSet<Flow>> lines = new LinkedHashMap<>();
    /** The most that one group counts towards the limit. So groups whose state machines hang reach the limit only if they hold all threads. */
    private final long threadBytes;
    private long applyingBytes;
    /** Whether a turn runs, or a task will begin one. */
    private boolean isBusy;
    private @Nullable Flow current;
    /** Whether the current group may still ask for pages. */
    private boolean takesReads;
    /**
     * The unfinished steps of the current turn: one for waking the group, and one for each of its
     * reads.
     */
    private int openSteps;

    /**
     * Turns for which no group waits yet.
     *
     * @param isCongested whether many entries wait for the link to a peer
     */
    public FairScheduler(Executor nodeLoop, Executor background, LongPredicate isCongested,
            int applyThreads) {
        threadBytes = Math.ceilDiv(APPLYING_BYTES_MAX, applyThreads);
        this.nodeLoop = nodeLoop;
        this.background = background;
        this.isCongested = isCongested;
    }

    /** Creates the flow for one more group. Any thread. */
    public Flow newFlow() {
        return new Flow();
    }

    /**
     * One group's access to the turns. If a {@code may} method returns false, the group has joined
     * a line.
     */
    public final class Flow {
        private Runnable wake = () -> {};
        private long ownApplyingBytes;

        private Flow() {}

        /**
         * Sets the task that begins each turn of the group. The group must then ask again, at the
         * latest in a task that {@code value} queues.
         */
        public void wakeWith(Runnable value) {
            wake = value;
        }

        /** Whether the group may give the apply loop more entries now. */
        public boolean mayApply() {
            return (lines.isEmpty() && applyingBytes < APPLYING_BYTES_MAX) || may(APPLY);
        }

        /**
         * Whether the group may send entries to {@code peer} now. Each response of the peer causes
         * this call, which keeps the peer's line moving.
         */
        public boolean maySend(long peer) {
            return (lines.isEmpty() && !isCongested.test(peer)) || may(new Send(peer));
        }

        /** Whether the group may ask for another page now. */
        public boolean mayRead() {
            return (current == this && takesReads) || join(READ);
        }

        private boolean may(Need need) {
            return ((current == this || !lines.containsKey(need)) && hasRoom(need)) || join(need);
        }

        private boolean join(Need need) {
            lines.computeIfAbsent(need, _ -> new LinkedHashSet<>()).add(this);
            maybeBeginNext();
            return false;
        }

        /** Runs {@code read} in the background, as a part of this turn. It passes its page to the node loop. */
        public void read(Runnable read) {
            openSteps++;
            background.execute(() -> {
                try {
                    read.run();
                } finally {
                    nodeLoop.execute(FairScheduler.this::stepEnded);
                }
            });
        }

        /** Records that the group's entries in the apply loop's queue have grown by {@code change}, which may be negative. */
        public void addApplying(long change) {
            applyingBytes -= Math.min(ownApplyingBytes, threadBytes);
            ownApplyingBytes += change;
            applyingBytes += Math.min(ownApplyingBytes, threadBytes);
            maybeBeginNext();
        }

        /** Whether committed entries may have to wait long for the apply loop. */
        public boolean isApplyLoopBehind() {
            return ownApplyingBytes >= threadBytes / 2
                    || applyingBytes >= APPLYING_BYTES_MAX - threadBytes / 2
                    || lines.containsKey(APPLY);
        }

        /** Records that the group has stopped. The apply loop drops its entries. */
        public void leave() {
            addApplying(-ownApplyingBytes);
        }
    }

    private boolean hasRoom(Need need) {
        return switch (need) {
            case Apply _ -> applyingBytes < APPLYING_BYTES_MAX;
            case Read _ -> true;
            case Send(long peer) -> !isCongested.test(peer);
        };
    }

    private void maybeBeginNext() {
        if (!isBusy && !lines.isEmpty() && firstWithRoom() != null) {
            isBusy = true;
            nodeLoop.execute(this::beginNext);
        }
    }

    private @Nullable Need firstWithRoom() {
        for (Need need : lines.keySet()) {
            if (hasRoom(need)) {
                return need;
            }
        }
        return null;
    }

    private void beginNext() {
        Need need = firstWithRoom();
        SequencedSet<Flow> line = need == null ? null : lines.remove(need);
        if (need == null || line == null) {
            current = null;
            isBusy = false;
            return;
        }
        Flow next = line.removeFirst();
        if (!line.isEmpty()) {
            lines.put(need, line);
        }
        current = next;
        takesReads = true;
        openSteps++;
        next.wake.run();
        nodeLoop.execute(() -> {
            takesReads = false;
            stepEnded();
        });
    }

    /* The group uses its page in a task that is already queued. */
    private void stepEnded() {
        if (--openSteps == 0) {
            nodeLoop.execute(this::beginNext);
        }
    }
}
