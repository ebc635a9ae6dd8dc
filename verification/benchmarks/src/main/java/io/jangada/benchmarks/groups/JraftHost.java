// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.groups;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import io.jangada.benchmarks.load.JraftCount;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/** A host of SOFAJRaft. Its groups share the RPC server and all timers. The README of this module has the reasons for the options. */
final class JraftHost implements Host {
    private static final int QUEUE_PLACES = 1_024;

    private final byte[] payload = new byte[PAYLOAD_BYTES];
    private final Place place;
    private final PeerId self;
    private final RpcServer server;

    JraftHost(Place place) throws IOException {
        this.place = place;
        self = new PeerId(ADDRESS, place.port());
        // The factory's own server would listen on all addresses.
        server = new BoltRpcServer(
                new com.alipay.remoting.rpc.RpcServer(ADDRESS, place.port(), true));
        RaftRpcServerFactory.addRaftRequestProcessors(server);
        if (!server.init(null)) {
            throw new IOException("cannot listen at " + self);
        }
    }

    @Override
    public Group start(int group) throws IOException {
        String name = "group" + group;
        JraftCount count = new JraftCount();
        NodeOptions options = options(Files.createDirectories(place.directory().resolve(name)));
        options.setFsm(count);
        Node node = new RaftGroupService(name, self, options, server, true).start(false);
        return new Group(count::leads, () -> count.leads() || count.follows(),
                completion -> node.apply(new Task(ByteBuffer.wrap(payload),
                        status -> completion.completed(status.isOk()))));
    }

    private NodeOptions options(Path home) {
        NodeOptions options = new NodeOptions();
        options.setInitialConf(new Configuration(
                place.ports().stream().map(port -> new PeerId(ADDRESS, port)).toList()));
        options.setLogUri(home.resolve("log").toString());
        options.setRaftMetaUri(home.resolve("meta").toString());
        options.setSharedTimerPool(true);
        options.setSharedElectionTimer(true);
        options.setSharedVoteTimer(true);
        options.setSharedStepDownTimer(true);
        options.setSharedSnapshotTimer(true);
        options.getRaftOptions().setDisruptorBufferSize(QUEUE_PLACES);
        return options;
    }
}
