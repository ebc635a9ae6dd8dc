// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.groups;

import io.jangada.benchmarks.load.RatisCount;
import io.jangada.benchmarks.load.RatisProposer;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** A host of Apache Ratis: one server over gRPC for all groups. The README of this module has the reasons for the options. */
final class RatisHost implements Host {
    private final byte[] payload = new byte[PAYLOAD_BYTES];
    private final ClientId client = ClientId.randomId();
    /** The groups that the server has found on the disk, and started by itself. */
    private final Set<RaftGroupId> found = new HashSet<>();
    private final List<RaftPeer> peers;
    private final RaftServer server;

    RatisHost(Place place) throws IOException {
        peers = place.ports().stream()
                .map(port -> RaftPeer.newBuilder().setId("member" + port)
                        .setAddress(ADDRESS + ":" + port).build())
                .toList();
        server = RaftServer.newBuilder()
                .setServerId(peers.get(place.number() - 1).getId())
                .setStateMachineRegistry(_ -> new RatisCount())
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setProperties(properties(place))
                .build();
        server.start();
        server.getGroupIds().forEach(found::add);
    }

    private static RaftProperties properties(Place place) {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(place.directory().toFile()));
        GrpcConfigKeys.Server.setHost(properties, ADDRESS);
        GrpcConfigKeys.Server.setPort(properties, place.port());
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.ONE_SECOND);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.ONE_SECOND.multiply(2));
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties,
                SizeInBytes.valueOf("128KB"));
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf("256KB"));
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf("256KB"));
        return properties;
    }

    @Override
    public Group start(int group) throws IOException {
        RaftGroupId id = RaftGroupId.valueOf(new UUID(0, group));
        if (!found.contains(id)) {
            RaftClientReply reply = server.groupManagement(GroupManagementRequest.newAdd(client,
                    server.getId(), group, RaftGroup.valueOf(id, peers), true));
            if (!reply.isSuccess()) {
                throw new IOException("group " + group + " was not added", reply.getException());
            }
        }
        DivisionInfo info = server.getDivision(id).getInfo();
        return new Group(info::isLeaderReady, () -> info.getLeaderId() != null,
                new RatisProposer(server, id, payload));
    }
}
