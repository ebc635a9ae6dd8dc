// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.AlarmType;
import io.jangada.server.internal.apply.Fences;
import io.jangada.server.internal.text.ByteSizes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The size of a member's database, and the alarms that it has applied. The status of any etcd has these facts too. Immutable.
 *
 * @param bytes the size of the database that counts for the quota
 * @param quotaBytes its limit; 0 or less if there is none
 * @param wantedQuotaBytes the quota that would end the grace after an upgrade; 0 if the member needs no grace
 * @param currentBytes the part of the database that no compaction can free; empty unless the member compacts by size
 * @param alarms those of all members
 * @param names the names of all members by ID; a member that has not started has an empty one
 */
public record StoreFacts(long bytes, long quotaBytes, long wantedQuotaBytes,
        OptionalLong currentBytes, List<AlarmMember> alarms, Map<Long, String> names) {

    /** The ID in an alarm that names no member, as when no majority agrees on a hash. */
    private static final long NO_MEMBER = 0;
    private static final int FULL_PERCENT = 80;
    private static final String FREE_SPACE = "Compact the history (jangada compaction REVISION), then"
            + " run jangada defrag --cluster; or raise --quota-backend-bytes.";
    private static final String SIZE_MODE = " With --auto-compaction-mode=size, members compact by themselves.";
    private static final String DELETE_KEYS = "Delete keys, or raise --quota-backend-bytes. With --auto-compaction-mode=size,"
            + " writes fail once the current keys fill the quota.";

    /** Copies the collections. */
    public StoreFacts {
        alarms = List.copyOf(alarms);
        names = Map.copyOf(names);
    }

    /** The facts of a member that needs no grace, and does not compact by size. */
    public StoreFacts(long bytes, long quotaBytes, List<AlarmMember> alarms,
            Map<Long, String> names) {
        this(bytes, quotaBytes, 0, OptionalLong.empty(), alarms, names);
    }

    /** What is wrong with the member {@code name}. The findings for alarms have the same words on all members. */
    public List<Finding> judge(String name) {
        List<Finding> found = new ArrayList<>();
        long neededBytes = currentBytes.orElse(bytes);
        if (quotaBytes > 0 && 100.0 * neededBytes / quotaBytes >= FULL_PERCENT) {
            found.add(Finding.warning(Check.SPACE, name + " uses " + ByteSizes.text(neededBytes)
                    + " of its quota of " + ByteSizes.text(quotaBytes)
                    + (currentBytes.isPresent() ? " for current keys" : ""), spaceAdvice()));
        }
        alarms.stream().filter(alarm -> alarm.getAlarm() != AlarmType.NONE).map(this::alarm)
                .forEach(found::add);
        return found;
    }

    private String spaceAdvice() {
        if (wantedQuotaBytes == 0) {
            return currentBytes.isPresent() ? DELETE_KEYS : FREE_SPACE + SIZE_MODE;
        }
        return "Since the upgrade, the quota counts uncompressed bytes; writes are still accepted for now. Raise"
                + " --quota-backend-bytes to " + wantedQuotaBytes
                + " or more on all members, or"
                + " compact the history until half of the quota is free.";
    }

    private Finding alarm(AlarmMember alarm) {
        if (Fences.isFence(alarm) && !names.containsKey(alarm.getMemberID())) {
            return Finding.problem(Check.ALARMS,
                    "jangada migrate switch has blocked writes to this cluster",
                    "Run the switch again to finish the migration, or add --abort to keep using this cluster. Do"
                            + " not disarm the alarm.");
        }
        String fact = alarm.getAlarm() + " on " + subject(alarm);
        if (alarm.getAlarm() == AlarmType.NOSPACE) {
            return Finding.problem(Check.ALARMS, fact + ": the cluster refuses writes",
                    currentBytes.isPresent()
                            ? "Set --auto-compaction-mode=size on all members. Then run jangada alarm disarm: that mode"
                                    + " clears no alarm, and compacts nothing during one."
                            : FREE_SPACE + " Then run jangada alarm disarm." + SIZE_MODE);
        }
        if (alarm.getAlarm() == AlarmType.UNRECOGNIZED) {
            return Finding.warning(Check.ALARMS,
                    "an alarm of the unknown type " + alarm.getAlarmValue() + " is raised on "
                            + subject(alarm),
                    "Resolve any other alarms first. Then run jangada alarm disarm, which clears all alarms.");
        }
        if (alarm.getMemberID() == NO_MEMBER) {
            return Finding.problem(Check.ALARMS,
                    fact + ": the alarm names no member, and the cluster refuses writes",
                    "Keep all data directories. A corruption check raises this alarm when no majority of the"
                            + " members has the same data. Restore a backup, unless the alarm was raised by hand.");
        }
        return Finding.problem(Check.ALARMS,
                fact + ": its data differs from the other members' data",
                canRebuild(alarm.getMemberID())
                        ? "Keep the other members running. Stop that member, move its data directory away, and start it again."
                                + " Then run jangada alarm disarm."
                        : "The member cannot be rebuilt from its peers, because no majority is known to have"
                                + " correct data. Keep all data directories, and restore a backup.");
    }

    private String subject(AlarmMember alarm) {
        return alarm.getMemberID() == NO_MEMBER ? "the cluster" : name(alarm.getMemberID());
    }

    private boolean canRebuild(long id) {
        long sound = names.keySet().stream()
                .filter(other -> !names.getOrDefault(other, "").isEmpty() && alarms.stream()
                        .noneMatch(alarm -> alarm.getAlarm() == AlarmType.CORRUPT
                                && alarm.getMemberID() == other))
                .count();
        return names.containsKey(id) && sound > names.size() / 2;
    }

    /** The name of the member {@code id}; its ID if it has none. */
    public String name(long id) {
        String name = names.getOrDefault(id, "");
        return name.isEmpty() ? Long.toHexString(id) : name;
    }
}
