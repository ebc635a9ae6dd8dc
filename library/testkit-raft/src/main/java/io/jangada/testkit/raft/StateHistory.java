// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit.raft;

import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.status.internal.StateChecksums;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The checksums of a group's states by index. Each member must have the same state there, also when it replays its log. The members' own
 * comparison would add messages and timers, and so change the run of a seed. For one thread.
 */
final class StateHistory {
    /** A growing state costs more with each entry. After so many bytes or states, only the last states of a test are compared. */
    private static final long BYTES_MAX = 64 << 20;
    private static final int COUNT_MAX = 100_000;

    /** Two versions of a program may write the same state in different ways. */
    private record Position(int version, long index) {}

    private record Seen(long member, long checksum) {}

    private final long group;
    private final Map<Position, Seen> seen = new HashMap<>();
    private final Map<Long, Long> checkedIndexes = new HashMap<>();
    private long bytes;
    private boolean isOver;

    StateHistory(long group) {
        this.group = group;
    }

    void stop() {
        isOver = true;
    }

    boolean isOver() {
        return isOver;
    }

    void forget(long member) {
        checkedIndexes.remove(member);
    }

    /** Throws an {@link AssertionError} at the first difference. Call it between two tasks of the cluster. */
    void check(RaftNode<?> node, StateMachine<?> machine, boolean isLast) {
        if (isOver || (!isLast && (bytes > BYTES_MAX || seen.size() > COUNT_MAX))) {
            return;
        }
        RaftStatus status = node.status();
        if (status.stopped()
                || status.applied() == checkedIndexes.getOrDefault(status.memberId(), 0L)
                || !node.snapshotProgress().isEmpty()) {
            return;
        }
        checkedIndexes.put(status.memberId(), status.applied());
        checksum(machine).ifPresent(checksum -> {
            Seen first = seen.putIfAbsent(new Position(node.details().version(), status.applied()),
                    new Seen(status.memberId(), checksum));
            if (first != null && first.checksum() != checksum) {
                isOver = true;
                throw new AssertionError("in group " + group + ", the state of member "
                        + status.memberId() + " after index " + status.applied()
                        + " differs from the one that member " + first.member()
                        + " had at that index. Does the state machine use a clock, random numbers, or the order of"
                        + " a HashSet or a HashMap?"
                        + " If only the bytes of its snapshots differ, write the contents in sorted order, or call"
                        + " RaftCluster.stopComparing");
            }
        });
    }

    private OptionalLong checksum(StateMachine<?> machine) {
        try (StateSnapshot state = machine.snapshot()) {
            return OptionalLong.of(StateChecksums.of(out -> {
                DataOutputStream counted = new DataOutputStream(out);
                state.writeTo(counted);
                bytes += counted.size();
            }));
        } catch (IOException | RuntimeException _) { // A test may leave snapshots out, or make them fail.
            return OptionalLong.empty();
        }
    }
}
