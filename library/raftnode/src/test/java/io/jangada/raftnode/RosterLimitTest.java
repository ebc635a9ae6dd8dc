// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.HostPort;
import io.jangada.network.LoopbackHub;
import io.jangada.network.Network;
import io.jangada.network.NetworkListener;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A future member asks a host for a long list of members and addresses. In virtual time. */
class RosterLimitTest {
    private static final long CLUSTER = 7;
    private static final int ROSTER_BYTES_MAX = 64 << 10;

    private final VirtualEventLoops loops = new VirtualEventLoops();
    private final List<NetworkListener> listeners = new ArrayList<>();

    @Test
    void hostSendsNoListAboveTheLimit() throws IOException {
        RaftHost host = RaftHost.builder(CLUSTER, 1, Path.of("/member")).disk(new MemoryDisk())
                .network(networkThatRecordsItsListener()).loops(loops).open();
        Roster longest = startGroup(host, 1, ROSTER_BYTES_MAX);
        loops.runFor(Duration.ofSeconds(3));

        NetworkListener asked = listeners.get(0);

        assertThat(asked.roster(1).flatMap(Roster::decode)).contains(longest);
        startGroup(host, 2, ROSTER_BYTES_MAX + 1);
        assertThat(asked.roster(2)).isEmpty();
    }

    private Network networkThatRecordsItsListener() {
        Network loopback = new LoopbackHub().join(1, loops.loop("wires", thrown -> {
            throw new AssertionError(thrown);
        }));
        return (Network) Proxy.newProxyInstance(getClass().getClassLoader(),
                new Class<?>[]{Network.class}, (_, method, arguments) -> {
                    if (arguments != null && arguments[0] instanceof NetworkListener listener) {
                        listeners.add(listener);
                    }
                    return method.invoke(loopback, arguments);
                });
    }

    private static Roster startGroup(RaftHost host, long group, int rosterBytes)
            throws IOException {
        Roster least = withHostName("h");
        int otherBytes = MemberAddresses.encodeRoster(least.clusterId(), least.members()).size()
                - 1;
        Roster roster = withHostName("h".repeat(rosterBytes - otherBytes));
        host.start(
                GroupConfig.builder(group, GroupStart.NEW, roster.members()).build(),
                new Journal());
        return roster;
    }

    private static Roster withHostName(String name) {
        return new Roster(CLUSTER, List.of(new Member(1, List.of(new HostPort(name, 1)))));
    }
}
