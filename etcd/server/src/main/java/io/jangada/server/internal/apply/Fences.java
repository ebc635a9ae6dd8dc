// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.AlarmType;

/**
 * The alarms by which a switch stops the writes of its source (ADR 27). A fence is a CORRUPT alarm for a member that does not exist: etcd
 * has no other way to refuse deletions and to keep its leases. The member ID has a mark of 16 bits, 24 bits of the target's cluster ID, and
 * 24 bits for the attempt. Pure functions.
 */
public final class Fences {
    private static final long MARK = 0x6d76; // "mv"
    private static final int PART_BITS = 24;
    private static final long PART = (1 << PART_BITS) - 1;

    private Fences() {}

    /** The fence of one attempt to switch to the cluster {@code target}. */
    public static AlarmMember of(long target, long attempt) {
        return AlarmMember.newBuilder().setAlarm(AlarmType.CORRUPT)
                .setMemberID((MARK << (2 * PART_BITS)) | ((target & PART) << PART_BITS)
                        | (attempt & PART))
                .build();
    }

    /** Whether {@code alarm} has the mark of a fence. The ID of one real member in 65,536 has it too. */
    public static boolean isFence(AlarmMember alarm) {
        return alarm.getAlarm() == AlarmType.CORRUPT
                && alarm.getMemberID() >>> (2 * PART_BITS) == MARK;
    }

    /** Whether {@code alarm} is the fence of a switch to the cluster {@code target}. */
    public static boolean leadsTo(long target, AlarmMember alarm) {
        return alarm.equals(of(target, attempt(alarm)));
    }

    /** The attempt that has raised {@code fence}. */
    public static long attempt(AlarmMember fence) {
        return fence.getMemberID() & PART;
    }
}
