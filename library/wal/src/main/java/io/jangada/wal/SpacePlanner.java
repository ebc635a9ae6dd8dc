// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import static java.util.Objects.requireNonNull;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides how the log frees space (ADR 15). Segments go only in their order, and a group <em>holds</em> a segment that has its live
 * entries.
 *
 * <ul>
 * <li><b>Delete</b> the oldest segments that no group holds.
 * <li><b>Snapshot:</b> ask the holders of all segments beyond the limit to release them. The smallest holders are cheaper to copy.
 * <li><b>Copy</b> the holders of the oldest segments into a new one, if that frees four times their size.
 * </ul>
 *
 * <p>So the planner need not know the state of a group. If one does not release its entries, the others empty the segments behind it, until
 * its copy pays. The closed segments take at most the limit, four times the entries of such groups, and four segments.
 *
 * <p>Belongs to the log's thread.
 */
final class SpacePlanner {
    /** A copy must free this multiple of its size. So the log spends at most a fifth of its writes on copies. */
    private static final int GAIN_MIN = 4;
    /** Copies block the log. Below the limit, it spreads those that free the oldest segment over so many new ones. */
    private static final int SPREAD_SEGMENTS = 3;
    /** The groups that are spared a snapshot have at most this fraction of the limit together. */
    private static final int SPARED_DIVISOR = 64;

    /** The closed segments may exceed the limit by so many segments, whatever the groups hold. */
    private static final int SLACK_SEGMENTS = 4;

    private final LogContent content;
    private final long segmentBytes;
    /** By group, at how many new segments in a row the log could not read it. */
    private final Map<Long, Integer> unreadable = new TreeMap<>();
    private long closedBytesMax = Long.MAX_VALUE;
    private @Nullable SpaceListener listener;
    private int spreadCount;
    private boolean lacksRoom;
    private boolean hasChanged = true;

    SpacePlanner(LogContent content, long segmentBytes) {
        this.content = content;
        this.segmentBytes = segmentBytes;
    }

    void limit(long bytesMax, SpaceListener told) {
        closedBytesMax = bytesMax;
        listener = told;
        hasChanged = true;
    }

    /** Forgets the segments that no group holds, and returns them. */
    List<Segment> takeDeletions() {
        List<Segment> unneeded = content.takeUnneeded();
        if (!unneeded.isEmpty()) {
            spreadCount = 0;
            hasChanged = true;
        }
        return unneeded;
    }

    /** Tells the listener what the groups must do, if the segments have changed since the last call. */
    void askGroups() {
        SpaceListener told = listener;
        if (told == null || !hasChanged) {
            return;
        }
        hasChanged = false;
        Map<Long, Long> holders = holdersBeyondLimit();
        unreadable.forEach(
                (group, count) -> told.unreadable(group, count > 1 && holders.containsKey(group)));
        long sparedBytes = lacksRoom
                ? 0
                : Math.min(closedBytesMax / SPARED_DIVISOR, segmentBytes / GAIN_MIN);
        for (StoredGroup group : holders.keySet().stream().map(content::group)
                .sorted(Comparator.comparingLong(StoredGroup::bytes)).toList()) {
            sparedBytes -= group.bytes();
            if (sparedBytes <= 0) {
                told.release(group.group(), requireNonNull(holders.get(group.group())));
            }
        }
    }

    /** The groups, each with the index that its mark must reach. */
    private Map<Long, Long> holdersBeyondLimit() {
        Map<Long, Long> holders = new TreeMap<>();
        long bytes = content.closedBytes();
        for (LogContent.ClosedSegment old : content.closedSegments()) {
            if (bytes > closedBytesMax) {
                content.holders(old)
                        .forEach((group, index) -> holders.merge(group, index, Math::max));
                bytes -= old.segment().header().fileBytes();
            }
        }
        return holders;
    }

    /**
     * Whether the log is beyond its bound, so that the copies cannot wait for a full segment. A large group has then released its
     * entries, and small ones still hold the segments.
     */
    boolean areCopiesOverdue() {
        long beyondBytes = content.closedBytes() - closedBytesMax;
        long allowedBytes = SLACK_SEGMENTS * segmentBytes;
        if (beyondBytes <= allowedBytes || lacksRoom || !unreadable.isEmpty()) {
            return false;
        }
        Set<Long> counted = new HashSet<>();
        long passedBytes = 0;
        for (LogContent.ClosedSegment old : content.closedSegments()) {
            if (passedBytes < beyondBytes && allowedBytes < beyondBytes) {
                passedBytes += old.segment().header().fileBytes();
                for (long group : content.holders(old).keySet()) {
                    allowedBytes += counted.add(group)
                            ? GAIN_MIN * content.group(group).bytes()
                            : 0;
                }
            }
        }
        return allowedBytes < beyondBytes;
    }

    /** Chooses the copies for the next segment. The newest closed segment does not count: the next marks usually free it. */
    Rewrite chooseCopies() {
        hasChanged = true;
        lacksRoom = false;
        unreadable.keySet().removeIf(group -> Rewrite.canRead(content.group(group)));
        unreadable.replaceAll((_, count) -> count + 1);
        List<LogContent.ClosedSegment> closed = content.closedSegments();
        Set<Long> holders = new LinkedHashSet<>();
        long gain = 0;
        long gainMax = 0;
        int leastCount = 0;
        int bestCount = 0;
        for (LogContent.ClosedSegment old : closed.subList(0, Math.max(0, closed.size() - 1))) {
            Set<Long> its = content.holders(old).keySet();
            if (!Collections.disjoint(its, unreadable.keySet())) {
                break;
            }
            gain += old.segment().header().fileBytes();
            for (long group : its) {
                gain -= holders.add(group) ? GAIN_MIN * content.group(group).bytes() : 0;
            }
            if (gain > gainMax) {
                gainMax = gain;
                bestCount = holders.size();
                leastCount = leastCount == 0 ? bestCount : leastCount;
            }
        }
        return share(holders.stream().limit(bestCount).map(content::group).toList(), leastCount);
    }

    /* The first `leastCount` groups make the smallest copy that pays. Further ones follow while they fit into half a segment. */
    private Rewrite share(List<StoredGroup> groups, int leastCount) {
        if (groups.isEmpty()) {
            return Rewrite.NONE;
        }
        int parts = content.closedBytes() > closedBytesMax
                ? 1
                : Math.max(1, SPREAD_SEGMENTS - spreadCount++);
        long dueBytes = groups.stream().limit(leastCount).mapToLong(Rewrite::bytes).sum() / parts;
        int count = 0;
        long bytes = 0;
        while (count < groups.size() && (bytes < dueBytes
                || bytes + Rewrite.bytes(groups.get(count)) <= segmentBytes / 2)) {
            bytes += Rewrite.bytes(groups.get(count++));
        }
        return new Rewrite(groups.subList(0, count));
    }

    /** Records that the disk had no room for the copies. */
    void lackedRoom() {
        lacksRoom = true;
    }

    /** Finds the groups for which {@code rewrite} has failed. A bad sector may hit several. */
    void failedToRead(Rewrite rewrite) {
        rewrite.groups().stream().filter(group -> !Rewrite.canRead(group))
                .forEach(group -> unreadable.put(group.group(), 1));
    }
}
