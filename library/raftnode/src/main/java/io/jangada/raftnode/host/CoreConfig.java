// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raft.RaftConfig;
import io.jangada.raft.RaftTracer;
import io.jangada.raft.ReadOnlyMode;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.log.GroupLoader;
import java.util.SplittableRandom;

/** Translates the configuration of a group into that of its core. */
final class CoreConfig {
    /**
     * The entries on their way to a follower. They may come from the disk, so the log's limit does not bound them. With one more command,
     * they still fit into the network's queue.
     */
    private static final long INFLIGHT_BYTES_MAX = Math.min(32L << 20,
            Runtime.getRuntime().maxMemory() / 8);
    /** The entries that wait for a follower's disk. */
    private static final long UNSTABLE_BYTES_MAX = Math.min(256L << 20,
            Runtime.getRuntime().maxMemory() / 4);

    private CoreConfig() {}

    static RaftConfig of(GroupConfig config, long memberId, GroupLoader.Loaded loaded,
            long seed, RaftTracer tracer) {
        return RaftConfig.builder(memberId, loaded.storage(), new SplittableRandom(seed))
                .electionTimeoutTicks(config.electionTimeoutTicks())
                .heartbeatTicks(config.heartbeatTicks())
                .appliedIndex(loaded.applied().index())
                .asyncStorageWrites(true)
                .preVote(config.preVote())
                .maxMessageBytes(config.limits().appendBytesMax())
                .maxInflightBytes(Math.max(INFLIGHT_BYTES_MAX, config.limits().appendBytesMax()))
                .maxUnstableBytes(UNSTABLE_BYTES_MAX)
                .readOnly(config.readOnly())
                .leasePromiseNanos(leasePromiseNanos(config))
                .tracer(tracer)
                .build();
    }

    /* The time for which a member that has heard its leader votes for no other: an election timeout; 0 without leases. */
    private static long leasePromiseNanos(GroupConfig config) {
        return config.readOnly() == ReadOnlyMode.LEASE
                ? config.tick().toNanos() * config.electionTimeoutTicks()
                : 0;
    }
}
