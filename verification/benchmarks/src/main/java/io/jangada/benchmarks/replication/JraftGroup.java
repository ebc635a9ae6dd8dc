// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.replication;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import io.jangada.benchmarks.load.Beginnings;
import io.jangada.benchmarks.load.Completion;
import io.jangada.benchmarks.load.JraftCount;
import io.jangada.harness.FreePorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A group of SOFAJRaft. Its log is in RocksDB with {@code sync}; otherwise it has default options,
 * without snapshots. Thread-safe: immutable.
 */
final class JraftGroup implements ReplicatedGroup {
    private static final int ELECTION_TIMEOUT_MILLIS = 1_000;

    private final List<Running> members;
    private final byte[] payload;

    private record Running(RaftGroupService service, Node node, JraftCount count) {}

    private JraftGroup(List<Running> members, byte[] payload) {
        this.members = List.copyOf(members);
        this.payload = payload;
    }

    static JraftGroup open(Path directory, byte[] payload)
            throws IOException, InterruptedException {
        List<PeerId> peers = FreePorts.reserve(3).stream()
                .map(port -> new PeerId("127.0.0.1", port))
                .toList();
        List<Running> members = new ArrayList<>();
        try {
            for (PeerId peer : peers) {
                Path home = Files.createDirectories(directory.resolve("member" + peer.getPort()));
                JraftCount count = new JraftCount();
                RaftGroupService service = new RaftGroupService("benchmark", peer,
                        options(home, peers, count));
                members.add(new Running(service, service.start(), count));
            }
            return new JraftGroup(
                    Beginnings.leaderFirst(members, one -> one.node().isLeader()), payload);
        } catch (IOException | InterruptedException failed) {
            stop(members);
            throw failed;
        }
    }

    private static NodeOptions options(Path home, List<PeerId> peers, JraftCount count) {
        NodeOptions options = new NodeOptions();
        options.setInitialConf(new Configuration(peers));
        options.setElectionTimeoutMs(ELECTION_TIMEOUT_MILLIS);
        options.setFsm(count);
        options.setLogUri(home.resolve("log").toString());
        options.setRaftMetaUri(home.resolve("meta").toString());
        options.getRaftOptions().setSync(true);
        return options;
    }

    @Override
    public void propose(Completion completion) {
        members.getFirst().node().apply(new Task(ByteBuffer.wrap(payload),
                status -> completion.completed(status.isOk())));
    }

    @Override
    public long[] applied() {
        return members.stream().mapToLong(one -> one.count().commands()).toArray();
    }

    @Override
    public void close() throws IOException {
        try {
            stop(members);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while the members stopped", e);
        }
    }

    private static void stop(List<Running> members) throws InterruptedException {
        members.forEach(one -> one.service().shutdown());
        for (Running one : members) {
            one.service().join();
        }
    }
}
