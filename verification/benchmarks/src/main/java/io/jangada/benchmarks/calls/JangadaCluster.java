// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.calls;

import static java.util.Objects.requireNonNull;

import io.jangada.benchmarks.load.Beginnings;
import io.jangada.client.CallResult;
import io.jangada.client.RaftClient;
import io.jangada.client.ReadAnswer;
import io.jangada.client.service.ClientService;
import io.jangada.harness.FreePorts;
import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Codec;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.QueryResult;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.Schema;
import io.jangada.raftnode.Session;
import io.jangada.raftnode.SessionAnswer;
import io.jangada.raftnode.SessionLimits;
import io.jangada.raftnode.SessionStateMachine;
import io.jangada.raftnode.TypedGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/** Three hosts with default options, and a client. Typed calls and timers have groups of their own, so that other calls do not pay for them. */
final class JangadaCluster implements Cluster {
    private static final long ID = 7;
    private static final int SIZE = 3;
    private static final int UNTYPED = 1;
    private static final int TYPED = 2;
    private static final int TIMED = 3;
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);
    private static final Codec<Long> NUMBERS = Codec
            .of(number -> Register.encode(number).toByteArray(), in -> Bytes.wrap(in).longAt(0));
    private static final Schema<Order, Long, Long, Bytes> SCHEMA = Schema.of(Order.CODEC, NUMBERS,
            NUMBERS, Codec.bytes());

    private record Replica(RaftNode<SessionAnswer<Long>> node, Register register) {}

    private record Running(RaftHost host, ClientService service, List<Replica> groups) {
        void close() {
            service.close();
            host.close();
        }
    }

    private final Path directory;
    private final Bytes value;
    private final boolean isForSnapshots;
    /** The hosts' addresses, and then those of their services. */
    private final List<HostPort> addresses;
    private final Map<Integer, Running> hosts = new TreeMap<>();
    private final RaftClient client;
    private final LongAdder acknowledged = new LongAdder();

    /** @param isForSnapshots whether the hosts have only one group, which keeps no entries for a lagging member */
    JangadaCluster(Path directory, Bytes value, boolean isForSnapshots) throws IOException {
        this.directory = directory;
        this.value = value;
        this.isForSnapshots = isForSnapshots;
        addresses = FreePorts.reserve(2 * SIZE).stream()
                .map(port -> new HostPort("127.0.0.1", port)).toList();
        client = RaftClient.builder(ID, addresses.subList(SIZE, 2 * SIZE)).open();
        for (int member = 0; member < SIZE; member++) {
            start(member);
        }
    }

    @Override
    public void start(int member) throws IOException {
        RaftHost host = RaftHost.builder(ID, member + 1L, directory.resolve("member" + member))
                .listen(List.of(addresses.get(member))).open();
        ClientService service = ClientService.builder(host, addresses.get(SIZE + member))
                .addresses(peer -> addresses.get(SIZE + (int) peer.id() - 1)).open();
        List<Replica> groups = new ArrayList<>();
        for (int group = UNTYPED; group <= (isForSnapshots ? UNTYPED : TIMED); group++) {
            groups.add(start(group, host, service));
        }
        hosts.put(member, new Running(host, service, groups));
    }

    private Replica start(int group, RaftHost host, ClientService service) throws IOException {
        GroupConfig.Builder config = GroupConfig.builder(group, GroupStart.NEW,
                IntStream.range(0, SIZE)
                        .mapToObj(member -> new Member(member + 1L, List.of(addresses.get(member))))
                        .toList());
        if (isForSnapshots) {
            config.catchUpEntries(0);
        }
        Register register = new Register(value);
        var state = new MemoryStateMachine<>(register);
        var node = host.start(config.build(), group == UNTYPED
                ? new SessionStateMachine<>(state, NUMBERS, SessionLimits.DEFAULT)
                : new SessionStateMachine<>(state, SCHEMA, SessionLimits.DEFAULT));
        if (group == UNTYPED) {
            service.serve(node, NUMBERS, query -> register.read(query.longAt(0)));
        } else {
            service.serve(node, SCHEMA, register::read);
        }
        return new Replica(node, register);
    }

    @Override
    public Load prepare(Case what, Bytes input) throws IOException, InterruptedException {
        Replica leader = leader(UNTYPED);
        boolean isLocal = what.place() == Case.Place.LOCAL;
        Bytes command = Order.CODEC.encode(Order.plain(input));
        Bytes query = Register.encode(input.size());
        return switch (what.operation()) {
            case CALL -> TypedLoads.checking(() -> isLocal
                    ? call(leader, command)
                    : client.call(UNTYPED, command)
                            .thenApply(result -> counted(result instanceof CallResult.Applied)));
            case READ -> TypedLoads.checking(() -> isLocal
                    ? leader.node()
                            .read(Consistency.LINEARIZABLE,
                                    () -> leader.register().read(input.size()))
                            .thenApply(result -> result instanceof QueryResult.Answered<Bytes> read
                                    && input.equals(read.value()))
                    : client.read(UNTYPED, Consistency.LINEARIZABLE, query)
                            .thenApply(result -> result instanceof ReadAnswer.Answered read
                                    && input.equals(read.value())));
            case SNAPSHOT, CATCH_UP -> TypedLoads.checking(() -> call(leader, command).thenCompose(
                    isApplied -> leader.node().takeSnapshot().thenApply(_ -> isApplied)));
            case TYPED_CALL -> typed(TYPED, isLocal, input).calls();
            case CALL_BESIDE_WAITS -> typed(TYPED, isLocal, input).callsBesideWaits();
            case WOKEN_WAIT -> typed(TYPED, isLocal, input).wokenWaits();
            case TYPED_READ -> typed(TYPED, isLocal, input).reads();
            case TIMER -> typed(TIMED, isLocal, input).timers();
            case FIRING -> typed(TIMED, isLocal, input).firings();
        };
    }

    private CompletableFuture<Boolean> call(Replica leader, Bytes command) {
        return Session.callOnce(leader.node(), command, CALL_TIMEOUT)
                .thenApply(result -> counted(result instanceof ProposalResult.Applied));
    }

    private boolean counted(boolean isApplied) {
        acknowledged.increment();
        return isApplied;
    }

    private TypedLoads typed(int group, boolean isLocal, Bytes input)
            throws IOException, InterruptedException {
        Replica leader = leader(group);
        return new TypedLoads(isLocal
                ? TypedGroup.of(leader.node(), SCHEMA, leader.register()::read)
                : client.group(group, SCHEMA), input, acknowledged);
    }

    private Replica leader(int group) throws IOException, InterruptedException {
        return Beginnings.leaderFirst(
                hosts.values().stream().map(host -> host.groups().get(group - 1)).toList(),
                replica -> replica.node().status().isLeader()).getFirst();
    }

    @Override
    public int stopFollower() throws IOException, InterruptedException {
        RaftNode<SessionAnswer<Long>> leader = leader(UNTYPED).node();
        // The leader keeps its log for a member that has got a snapshot, until a later snapshot finds that member up to date.
        var _ = Session.open(leader).join();
        long begunNanos = System.nanoTime();
        while (leader.details().followers().stream()
                .anyMatch(one -> one.match() < leader.status().last().index())) {
            if (System.nanoTime() - begunNanos > CALL_TIMEOUT.toNanos()) {
                throw new IOException("a follower still lags after " + CALL_TIMEOUT);
            }
            Thread.sleep(1);
        }
        var _ = leader.takeSnapshot().join();
        int follower = (int) leader.status().memberId() % SIZE;
        requireNonNull(hosts.remove(follower)).close();
        return follower;
    }

    @Override
    public List<List<Register>> registers() {
        return hosts.values().stream()
                .map(host -> host.groups().stream().map(Replica::register).toList()).toList();
    }

    @Override
    public long acknowledgedCount() {
        return acknowledged.sum();
    }

    @Override
    public void close() {
        client.close();
        hosts.values().forEach(Running::close);
    }
}
