// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.network.Network;
import io.jangada.raftnode.leadership.LeaderBalancer;
import io.jangada.raftnode.peers.AddressBook;
import io.jangada.raftnode.peers.AddressFile;
import io.jangada.raftnode.peers.FormerGroups;
import io.jangada.raftnode.peers.Heartbeats;
import io.jangada.raftnode.peers.PeerClocks;
import io.jangada.raftnode.peers.PeerVersions;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.peers.Questions;
import io.jangada.raftnode.peers.StoredMembers;
import io.jangada.raftnode.peers.UnknownGroups;
import io.jangada.raftnode.protocol.internal.Run;
import java.io.IOException;

/** What a host knows about the other hosts, and its ways to reach them. Thread-safe. */
record HostPeers(Network network, Peers known, PeerVersions versions, PeerClocks clocks,
        StoredMembers storedMembers, FormerGroups formerGroups, Heartbeats heartbeats,
        UnknownGroups unknownGroups, Questions questions, LeaderBalancer balancer) {

    static HostPeers open(HostSettings from, HostLoops loops, Network network, Run run,
            GroupRegistry groups, Heartbeats.Listener rowChanged) throws IOException {
        long memberId = from.memberId();
        var book = new AddressBook(memberId, network,
                AddressFile.ofHost(from.disk(), from.peersDirectory()), loops.fileWork());
        var known = new Peers(memberId, network, book, loops.clock());
        var heartbeats = new Heartbeats(known, loops.node(), loops.suspendableClock(), run.nonce(),
                rowChanged);
        return new HostPeers(network, known, new PeerVersions(from.version(), known),
                new PeerClocks(loops.clock(), known),
                new StoredMembers(known, from.disk(), from.peersDirectory()),
                new FormerGroups(memberId, from.disk(), from.peersDirectory(), loops.fileWork()),
                heartbeats,
                new UnknownGroups(memberId, loops.clock(), loops.bursts(), loops.node(), heartbeats,
                        groups::runs),
                new Questions(network, loops.node(), loops.clock(), run.nonce()),
                new LeaderBalancer(known, groups.view(node -> node.leadership().next()),
                        loops.node(), loops.clock(), from.balancesLeaders()));
    }
}
