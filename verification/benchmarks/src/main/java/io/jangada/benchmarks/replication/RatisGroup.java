// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.replication;

import io.jangada.benchmarks.load.Beginnings;
import io.jangada.benchmarks.load.Completion;
import io.jangada.benchmarks.load.Proposer;
import io.jangada.benchmarks.load.RatisCount;
import io.jangada.benchmarks.load.RatisProposer;
import io.jangada.harness.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;

/**
 * A group of Apache Ratis over gRPC, with its log on disk and default options, without snapshots.
 * Proposals go directly to the leader's server in this JVM, without a client connection.
 * Thread-safe: immutable.
 */
final class RatisGroup implements ReplicatedGroup {
    private final List<Running> members;
    private final Proposer proposer;

    private record Running(RaftServer server, RatisCount count) {}

    private RatisGroup(RaftGroupId groupId, List<Running> members, byte[] payload) {
        this.members = List.copyOf(members);
        proposer = new RatisProposer(members.getFirst().server(), groupId, payload);
    }

    static RatisGroup open(Path directory, byte[] payload)
            throws IOException, InterruptedException {
        List<RaftPeer> peers = new ArrayList<>();
        for (int port : FreePorts.reserve(3)) {
            peers.add(RaftPeer.newBuilder().setId("member" + port)
                    .setAddress("127.0.0.1:" + port).build());
        }
        RaftGroupId groupId = RaftGroupId.randomId();
        RaftGroup group = RaftGroup.valueOf(groupId, peers);
        List<Running> members = new ArrayList<>();
        try {
            for (RaftPeer peer : peers) {
                RatisCount count = new RatisCount();
                RaftServer server = RaftServer.newBuilder()
                        .setServerId(peer.getId())
                        .setGroup(group)
                        .setStateMachine(count)
                        .setProperties(properties(directory, peer))
                        .build();
                members.add(new Running(server, count));
                server.start();
            }
            return new RatisGroup(groupId,
                    Beginnings.leaderFirst(members, one -> leads(one.server(), groupId)), payload);
        } catch (IOException | InterruptedException failed) {
            stop(members);
            throw failed;
        }
    }

    private static RaftProperties properties(Path directory, RaftPeer peer) {
        String address = peer.getAddress();
        RaftProperties properties = new RaftProperties();
        File home = directory.resolve(peer.getId().toString()).toFile();
        RaftServerConfigKeys.setStorageDir(properties, List.of(home));
        GrpcConfigKeys.Server.setPort(properties,
                Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));
        return properties;
    }

    private static boolean leads(RaftServer server, RaftGroupId groupId) {
        try {
            return server.getDivision(groupId).getInfo().isLeaderReady();
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public void propose(Completion completion) {
        proposer.propose(completion);
    }

    @Override
    public long[] applied() {
        return members.stream().mapToLong(one -> one.count().commands()).toArray();
    }

    @Override
    public void close() throws IOException {
        stop(members);
    }

    private static void stop(List<Running> members) throws IOException {
        for (Running one : members) {
            one.server().close();
        }
    }
}
