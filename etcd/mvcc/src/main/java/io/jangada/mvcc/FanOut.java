// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import io.jangada.mvcc.Watch.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Offers some consecutive revisions to their watchers, within one task of the hub's loop. The ranges that cost least come first. When the
 * task has done enough work, it postpones the remaining watchers. So heavy watchers delay the others only briefly. Used once.
 */
final class FanOut {
    /** The work of one task, in bytes that listeners copy. */
    static final long WORK_BYTES_MAX = 4 << 20;
    /** The fixed work for a watcher and for each of its events, in the same unit. */
    private static final int WATCHER_BYTES = 1 << 10;
    private static final int EVENT_BYTES = 32;
    /** Ranges with about the same work keep the order of their first events. */
    private static final int SAME_WORK_BYTES = 64 << 10;
    /** Overlapping ranges list an event many times. Beyond this many entries, a range searches for its events when its turn comes. */
    static final int LISTED_MAX = 1 << 17;

    private final List<Event> events;
    private final long revision;
    private final long batchBytesMax;
    private final Map<WatchIndex.Group, Share> shares = new LinkedHashMap<>();
    private final List<Watch> declined = new ArrayList<>();
    private final List<Watch> postponed = new ArrayList<>();
    private long listedCount;
    private long workBytes;
    private long takenCount;

    /** The events of one range. */
    private final class Share {
        private final WatchIndex.Group group;
        private final List<Event> listed = new ArrayList<>();
        private int count;
        private long bytes = WATCHER_BYTES;

        Share(WatchIndex.Group group) {
            this.group = group;
        }

        void add(Event event) {
            if (listedCount++ < LISTED_MAX || count == 0) {
                listed.add(event);
            }
            count++;
            bytes += EVENT_BYTES + event.bytes();
        }

        long rank() {
            return bytes * group.watches.size() / SAME_WORK_BYTES;
        }

        List<Event> all() {
            if (listed.size() == count) {
                return List.copyOf(listed);
            }
            workBytes += (long) EVENT_BYTES * events.size();
            return events.stream().filter(event -> group.range.contains(event.keyValue().key()))
                    .toList();
        }
    }

    /** {@code events} are in order, and complete up to {@code revision}. */
    FanOut(List<Event> events, long revision, long batchBytesMax) {
        this.events = events;
        this.revision = revision;
        this.batchBytesMax = batchBytesMax;
    }

    /** Calls the listeners, which may change {@code index}. */
    void offerTo(WatchIndex index) {
        for (Event event : events) {
            index.forEach(event.keyValue().key(),
                    group -> shares.computeIfAbsent(group, Share::new).add(event));
        }
        List<Share> lightestFirst = new ArrayList<>(shares.values());
        lightestFirst.sort(Comparator.comparingLong(Share::rank));
        lightestFirst.forEach(this::offer);
    }

    private void offer(Share share) {
        List<Event> ofRange = null;
        for (Watch watch : List.copyOf(share.group.watches)) {
            if (workBytes >= WORK_BYTES_MAX) {
                watch.nextRevisionTo(share.listed.getFirst().revision());
                postponed.add(watch);
            } else {
                ofRange = ofRange == null ? share.all() : ofRange;
                offer(watch, ofRange);
            }
        }
    }

    private void offer(Watch watch, List<Event> ofRange) {
        workBytes += WATCHER_BYTES + (long) EVENT_BYTES * ofRange.size();
        boolean wantsAll = watch.request().suppressed().isEmpty()
                && watch.wants(ofRange.getFirst());
        List<Event> wanted = wantsAll ? ofRange : ofRange.stream().filter(watch::wants).toList();
        int begin = 0;
        // A listener may cancel the watcher while it handles an earlier batch.
        while (begin < wanted.size() && watch.state() != State.ENDED) {
            int end = batchEnd(wanted, begin);
            // Some clients resume after a batch's revision, so it must not cover events that are still to come.
            long complete = end == wanted.size() ? revision : wanted.get(end - 1).revision();
            int takenEnd = begin
                    + watch.offer(new WatchBatch(wanted.subList(begin, end), complete));
            for (; begin < takenEnd; begin++) {
                workBytes += wanted.get(begin).bytes();
                takenCount++;
            }
            if (takenEnd < end) {
                declined.add(watch);
                return;
            }
        }
    }

    private int batchEnd(List<Event> wanted, int begin) {
        long bytes = 0;
        int end = begin;
        while (end < wanted.size() && (bytes < batchBytesMax
                || wanted.get(end).revision() == wanted.get(end - 1).revision())) {
            bytes += wanted.get(end).bytes();
            end++;
        }
        return end;
    }

    /** The revision up to which all watchers have their events, unless they have declined or are postponed. */
    long revision() {
        return revision;
    }

    List<Watch> declined() {
        return declined;
    }

    /** The watchers that have got no offer, although their range has events. */
    List<Watch> postponed() {
        return postponed;
    }

    long takenCount() {
        return takenCount;
    }
}
