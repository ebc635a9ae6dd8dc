// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.network.LoopbackHub;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupLimits;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.lease.CommittedCommands;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.wal.WalConfig;
import io.jangada.wal.disk.MemoryDisk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/** Two members without ports, in virtual time. */
public final class VirtualPair {
    private static final int RECORD_BYTES_MAX = 1 << 14;

    private final VirtualEventLoops loops = new VirtualEventLoops();
    private final EventLoop wires = loop("wires");
    private final LoopbackHub hub = new LoopbackHub();
    private final MvccStore store = MvccStore.open(new MemoryBackend());
    private final LocalMember leader;
    private final LocalMember follower;

    /** Starts both members, and waits until one of them leads. */
    public VirtualPair() throws Exception {
        LocalMember one = start(1);
        LocalMember two = start(2);
        if (!loops.runUntil(() -> one.status().leader() != 0
                && one.status().leader() == two.status().leader(), Duration.ofSeconds(30))) {
            throw new AssertionError("no leader");
        }
        leader = one.status().isLeader() ? one : two;
        follower = one.status().isLeader() ? two : one;
    }

    private EventLoop loop(String name) {
        return loops.loop(name, thrown -> {
            throw new AssertionError(thrown);
        });
    }

    private LocalMember start(long id) throws Exception {
        RaftHost host = RaftHost.builder(1, id, Path.of("/member"))
                .disk(MemoryDisk.withWindowsRules())
                .wal(new WalConfig(1 << 16, RECORD_BYTES_MAX, 1 << 15))
                .network(hub.join(id, wires)).loops(loops).random(new SplittableRandom(id)).open();
        return new LocalMember(ServerConfig.builder("m", Path.of("/unused")).build(), 1, id, store,
                host.start(GroupConfig
                        .builder(1, GroupStart.NEW,
                                List.of(new Member(1, List.of()), new Member(2, List.of())))
                        .limits(GroupLimits.DEFAULT.withProposalBytesMax(RECORD_BYTES_MAX / 2))
                        .build(), new CommittedCommands()),
                loop("server-" + id), loops.clock(), loops.background(), loops.background());
    }

    /** The event loops of both members, with their clock. */
    public VirtualEventLoops loops() {
        return loops;
    }

    /** The first leader. */
    public LocalMember leader() {
        return leader;
    }

    /** The other member. */
    public LocalMember follower() {
        return follower;
    }
}
