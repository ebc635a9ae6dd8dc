// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.group;

import io.jangada.raft.RaftConfig;
import io.jangada.raft.RaftTracer;
import io.jangada.raft.ReadOnlyMode;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.host.HostParts;
import io.jangada.raftnode.loops.ApplyLoop;
import io.jangada.raftnode.membership.Fence;
import io.jangada.raftnode.membership.GroupPeers;
import io.jangada.raftnode.membership.Standing;
import io.jangada.raftnode.snapshots.Snapshots;
import io.jangada.raftnode.storage.GroupStorage;
import io.jangada.raftnode.trace.Timeline;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The objects that the parts of a group on this member share. Immutable.
 *
 * @param config the group's configuration
 * @param host the objects that all groups share
 * @param storage the log, as the core reads it; for the node loop
 * @param snapshots the group's snapshots
 * @param peers the members' addresses
 * @param standing this member's leader, role and membership in the group
 * @param fence keeps out the messages of other generations
 * @param timeline the steps of the latest requests
 * @param laziness whether this member may learn of commits late
 * @param nodeLoop the host's node loop; drops tasks after the group has stopped
 * @param applyLoop the group's apply loop; drops tasks after the group has stopped
 * @param failed stops the group for good; any thread
 */
public record GroupParts(GroupConfig config, HostParts host, GroupStorage storage,
        Snapshots snapshots,
        GroupPeers peers, Standing standing, Fence fence, Timeline timeline, Laziness laziness,
        Executor nodeLoop,
        ApplyLoop applyLoop,
        Consumer<Throwable> failed) {

    /** The entry before the first one in the log of a new group. */
    public static final EntryId BOOTSTRAP = new EntryId(1, 1);

    /**
     * The entries on their way to a follower. They may come from the disk, so the log's limit does not bound them. With one more command,
     * they still fit into the network's queue.
     */
    private static final long INFLIGHT_BYTES_MAX = Math.min(32L << 20,
            Runtime.getRuntime().maxMemory() / 8);
    /** The entries that wait for a follower's disk. */
    private static final long UNSTABLE_BYTES_MAX = Math.min(256L << 20,
            Runtime.getRuntime().maxMemory() / 4);

    public long memberId() {
        return host.memberId();
    }

    /** The members that this one knows, perhaps itself included; any thread. The caller may change the set. */
    public Set<Long> members() {
        Set<Long> members = GroupPeers.ids(standing.confState());
        if (members.isEmpty()) {
            config.members().forEach(one -> members.add(one.id()));
        }
        return members;
    }

    /**
     * The term and the commit index that are durable here. The log may be longer, and become shorter again: the leader of this term may
     * replace entries of an earlier one. Node loop.
     */
    public EntryId durable() {
        HardState hardState = storage.initialState().hardState();
        return new EntryId(hardState.term(), Math.min(hardState.commit(), storage.lastIndex()));
    }

    /**
     * The configuration of the core, for a state machine that has applied all entries up to
     * {@code appliedIndex}. Called by the thread that starts the group.
     */
    public RaftConfig coreConfig(long appliedIndex, RaftTracer tracer) {
        return RaftConfig.builder(memberId(), storage,
                new SplittableRandom(host.random().nextLong()))
                .electionTimeoutTicks(config.electionTimeoutTicks())
                .heartbeatTicks(config.heartbeatTicks())
                .appliedIndex(appliedIndex)
                .asyncStorageWrites(true)
                .preVote(config.preVote())
                .maxMessageBytes(config.limits().appendBytesMax())
                .maxInflightBytes(Math.max(INFLIGHT_BYTES_MAX, config.limits().appendBytesMax()))
                .maxUnstableBytes(UNSTABLE_BYTES_MAX)
                .readOnly(config.readOnly())
                .leasePromiseNanos(leasePromiseNanos())
                .tracer(timeline.tracer(tracer))
                .build();
    }

    /*
     * The time for which a member that has heard its leader votes for no other: an election
     * timeout; 0 without leases.
     */
    private long leasePromiseNanos() {
        return config.readOnly() == ReadOnlyMode.LEASE
                ? config.tick().toNanos() * config.electionTimeoutTicks()
                : 0;
    }

    /** Wakes the group, for work that needs ticks but has not come through {@link #nodeLoop}. Any thread. */
    public void wake() {
        nodeLoop.execute(() -> {});
    }

    /** Sends a message to a peer; a snapshot with its file. */
    public void send(Message message) {
        timeline.sent(message);
        if (message instanceof Message.InstallSnapshot install) {
            snapshots.send(install);
        } else {
            host.network().send(config.group(), fence.outgoing(message));
        }
    }
}
