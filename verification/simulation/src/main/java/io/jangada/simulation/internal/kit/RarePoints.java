// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.kit;

import io.jangada.checker.history.Response;
import io.jangada.raftnode.ChangeRefusal;
import io.jangada.simulation.Fault;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Counts how often a run reached each rare point. Code behind a point that no run reaches is not
 * tested. Belongs to one thread.
 */
public final class RarePoints {
    /** The kinds of messages. Each is combined with each {@link Fate}. */
    public enum Kind {
        APPEND, APPEND_ANSWER, REJECT, HEARTBEAT, HEARTBEAT_ANSWER, VOTE, PRE_VOTE, SNAPSHOT, HAND_OVER, PROPOSAL, READ, NOTE
    }

    /** The ways in which a message can fail to arrive normally. */
    public enum Fate {
        LOST, CUT, BROKEN, LATE, TWICE
    }

    /** The role of the member that a fault hits. */
    public enum Target {
        LEADER, FOLLOWER, LEARNER
    }

    /** The rare points that are not combinations. */
    public enum Point {
        PRE_VOTE_GRANTED, PRE_VOTE_REFUSED, VOTE_GRANTED, VOTE_REFUSED, VOTE_IN_A_HAND_OVER, REJECT_WITH_A_HINT, REJECT_OF_AN_EMPTY_LOG, APPEND_OF_AN_EARLIER_TERM, APPEND_OF_MANY, CHANGE_FORWARDED, READ_OF_A_QUORUM, SNAPSHOT_TAKEN, SNAPSHOT_INSTALLED, SNAPSHOT_SENT_FOR_A_LEADER, DISK_FULL, DISK_WITH_ROOM_AGAIN, DISK_SLOW, REMOVED_BY_A_PEER, JOINT, STARTS_WITHOUT_ITS_VOTE, CRASH_WHILE_STARTING, START_REFUSED, CRASH_IN_A_WRITE, DISK_ENDS_A_MEMBER, LOG_SET_ASIDE, PARTITION_OF_ALL, PARTITION_TO_ONE, PARTITION_FROM_ONE, PARTITION_WITH_A_BRIDGE, LEADER_CUT_OFF, PARTITION_WHILE_JOINT, CRASH_WHILE_JOINT, HANDED_OVER, HAND_OVER_REFUSED, HAND_OVER_TOO_LATE, UNKNOWN, UNKNOWN_BUT_APPLIED, UNKNOWN_AND_APPLIED_LATER, UNKNOWN_AND_NEVER_APPLIED, TXN_SUCCEEDED, TXN_FAILED, LEASE_EXPIRED, WATCH_DECLINED, WATCH_RESUMED, WATCH_COMPACTED, WENT_BACK, WENT_BACK_TOO_LATE, VERSION_RAISED, TOO_LARGE_TO_PROPOSE, TOO_LARGE_WHEN_APPLIED, RESTORED_FROM_A_BACKUP, RESTORED_FROM_A_SURVIVOR, RESTORED_WITH_A_BUMP, FORCED, CRASH_WHILE_FORCING, BEGUN_TWICE, SURVIVOR_WITH_UNCOMMITTED_ENTRIES, WAITS_FOR_FOUNDERS, OLD_MEMBER_REFUSED, OLD_MEMBER_SUPERSEDED, BUFFER_FULL, SLOW_STATE_MACHINE, ENTRIES_READ_BACK, LOG_REWRITTEN, CRASH_IN_A_REWRITE, SECOND_GROUP_FAILS, INTERRUPT_FLAG_LEFT, LINKS_FLAP, MINORITY_HEARS_A_FALSE_GONE, ALL_HEAR_A_FALSE_GONE, KILLED_LEADER_REPLACED, SERVER_GROUP_SLEEPS, CALL_WAKES_A_SHARD, SHARD_INSTALLS_A_SNAPSHOT, SHARD_STOPPED_ON_ONE_HOST, SHARD_MOVED, SHARD_NUMBER_USED_AGAIN
    }

    /** A kind of request that changes the membership. */
    public enum Change {
        ADD_LEARNER, ADD_VOTER, PROMOTE, REMOVE, REPLACE
    }

    private static final class Count {
        private long value;
    }

    private static final SortedSet<String> ALL = names();
    private final SortedMap<String, Long> counts = new TreeMap<>();
    /**
     * The counts by enum constant. Building a name each time would be slow, because some points are
     * reached with every other message.
     */
    private final Map<Point, Count> points = new EnumMap<>(Point.class);
    private final Map<Kind, Map<Fate, Count>> fates = new EnumMap<>(Kind.class);

    public RarePoints() {}

    private static SortedSet<String> names() {
        SortedSet<String> all = new TreeSet<>();
        for (Point point : Point.values()) {
            all.add(words(point));
        }
        for (Kind kind : Kind.values()) {
            for (Fate fate : Fate.values()) {
                if (fate != Fate.TWICE || (kind != Kind.PROPOSAL && kind != Kind.NOTE)) {
                    all.add(words(kind) + " " + words(fate));
                }
            }
        }
        for (Fault fault : List.of(Fault.CRASH, Fault.KILL, Fault.PAUSE, Fault.SUSPEND,
                Fault.DELAY,
                Fault.SLOW_DISK,
                Fault.FAILED_DISK, Fault.FULL_DISK, Fault.DAMAGE, Fault.WIPE, Fault.ROLL_BACK,
                Fault.LOST_WRITE, Fault.MISDIRECTED_WRITE, Fault.READ_ERROR, Fault.LOST_FILE)) {
            for (Target target : Target.values()) {
                all.add(words(fault) + " of a " + words(target));
            }
        }
        for (Outage outage : Outage.values()) {
            all.add(words(outage) + " of a sleeping leader");
        }
        for (Change change : Change.values()) {
            all.add(words(change) + " done");
            all.add(words(change) + " refused");
        }
        for (ChangeRefusal refusal : ChangeRefusal.values()) {
            all.add("change refused: " + words(refusal));
        }
        for (Response.Reason reason : Response.Reason.values()) {
            all.add("request refused: " + words(reason));
        }
        return Collections.unmodifiableSortedSet(all);
    }

    private static String words(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /** The names of all points. */
    public static SortedSet<String> all() {
        return ALL;
    }

    public void see(Point point) {
        points.computeIfAbsent(point, _ -> new Count()).value++;
    }

    public void see(Kind kind, Fate fate) {
        fates.computeIfAbsent(kind, _ -> new EnumMap<>(Fate.class))
                .computeIfAbsent(fate, _ -> new Count()).value++;
    }

    public void see(Fault fault, Target target) {
        see(words(fault) + " of a " + words(target));
    }

    public void see(Outage outage) {
        see(words(outage) + " of a sleeping leader");
    }

    public void done(Change change) {
        see(words(change) + " done");
    }

    public void refused(Change change, ChangeRefusal reason) {
        see(words(change) + " refused");
        see("change refused: " + words(reason));
    }

    public void refused(Response.Reason reason) {
        see("request refused: " + words(reason));
    }

    private void see(String name) {
        counts.merge(checked(name), 1L, Long::sum);
    }

    private static String checked(String name) {
        if (!ALL.contains(name)) {
            throw new IllegalArgumentException("no point of the list: " + name);
        }
        return name;
    }

    /** Returns how often the run reached each point. Points that it did not reach are left out. */
    public SortedMap<String, Long> counts() {
        SortedMap<String, Long> all = new TreeMap<>(counts);
        points.forEach((point, count) -> all.put(words(point), count.value));
        fates.forEach((kind, counted) -> counted.forEach((fate, count) -> all
                .put(checked(words(kind) + " " + words(fate)), count.value)));
        return Collections.unmodifiableSortedMap(all);
    }
}
