// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.coordinator;

import io.jangada.client.service.AdminAccess;
import io.jangada.client.service.ClientService;
import io.jangada.network.HostPort;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftHost;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Runs one member of the group until the JVM exits. It serves clients at the port after that of its peers. */
final class Host {
    private static final int VERSION = 2;

    private Host() {}

    static void start(Member self, List<Member> members, Path directory) throws IOException {
        RaftHost host = RaftHost.builder(Protocol.CLUSTER, self.id(), directory)
                .listen(self.addresses()).version(VERSION).open();
        Runtime.getRuntime().addShutdownHook(new Thread(host::close));
        Locks locks = new Locks();
        var node = host.start(GroupConfig.builder(Protocol.GROUP, GroupStart.NEW, members).build(), locks.stateMachine());
        ClientService.builder(host, clientAddress(self)).addresses(Host::clientAddress).admin(AdminAccess.loopback())
                .open().serve(node, Protocol.SCHEMA, locks::find);
    }

    static HostPort clientAddress(Member member) {
        HostPort peers = member.addresses().getFirst();
        return new HostPort(peers.host(), peers.port() + 1);
    }
}
