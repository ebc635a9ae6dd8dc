// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.examples;

import static java.util.Objects.requireNonNull;

import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.DirectoryStateMachine;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftObserver;
import io.jangada.wal.WalConfig;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.FileDisk;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;

/** A process with a {@link CheckpointCounter}. It takes orders on its standard input, and prints each with its result. */
final class CheckpointMember extends CheckpointCounter {
    private static final Duration PATIENCE = Duration.ofMinutes(15);

    private final Path database;
    private final AtomicReference<String> fault;

    private CheckpointMember(Path live, String fault) {
        super(live);
        database = live;
        this.fault = new AtomicReference<>(fault);
    }

    /** Takes the directory, the member's ID, the ports of members 1 and 2, and the first fault. */
    public static void main(String[] args) throws Exception {
        Path home = Path.of(args[0]);
        int id = Integer.parseInt(args[1]);
        List<Member> members = Stream.of(1, 2)
                .map(one -> new Member(one,
                        List.of(new HostPort("127.0.0.1", Integer.parseInt(args[1 + one])))))
                .toList();
        GroupConfig config = GroupConfig
                .builder(1, id == 1 ? GroupStart.NEW : GroupStart.JOIN, members.subList(0, id))
                .proposalTimeout(PATIENCE).build();
        try (var counter = new CheckpointMember(home.resolve("live" + id), args[4]);
                RaftHost host = RaftHost.builder(7, id, home.resolve("host" + id))
                        .wal(WalConfig.DEFAULT.withSegmentBytes(1 << 20))
                        .disk(args[4].equals("transfer") ? stallingDisk() : new FileDisk())
                        .listen(members.get(id - 1).addresses()).open()) {
            if (id == 1) {
                host.create(config, 0, DirectoryStateMachine.firstState(home.resolve("first")));
            }
            counter.serve(host.start(config, new DirectoryStateMachine<>(counter)),
                    members.getLast());
        }
    }

    private void serve(RaftNode<Long> node, Member joining) throws Exception {
        node.addObserver(new RaftObserver() {
            @Override
            public void snapshotTaken(AppliedState at) {
                System.out.println("save is durable");
            }
        });
        var orders = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String order = orders.readLine(); order != null; order = orders.readLine()) {
            node.read(Consistency.atLeast(1)).get();
            node.readIndex().get();
            CompletableFuture<?> result = switch (order) {
                case "count" -> node.propose(Bytes.EMPTY)
                        .thenApply(done -> ((ProposalResult.Applied<Long>) done).result());
                case "add" -> node.membership().addLearner(joining);
                default -> {
                    fault.set(order);
                    yield node.takeSnapshot();
                }
            };
            System.out.println(order + " ended: "
                    + result.handle((value, failure) -> failure == null ? value : failure).get()
                    + ".");
        }
    }

    @Override
    public void save(Path directory) throws Exception {
        super.save(directory);
        String now = requireNonNull(fault.getAndSet("none"));
        if (now.equals("save")) {
            stall("save", PATIENCE);
        } else if (now.equals("slow")) {
            stall("slow save", Duration.ofMinutes(1));
        } else if (now.equals("throw")) {
            throw new RocksDBException("as asked");
        }
    }

    @Override
    public void load(Path directory) throws Exception {
        if ("load".equals(fault.get())) {
            Files.move(directory.resolve("db/CURRENT"),
                    Files.createDirectories(database).resolve("CURRENT"));
            stall("load", PATIENCE);
        }
        super.load(directory);
    }

    /** Stalls between the tables of a checkpoint and its last files. */
    private static Disk stallingDisk() {
        return (Disk) Proxy.newProxyInstance(Disk.class.getClassLoader(),
                new Class<?>[]{Disk.class}, (_, method, args) -> {
                    if (method.getName().equals("create") && ((Path) args[0]).endsWith("CURRENT")) {
                        stall("transfer", PATIENCE);
                    }
                    try {
                        return method.invoke(new FileDisk(), args);
                    } catch (InvocationTargetException failed) {
                        throw failed.getTargetException();
                    }
                });
    }

    private static void stall(String step, Duration span) throws InterruptedException {
        System.out.println("stalls in the " + step);
        Thread.sleep(span.toMillis());
    }
}
