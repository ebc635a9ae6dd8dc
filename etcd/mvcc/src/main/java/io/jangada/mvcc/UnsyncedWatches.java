// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * The watchers that catch up, and the choice of the history that the hub reads next. Four choices take turns:
 *
 * <ol>
 * <li>The pass goes from the oldest watcher to the present, and takes along each watcher that it meets (etcd: syncWatchers). Watchers that
 * arrive behind it share the next pass. So no watcher starves.
 * <li>The watcher that is closest to the present. So a short lag does not wait for a long pass.
 * <li>The watcher that has waited longest for a step, since others may always be closer. These two choices together get as many steps as
 * the pass.
 * <li>A resumed watcher, for one step. Its listener may have reserved memory, and a slow reader must not need a pass for each batch.
 * </ol>
 *
 * <p>Belongs to the hub's loop.
 */
final class UnsyncedWatches {
    private enum Choice {
        PASS, CLOSEST, LONGEST_WAITING, RESUMED
    }

    private static final List<Choice> ROUND = List.of(Choice.PASS, Choice.RESUMED, Choice.CLOSEST,
            Choice.PASS, Choice.RESUMED, Choice.LONGEST_WAITING);

    private final NavigableMap<Long, Set<Watch>> byRevision = new TreeMap<>();
    /** Each watcher's key in {@link #byRevision}, in the order of their last steps. An offer changes the watcher's own revision. */
    private final Map<Watch, Long> places = new LinkedHashMap<>();
    private final Set<Watch> resumed = new LinkedHashSet<>();
    private int roundPosition;
    private long passRevision;
    /** The present when the pass began. Without this end, new writes could prolong the pass for ever. */
    private long passEndRevision;

    /** Adds {@code watch} at its next revision, or moves it there. */
    void place(Watch watch) {
        unplace(watch);
        Long revision = watch.nextRevision();
        places.put(watch, revision);
        byRevision.computeIfAbsent(revision, _ -> new LinkedHashSet<>(2)).add(watch);
    }

    void placeResumed(Watch watch) {
        place(watch);
        resumed.add(watch);
    }

    void remove(Watch watch) {
        unplace(watch);
        resumed.remove(watch);
    }

    private void unplace(Watch watch) {
        Long revision = places.remove(watch);
        if (revision != null) {
            Set<Watch> others = Objects.requireNonNull(byRevision.get(revision));
            others.remove(watch);
            if (others.isEmpty()) {
                byRevision.remove(revision);
            }
        }
    }

    /** The watcher at whose revision the next step begins. There must be a watcher. */
    Watch beginStep(long presentRevision) {
        Choice choice = ROUND.get(roundPosition);
        roundPosition = (roundPosition + 1) % ROUND.size();
        return switch (choice) {
            case PASS -> nextOfPass(presentRevision);
            case CLOSEST -> byRevision.lastEntry().getValue().iterator().next();
            case LONGEST_WAITING -> places.keySet().iterator().next();
            case RESUMED ->
                resumed.isEmpty() ? beginStep(presentRevision) : resumed.iterator().next();
        };
    }

    private Watch nextOfPass(long presentRevision) {
        var next = byRevision.ceilingEntry(passRevision);
        if (next == null || next.getKey() > passEndRevision) {
            next = byRevision.firstEntry();
            passEndRevision = presentRevision;
        }
        passRevision = next.getKey();
        return next.getValue().iterator().next();
    }

    /** Moves the pass on, before new watchers can hold it at the revision that it has just read. */
    void endStep() {
        passRevision = Objects.requireNonNullElse(byRevision.ceilingKey(passRevision),
                Long.MAX_VALUE);
    }

    /** {@code first} and the watchers from its revision to before {@code endRevision}; at most {@code countMax}. */
    Set<Watch> sharing(Watch first, long endRevision, int countMax) {
        Set<Watch> found = new LinkedHashSet<>(List.of(first));
        for (Set<Watch> watches : byRevision.subMap(first.nextRevision(), endRevision).values()) {
            for (Watch watch : watches) {
                if (found.size() == countMax) {
                    return found;
                }
                found.add(watch);
            }
        }
        return found;
    }

    /** The lowest next revision; {@link Long#MAX_VALUE} without a watcher. */
    long oldestRevision() {
        return byRevision.isEmpty() ? Long.MAX_VALUE : byRevision.firstKey();
    }

    Set<Watch> all() {
        return places.keySet();
    }

    int count() {
        return places.size();
    }
}
