// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.internal.StandbyRecord;
import io.jangada.server.internal.apply.Fences;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.reader.Side;
import java.util.ArrayList;
import java.util.List;

/**
 * The part that one cluster has in a move, as the cluster itself tells it.
 *
 * @param record for an etcd, what its {@link EtcdGuard} says
 */
record Standing(long id, boolean isJangada, List<AlarmMember> alarms, StandbyRecord record,
        long revision) {
    /** A cluster begins to follow before it loses its fence. So this reads the alarms first, or it could miss both. */
    static Standing of(Side side) {
        return new Standing(side.clusterId(), side.isJangada(), side.alarms(), record(side),
                side.revision());
    }

    static StandbyRecord record(Side side) {
        return side.isJangada() ? side.standby().getRecord() : EtcdGuard.record(side);
    }

    List<AlarmMember> fences() {
        return alarms.stream().filter(Fences::isFence).toList();
    }

    boolean isFenced() {
        return !fences().isEmpty();
    }

    boolean follows() {
        return record.getSource() != 0;
    }

    /** Whether no move keeps writers out. Another alarm may still do that. */
    boolean isOpen() {
        return !isFenced() && !follows();
    }

    boolean acceptsWrites() {
        return isOpen() && alarms.isEmpty();
    }

    boolean isFilling() {
        return !record.getFilledTo().isEmpty();
    }

    /** Whether {@code follow} has run since this standby last accepted writes. */
    boolean hasFollowed() {
        return record.getHasCopiedUsers() || record.hasSourceMembers();
    }

    /** Whether a switch has used this cluster as its arbiter. A restore loses that. The first {@code follow} counts one attempt too. */
    boolean hasSwitched() {
        return record.getAttempt() > 1;
    }

    boolean isNew() {
        return revision == 1 && !hasSwitched();
    }

    /** Whether this cluster is closed for the sake of a cluster that is not {@code other}. */
    boolean isTiedToAnotherThan(Standing other) {
        return (follows() && record.getSource() != other.id)
                || fences().stream().anyMatch(fence -> !Fences.leadsTo(other.id, fence));
    }

    /** The alarms that are no fences, in words. */
    List<String> otherAlarms() {
        return alarms.stream().filter(alarm -> !Fences.isFence(alarm))
                .map(alarm -> "has " + alarm.getAlarm() + " on member "
                        + GoText.id(alarm.getMemberID()))
                .toList();
    }

    /** What the cluster does with writes, in words. */
    String access() {
        List<String> parts = new ArrayList<>(otherAlarms());
        if (isFenced()) {
            parts.add("is closed by a fence");
        }
        if (follows()) {
            parts.add("follows cluster " + GoText.id(record.getSource())
                    + (isFilling() ? " (a snapshot is filling it)" : ""));
        }
        return parts.isEmpty() ? "accepts writes" : String.join(" and ", parts);
    }
}
