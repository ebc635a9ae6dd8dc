// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.network.LoopbackHub;
import io.jangada.network.Network;
import io.jangada.raft.BasicStatus;
import io.jangada.raft.RaftConfig;
import io.jangada.raft.RawNode;
import io.jangada.raft.Status;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.storage.MemoryStorage;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.raftnode.loops.GroupClock;
import io.jangada.raftnode.peers.AddressBook;
import io.jangada.raftnode.peers.AddressFile;
import io.jangada.raftnode.peers.Heartbeats;
import io.jangada.raftnode.peers.PeerHealth;
import io.jangada.raftnode.peers.Peers;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Member 1 of three, as a part sees it. It has no threads, and only collects the effects. */
public final class TestGroup implements CoreView {
    public final VirtualEventLoops loops = new VirtualEventLoops();
    public final EventLoop nodeLoop = loops.loop("node", thrown -> {
        throw new AssertionError(thrown);
    });
    public final List<GroupEffect> effects = new ArrayList<>();
    private final RawNode core;
    public final Heartbeats heartbeats;
    public final Group group;

    public TestGroup() {
        ConfState voters = ConfState.ofVoters(List.of(1L, 2L, 3L));
        core = new RawNode(RaftConfig
                .builder(1, MemoryStorage.withConfState(voters), new SplittableRandom(1))
                .asyncStorageWrites(true).build());
        Network network = new LoopbackHub().join(1, Runnable::run);
        Peers peers = new Peers(1, network, new AddressBook(1, network,
                AddressFile.ofHost(new MemoryDisk(), Path.of("/peers")), _ -> {}),
                loops.clock());
        heartbeats = new Heartbeats(peers, nodeLoop, new GroupClock(loops.clock()), 1,
                (_, _) -> {});
        group = new Group(
                GroupConfig.builder(1, GroupStart.JOIN, List.of(new Member(1, List.of()))).build(),
                1, this, new AppliedState(new EntryId(1, 1), voters),
                new PeerHealth(1, peers, heartbeats, _ -> true), newHistory(), entry -> entry,
                loops.clock(),
                (_, _, _) -> Level.TRACE, effects::add);
    }

    private static OwnHistory newHistory() {
        try {
            return new OwnHistory(1,
                    new HistoryFile(new MemoryDisk(), Path.of("/wal"), new WalIdentity(1, 1)));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public BasicStatus basicStatus() {
        return core.basicStatus();
    }

    @Override
    public Status status() {
        return core.status();
    }

    @Override
    public long term() {
        return core.term();
    }

    @Override
    public long leader() {
        return core.leader();
    }
}
