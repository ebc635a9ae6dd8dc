// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import io.jangada.mvcc.MvccStore;
import io.jangada.network.LoopbackHub;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupLimits;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.server.config.AutoCompaction;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.apply.ApplyResult;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.wal.WalConfig;
import io.jangada.wal.disk.MemoryDisk;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;

/** A cluster of one member without ports, in virtual time. */
public final class VirtualMember {
    private static final int RECORD_BYTES_MAX = 1 << 14;

    private final VirtualEventLoops loops = new VirtualEventLoops();
    private final EventLoop loop = loop("server");
    private final ApplyPause applyPause = new ApplyPause(loops);
    private final long quotaBytes;
    private AutoCompaction compaction = new AutoCompaction.Off();

    /** A member with the default quota. */
    public VirtualMember() {
        this(ServerConfig.DEFAULT_QUOTA_BYTES);
    }

    /** A member with another quota. */
    public VirtualMember(long quotaBytes) {
        this.quotaBytes = quotaBytes;
    }

    /** Sets the automatic compaction of the members that start from now on. */
    public void compactBy(AutoCompaction rule) {
        compaction = rule;
    }

    private EventLoop loop(String name) {
        return loops.loop(name, thrown -> {
            throw new AssertionError(thrown);
        });
    }

    /** All event loops of the member, with their clock. */
    public VirtualEventLoops loops() {
        return loops;
    }

    /** Pauses the apply loops. */
    public ApplyPause applyPause() {
        return applyPause;
    }

    /** The event loop of the services. */
    public EventLoop loop() {
        return loop;
    }

    /** Starts the member. {@code machine} applies the committed entries; reads use {@code store}. */
    public LocalMember start(MvccStore store, StateMachine<ApplyResult> machine)
            throws Exception {
        return startAmong(List.of(1L), store, machine);
    }

    /** Starts the member as the first of {@code members}. The others do not run, so there is no leader. */
    public LocalMember startAmong(List<Long> members, MvccStore store,
            StateMachine<ApplyResult> machine) throws Exception {
        return startOn(new LoopbackHub(), 1, members, store, machine);
    }

    /** Starts the member {@code id} of {@code members}. All members that run on {@code hub} share the virtual time. */
    public LocalMember startOn(LoopbackHub hub, long id, List<Long> members, MvccStore store,
            StateMachine<ApplyResult> machine) throws Exception {
        RaftHost host = RaftHost.builder(1, id, Path.of("/member"))
                .disk(MemoryDisk.withWindowsRules())
                .wal(new WalConfig(1 << 16, RECORD_BYTES_MAX, 1 << 15))
                .network(hub.join(id, loop("wires"))).loops(applyPause)
                .random(new SplittableRandom(id)).open();
        return new LocalMember(
                ServerConfig.builder("m", Path.of("/unused")).quotaBackendBytes(quotaBytes)
                        .autoCompaction(compaction).build(),
                1, id, store,
                host.start(GroupConfig
                        .builder(1, GroupStart.NEW,
                                members.stream().map(one -> new Member(one, List.of())).toList())
                        .limits(GroupLimits.DEFAULT.withProposalBytesMax(RECORD_BYTES_MAX / 2))
                        .build(), machine),
                loop, loops.clock(), loops.background(), loops.background());
    }
}
