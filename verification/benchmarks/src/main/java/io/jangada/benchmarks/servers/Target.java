// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The members that get the requests. */
enum Target {
    ALL, LEADER;

    private static final int CONNECTIONS_PER_MEMBER = 3;

    /** The numbers of these members. */
    List<Integer> members(Cluster cluster) throws IOException, InterruptedException {
        return switch (this) {
            case ALL -> IntStream.range(0, cluster.clients().size()).boxed().toList();
            case LEADER -> List.of(cluster.leader());
        };
    }

    /** Opens connections to these members in turn. The caller closes them. */
    List<Connection> connect(Cluster cluster, EventLoop loop)
            throws IOException, InterruptedException {
        List<Integer> members = members(cluster);
        List<Connection> connections = new ArrayList<>();
        for (int i = 0; i < CONNECTIONS_PER_MEMBER * members.size(); i++) {
            connections.add(cluster.connect(loop, members.get(i % members.size())));
        }
        return connections;
    }
}
