// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.LoopbackHub;
import io.jangada.network.Network;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** An application's own {@link Network} may throw. */
class FailingNetworkTest {
    private final VirtualEventLoops loops = new VirtualEventLoops();
    private final IllegalStateException bug = new IllegalStateException("no such host");

    @Test
    void exceptionDuringAChangeOfMembersStopsTheGroup() throws IOException {
        RaftHost host = RaftHost.builder(7, 1, Path.of("/data")).disk(new MemoryDisk()).loops(loops)
                .network(refusingNewPeers(new LoopbackHub().join(1, loops.background()))).open();
        RaftNode<?> node = host.start(
                GroupConfig.builder(1, GroupStart.NEW, List.of(Hosts.member(1))).build(),
                new MemoryStateMachine<>(new Program.Lines(new ArrayList<>())));
        loops.runFor(Duration.ofSeconds(5));

        CompletableFuture<ChangeResult> added = node.membership().addLearner(Hosts.member(2));
        loops.runFor(Duration.ofSeconds(1));

        assertThat(added).isDone();
        assertThat(node.running().group().status().failure()).contains(bug);
    }

    private Network refusingNewPeers(Network network) {
        return (Network) Proxy.newProxyInstance(Network.class.getClassLoader(),
                new Class<?>[]{Network.class}, (_, method, arguments) -> {
                    if (Set.of("addPeer", "updatePeer").contains(method.getName())) {
                        throw bug;
                    }
                    return method.invoke(network, arguments);
                });
    }
}
