// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.servers;

import static java.util.Objects.requireNonNull;

import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.network.LoopbackHub;
import io.jangada.network.Network;
import io.jangada.raftnode.RaftStatus;
import io.jangada.server.StartException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerOptions;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.lifecycle.AssembledMember;
import io.jangada.server.internal.lifecycle.Tuning;
import io.jangada.server.internal.scheduler.Load;
import io.jangada.server.internal.sizes.Sizes;
import io.jangada.server.internal.trace.Sampler;
import io.jangada.simulation.internal.kit.MemberLoops;
import io.jangada.simulation.internal.kit.Testbed;
import io.jangada.simulation.internal.platform.VirtualHome;
import io.jangada.simulation.internal.platform.VirtualPlatform;
import io.jangada.simulation.internal.socket.ListeningSocket;
import io.jangada.simulation.internal.socket.NettyLoop;
import io.jangada.wal.disk.MemoryDisk;
import java.util.List;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** A machine of a {@link ServerRun}: its disk, and the whole server that may run on it. */
final class ServerMachine {

    private record Running(MemberLoops loops, Network network, AssembledMember member,
            ListeningSocket port, VirtualPlatform platform) {}

    private record Release(int stateVersion) implements Tuning {}

    final long id;
    private final Testbed bed;
    private final LoopbackHub hub;
    private final ServerConfig config;
    private final ServerOptions options;
    private final Sizes sizes;
    private MemoryDisk disk = MemoryDisk.withWindowsRules();
    private MemoryBackend state = new MemoryBackend();
    private @Nullable Running process;
    private final StringBuilder auditLog = new StringBuilder();

    ServerMachine(Testbed bed, LoopbackHub hub, ServerConfig config, ServerOptions options,
            Sizes sizes) {
        this.bed = bed;
        this.hub = hub;
        this.config = config;
        this.options = options;
        this.sizes = sizes;
        id = DataDirectory.Identity.of(config).memberId();
    }

    void start() {
        start(Applier.VERSION);
    }

    /** Starts a server that knows no later version of the state. */
    void start(int stateVersion) {
        bed.tell(this + " starts");
        MemberLoops loops = new MemberLoops(bed.time, config.name(), 1);
        Network network = hub.join(id, loops.loop("peers", this::failed));
        var home = new VirtualHome(DataDirectory.Identity.of(config), disk, state, network,
                bed.chance.generator());
        var platform = new VirtualPlatform(config, loops, home, sizes, new Release(stateVersion));
        var member = new AssembledMember(config, options, platform, VirtualPlatform.STOPS);
        var netty = new NettyLoop(loops.loop("clients", this::failed), loops.clock());
        process = new Running(loops, network, member,
                new ListeningSocket(netty, socket -> member.clientPorts().accept(socket)),
                platform);
        bed.check(member.stopped(), _ -> bed.tell(this + " has stopped"));
        try {
            member.start(Sampler.NONE);
        } catch (StartException refused) {
            failed(refused);
        }
    }

    private void failed(Throwable cause) {
        bed.broke(new IllegalStateException(this + " has failed: " + cause, cause));
    }

    /** Lets time pass until the server has stopped cleanly. */
    void stop() {
        bed.tell(this + " begins to stop");
        bed.result(running().member().stop());
        kill();
    }

    /** Ends the process, and drops all data that it has not synced. */
    void kill() {
        bed.tell(this + " is off");
        running().loops().end();
        running().network().close();
        port().abandon();
        disk = disk.afterCrash();
        state = state.afterCrash();
        auditLog.append(running().platform().auditLog());
        process = null;
    }

    /** The audit log of all processes that have ended. */
    String auditLog() {
        return auditLog.toString();
    }

    ListeningSocket port() {
        return running().port();
    }

    boolean isUp() {
        return process != null;
    }

    boolean isReady() {
        return running().member().ready().state() == Future.State.SUCCESS;
    }

    MemberLoops loops() {
        return running().loops();
    }

    RaftStatus status() {
        return running().member().member().orElseThrow().status();
    }

    /** The lanes in which a call has a turn, or waits for one. */
    List<Load.OfLane> busyLanes() {
        return running().member().scheduler().load().lanes().stream()
                .filter(lane -> lane.used() != 0 || lane.waiting() != 0).toList();
    }

    int openStreamCount() {
        return running().member().openStreamCount();
    }

    private Running running() {
        return requireNonNull(process);
    }

    @Override
    public String toString() {
        return config.name();
    }
}
