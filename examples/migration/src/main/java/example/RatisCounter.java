// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.apache.ratis.util.MD5FileUtil;

/** The counter with Apache Ratis. A client of Ratis finds the leader. */
final class RatisCounter implements Counter {
    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(7, 1));

    private final RaftServer server;
    private final RaftClient client;

    private static final class Sum extends BaseStateMachine {
        private final SimpleStateMachineStorage snapshots = new SimpleStateMachineStorage();
        /** Queries come from other threads than commands. */
        private volatile long sum;

        @Override
        public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
                throws IOException {
            super.initialize(server, group, storage);
            snapshots.init(storage);
            reinitialize();
        }

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            LogEntryProto entry = transaction.getLogEntry();
            sum += Long.parseLong(entry.getStateMachineLogEntry().getLogData().toStringUtf8());
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            return query(Message.EMPTY);
        }

        @Override
        public CompletableFuture<Message> query(Message request) {
            return CompletableFuture.completedFuture(Message.valueOf(Long.toString(sum)));
        }

        @Override
        public long takeSnapshot() throws IOException {
            TermIndex last = getLastAppliedTermIndex();
            File file = snapshots.getSnapshotFile(last.getTerm(), last.getIndex());
            try (var out = new AtomicFileOutputStream(file)) {
                out.write(Long.toString(sum).getBytes(UTF_8));
            }
            snapshots.updateLatestSnapshot(new SingleFileSnapshotInfo(
                    new FileInfo(file.toPath(), MD5FileUtil.computeAndSaveMd5ForFile(file)), last));
            return last.getIndex();
        }

        @Override
        public void reinitialize() throws IOException {
            SingleFileSnapshotInfo latest = snapshots.loadLatestSnapshot();
            if (latest != null) {
                sum = Long.parseLong(Files.readString(latest.getFile().getPath()));
                setLastAppliedTermIndex(latest.getTermIndex());
            }
        }

        @Override
        public SimpleStateMachineStorage getStateMachineStorage() {
            return snapshots;
        }
    }

    RatisCounter(int position, List<Integer> ports, Path directory) throws IOException {
        List<RaftPeer> peers = ports.stream().map(port -> RaftPeer.newBuilder().setId("m" + port)
                .setAddress("127.0.0.1:" + port).build()).toList();
        RaftGroup group = RaftGroup.valueOf(GROUP, peers);
        RaftProperties properties = new RaftProperties();
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        GrpcConfigKeys.Server.setPort(properties, ports.get(position));
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, 2);
        server = RaftServer.newBuilder().setServerId(peers.get(position).getId()).setGroup(group)
                .setStateMachine(new Sum()).setProperties(properties)
                .setOption(RaftStorage.StartupOption.RECOVER).build();
        server.start();
        client = RaftClient.newBuilder().setRaftGroup(group).setProperties(properties).build();
    }

    @Override
    public long add(long number) throws IOException {
        return number(client.io().send(Message.valueOf(Long.toString(number))));
    }

    @Override
    public long sum() throws IOException {
        return number(client.io().sendReadOnly(Message.EMPTY));
    }

    private static long number(RaftClientReply reply) throws IOException {
        if (!reply.isSuccess()) {
            throw new IOException(reply.getException());
        }
        return Long.parseLong(reply.getMessage().getContent().toStringUtf8());
    }

    @Override
    public boolean isLeader() throws IOException {
        return server.getDivision(GROUP).getInfo().isLeaderReady();
    }

    @Override
    public void close() throws IOException {
        client.close();
        server.close();
    }
}
