// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.network.LoopbackHub;
import io.jangada.network.Network;
import io.jangada.raft.RaftConfig;
import io.jangada.raft.RawNode;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raft.storage.MemoryStorage;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.raftnode.loops.GroupClock;
import io.jangada.raftnode.loops.TickQueue;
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
import org.jspecify.annotations.Nullable;

/** Member 1 of three, as a part sees it, in virtual time. It is also the group's parts, and only records what its loop asks of them. */
public final class TestGroup implements Inbox.Engine, Inbox.Parts, Group.Listener {
    public final VirtualEventLoops loops = new VirtualEventLoops();
    public final EventLoop nodeLoop = loops.loop("node", thrown -> {
        throw new AssertionError(thrown);
    });
    public final List<GroupEvent> events = new ArrayList<>();
    /** The messages that the core has handed out. */
    public final List<Message> sent = new ArrayList<>();
    public final List<Throwable> failures = new ArrayList<>();
    public final Heartbeats heartbeats;
    public final Group group;
    public final Inbox inbox;
    public boolean isIdle = true;
    public int tickCount;
    public int stopCount;

    public TestGroup() {
        ConfState voters = ConfState.ofVoters(List.of(1L, 2L, 3L));
        GroupClock clock = new GroupClock(loops.clock());
        Core core = new Core(new RawNode(RaftConfig
                .builder(1, MemoryStorage.withConfState(voters), new SplittableRandom(1))
                .asyncStorageWrites(true).build()), nodeLoop, clock,
                ready -> sent.addAll(ready.messages()));
        Network network = new LoopbackHub().join(1, Runnable::run);
        Peers peers = new Peers(1, network, new AddressBook(1, network,
                AddressFile.ofHost(new MemoryDisk(), Path.of("/peers")), _ -> {}),
                loops.clock());
        heartbeats = new Heartbeats(peers, nodeLoop, clock, 1, (_, _) -> {});
        group = new Group(
                GroupConfig.builder(1, GroupStart.JOIN, List.of(new Member(1, List.of()))).build(),
                1, core, core.term(), new AppliedState(new EntryId(1, 1), voters),
                new PeerHealth(1, peers, heartbeats, _ -> true), newHistory(), entry -> entry,
                loops.clock(), (_, _, _) -> Level.TRACE, () -> this);
        inbox = new Inbox(group, nodeLoop, new TickQueue(nodeLoop, loops.clock(), 0),
                () -> this, () -> this);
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
    public void step(GroupEvent event) {
        events.add(event);
        if (event instanceof GroupEvent.Call call) {
            call.begin().run();
        }
    }

    @Override
    public boolean enqueue(GroupEvent.CoreInput input) {
        return true;
    }

    @Override
    public boolean tick() {
        tickCount++;
        return isIdle;
    }

    @Override
    public boolean isIdle() {
        return isIdle;
    }

    @Override
    public void failed(Throwable failure) {
        failures.add(failure);
    }

    @Override
    public void stopCore() {}

    @Override
    public void stop(@Nullable Throwable failure) {
        stopCount++;
    }

    @Override
    public void leaderChanged(long leader) {}

    @Override
    public void removed() {}

    @Override
    public void giveUpLeadership() {}

    @Override
    public void giveWayToQuicker() {}

    @Override
    public void rebalance() {}

    @Override
    public void announce() {}

    @Override
    public void report() {}
}
