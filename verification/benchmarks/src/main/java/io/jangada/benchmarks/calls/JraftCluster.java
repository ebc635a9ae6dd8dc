// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.calls;

import static java.util.Objects.requireNonNull;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import io.jangada.benchmarks.load.Beginnings;
import io.jangada.harness.FreePorts;
import io.jangada.raft.model.Bytes;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * Three members of SOFAJRaft with default options, and a client of its RPC framework. It has no sessions, so a call is a plain task. Results
 * and answers are empty after a failure.
 */
final class JraftCluster implements Cluster {
    private static final long TIMEOUT_MILLIS = 15_000;
    private static final String SNAPSHOT_FILE = "register";

    private final Path directory;
    private final Bytes value;
    private final List<PeerId> peers;
    private final Map<Integer, Running> members = new TreeMap<>();
    private final RpcClient client = RpcFactoryHelper.rpcFactory().createRpcClient();
    private final LongAdder acknowledged = new LongAdder();

    JraftCluster(Path directory, Bytes value) throws IOException {
        this.directory = directory;
        this.value = value;
        peers = FreePorts.reserve(3).stream().map(port -> new PeerId("127.0.0.1", port)).toList();
        client.init(new RpcOptions());
        for (int member = 0; member < peers.size(); member++) {
            start(member);
        }
    }

    @Override
    public void start(int member) throws IOException {
        Path home = Files.createDirectories(directory.resolve("member" + member));
        Register register = new Register(value);
        NodeOptions options = new NodeOptions();
        options.setInitialConf(new Configuration(peers));
        options.setFsm(new Machine(register));
        options.setLogUri(home.resolve("log").toString());
        options.setRaftMetaUri(home.resolve("meta").toString());
        options.setSnapshotUri(home.resolve("snapshots").toString());
        options.getRaftOptions().setSync(true);
        PeerId peer = peers.get(member);
        RpcServer server = RaftRpcServerFactory.createRaftRpcServer(peer.getEndpoint());
        var service = new RaftGroupService("benchmark", peer, options, server);
        Running running = new Running(service, service.start(), register);
        server.registerProcessor(running);
        members.put(member, running);
    }

    @Override
    public Load prepare(Case what, Bytes input) throws IOException, InterruptedException {
        Running leader = leader();
        byte[] command = Order.CODEC.encode(Order.plain(input)).toByteArray();
        byte[] query = Register.encode(input.size()).toByteArray();
        return switch (what.operation()) {
            case CALL -> completion -> send(leader, what, command,
                    result -> completion.completed(counted(result)));
            case READ -> completion -> send(leader, what, query,
                    answer -> completion.completed(input.equals(answer)));
            case SNAPSHOT, CATCH_UP -> completion -> send(leader, what, command, result -> leader
                    .node()
                    .snapshot(saved -> completion.completed(counted(result) && saved.isOk())));
            case TYPED_CALL, CALL_BESIDE_WAITS, WOKEN_WAIT, TIMER, FIRING, TYPED_READ ->
                throw new IllegalArgumentException("SOFAJRaft has no " + what.operation().title());
        };
    }

    private boolean counted(Bytes result) {
        acknowledged.increment();
        return result.size() > 0;
    }

    private void send(Running leader, Case what, byte[] request, Consumer<Bytes> result) {
        if (what.place() == Case.Place.LOCAL) {
            leader.serve(request, result);
            return;
        }
        try {
            client.invokeAsync(leader.service().getServerId().getEndpoint(), request,
                    (response, _) -> result
                            .accept(response instanceof byte[] bytes
                                    ? Bytes.wrap(bytes)
                                    : Bytes.EMPTY),
                    TIMEOUT_MILLIS);
        } catch (RemotingException | InterruptedException failed) {
            System.err.println("calls: " + failed);
            result.accept(Bytes.EMPTY);
        }
    }

    private Running leader() throws IOException, InterruptedException {
        return Beginnings.leaderFirst(List.copyOf(members.values()), one -> one.node().isLeader())
                .getFirst();
    }

    @Override
    public int stopFollower() throws IOException, InterruptedException {
        int follower = (peers.indexOf(leader().service().getServerId()) + 1) % peers.size();
        requireNonNull(members.remove(follower)).stop();
        return follower;
    }

    @Override
    public List<List<Register>> registers() {
        return members.values().stream().map(one -> List.of(one.register())).toList();
    }

    @Override
    public long acknowledgedCount() {
        return acknowledged.sum();
    }

    @Override
    public void close() throws InterruptedException {
        client.shutdown();
        for (Running member : members.values()) {
            member.stop();
        }
    }

    private record Running(RaftGroupService service, Node node,
            Register register) implements RpcProcessor<byte[]> {

        /** A query is a number, and each command is shorter or longer than that. */
        void serve(byte[] request, Consumer<Bytes> result) {
            if (request.length != Long.BYTES) {
                node.apply(new Task(ByteBuffer.wrap(request), status -> result
                        .accept(status.isOk() ? Register.encode(register.count()) : Bytes.EMPTY)));
                return;
            }
            node.readIndex(new byte[0], new ReadIndexClosure() {
                @Override
                public void run(Status status, long index, byte[] context) {
                    result.accept(status.isOk()
                            ? register.read(Bytes.wrap(request).longAt(0))
                            : Bytes.EMPTY);
                }
            });
        }

        @Override
        public void handleRequest(RpcContext context, byte[] request) {
            serve(request, result -> context.sendResponse(result.toByteArray()));
        }

        @Override
        public String interest() {
            return byte[].class.getName();
        }

        void stop() throws InterruptedException {
            service.shutdown();
            service.join();
        }
    }

    private static final class Machine extends StateMachineAdapter {
        private final Register register;

        Machine(Register register) {
            this.register = register;
        }

        @Override
        public void onApply(Iterator committed) {
            for (; committed.hasNext(); committed.next()) {
                ByteBuffer data = committed.getData().duplicate();
                byte[] command = new byte[data.remaining()];
                data.get(command);
                var _ = register.take(Bytes.wrap(command));
                if (committed.done() != null) {
                    committed.done().run(Status.OK());
                }
            }
        }

        @Override
        public void onSnapshotSave(SnapshotWriter writer, Closure done) {
            try (var out = new FileOutputStream(
                    Path.of(writer.getPath(), SNAPSHOT_FILE).toFile())) {
                out.write(register.save().toByteArray());
                out.getFD().sync();
            } catch (IOException failed) {
                done.run(new Status(RaftError.EIO, "%s", failed));
                return;
            }
            writer.addFile(SNAPSHOT_FILE);
            done.run(Status.OK());
        }

        @Override
        public boolean onSnapshotLoad(SnapshotReader reader) {
            try {
                register.load(
                        Bytes.wrap(Files.readAllBytes(Path.of(reader.getPath(), SNAPSHOT_FILE))));
                return true;
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }
}
