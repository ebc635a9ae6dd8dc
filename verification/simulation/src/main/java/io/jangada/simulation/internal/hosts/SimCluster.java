// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.hosts;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.model.Message;
import io.jangada.simulation.internal.kit.Testbed;
import io.jangada.wal.WalConfig;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The machines of a run, and the links between them. It shows each message to the {@link History} of its sender, and of its recipient. */
public final class SimCluster {
    public static final long ID = 1;
    public static final int SEGMENT_BYTES = 32 << 10;
    public static final int COMMAND_BYTES_MAX = 4 << 10;

    public final Testbed bed;
    public final Links links;
    /** The member IDs of the hosts, from 1 on. */
    public final List<Long> ids;
    /** By member ID, the machine that has the address. */
    private final Map<Long, Machine> addressed = new TreeMap<>();
    private final Map<Long, Integer> machineCounts = new TreeMap<>();
    private long commandCount;

    public SimCluster(Testbed bed, int hostCount) {
        this.bed = bed;
        ids = LongStream.rangeClosed(1, hostCount).boxed().toList();
        links = new Links(bed, ids);
        ids.forEach(id -> addressed.put(id, newMachine(id)));
        links.tap(new Links.Tap() {
            @Override
            public void sent(long from, long group, Message message) {
                machine(from).history(group).ifPresent(history -> history.sent(from, message));
            }

            @Override
            public void arrived(long group, Message message) {
                machine(message.to()).history(group).ifPresent(history -> history.arrived(message));
            }
        });
    }

    /** The limits of a log with segments of that size. */
    public static WalConfig wal(int segmentBytes) {
        return new WalConfig(segmentBytes, 2 * COMMAND_BYTES_MAX, segmentBytes / 2);
    }

    /** The machine that has the address of host {@code id}. */
    public Machine machine(long id) {
        return requireNonNull(addressed.get(id));
    }

    /** A further machine for host {@code id}, with an empty disk and without the address. */
    public Machine newMachine(long id) {
        return new Machine(id, machineCounts.merge(id, 1, Integer::sum), this);
    }

    /** Gives {@code next} the address of its host, and does not start it. The former machine may keep running. */
    public void switchTo(Machine next) {
        Machine former = machine(next.id);
        bed.tell(next + " takes the place of " + former);
        former.unplug();
        addressed.put(next.id, next);
        next.plugIn();
    }

    /** All commands of a run differ, so two histories never have equal states. */
    long nextCommandNumber() {
        return ++commandCount;
    }

    /** Crashes or partitions host {@code id}. */
    public void fail(long id) {
        if (bed.chance.once(2)) {
            machine(id).crash();
        } else {
            links.partition(id);
        }
    }

    /** The running members of {@code group}. */
    public List<SimMember> members(SimGroup group) {
        return ids.stream().flatMap(id -> machine(id).member(group).stream()).toList();
    }

    /** The members of {@code group} that believe that they lead, from the highest term down. */
    public Stream<SimMember> leaders(SimGroup group) {
        return members(group).stream().filter(member -> member.status().isLeader()).sorted(
                Comparator.comparingLong((SimMember member) -> member.status().term()).reversed());
    }

    public String describe(SimGroup group) {
        return ids.stream().map(this::machine)
                .map(machine -> machine.describe(group)
                        + (links.isPartitioned(machine.id) ? ", partitioned" : ""))
                .collect(Collectors.joining("; ", group + "; ", ""));
    }
}
