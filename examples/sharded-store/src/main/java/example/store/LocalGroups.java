// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.store;

import io.jangada.client.service.ClientService;
import io.jangada.network.HostPort;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.SessionAnswer;
import io.jangada.raftnode.SessionLimits;
import io.jangada.raftnode.SessionStateMachine;
import io.jangada.raftnode.StateMachine;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Starts, serves and destroys the groups of this process. It belongs to the steward's thread; apply threads only create children. */
final class LocalGroups {
    /** Each group has its own table of sessions, so the limits are below the default. */
    private static final SessionLimits SESSIONS = new SessionLimits(1_000, 1 << 20,
            Duration.ofHours(1));

    record Running(RaftNode<SessionAnswer<Reply>> node, ShardMachine machine) {}

    private final RaftHost host;
    private final ClientService service;
    private final Database database;
    private final Map<Long, Running> running = new HashMap<>();
    /** The groups that may have a log or rows here. */
    private final Set<Long> stored = ConcurrentHashMap.newKeySet();

    LocalGroups(RaftHost host, ClientService service, Database database) throws IOException {
        this.host = host;
        this.service = service;
        this.database = database;
        host.groups().forEach(group -> stored.add(group.group()));
        for (long id = database.nextShard(0); id != 0; id = database.nextShard(id)) {
            stored.add(id);
        }
    }

    void startDirectory(List<HostPort> founders) throws IOException {
        List<Member> members = Directory.FOUNDERS.stream()
                .map(id -> Addresses.member(id, founders.get(id.intValue() - 1))).toList();
        Directory directory = new Directory();
        start(GroupConfig.builder(Directory.GROUP, GroupStart.NEW, members).build(),
                new MemoryStateMachine<>(directory), directory::query);
    }

    /** Starts the shard, unless it runs. A group with data on this host continues, both as NEW and as JOIN. */
    Running run(Shard shard, ShardMap map) throws IOException {
        long id = shard.id();
        if (!running.containsKey(id)) {
            boolean isFounder = id <= map.firstCount()
                    && Directory.FOUNDERS.contains(host.memberId());
            boolean begins = isFounder && shard.hosts().equals(Directory.FOUNDERS);
            GroupConfig config = GroupConfig.builder(id, begins ? GroupStart.NEW : GroupStart.JOIN,
                    (begins ? shard.hosts() : shard.runners()).stream().map(map::member).toList())
                    .build();
            ShardMachine machine = new ShardMachine(database, id,
                    isFounder ? Slots.part(id, map.firstCount()) : Slots.NONE, this::createChild);
            stored.add(id);
            running.put(id, new Running(start(config, machine, machine::get), machine));
        }
        return running.get(id);
    }

    /** Deletes whatever this host has of the shard. The rows go last, since a log without its rows would look like a loss of data. */
    void destroy(long shard) throws IOException {
        if (stored.remove(shard)) {
            running.remove(shard);
            host.stop(shard).join();
            host.destroy(shard);
            database.clear(shard);
        }
    }

    private RaftNode<SessionAnswer<Reply>> start(GroupConfig config, StateMachine<Reply> machine,
            Function<String, Reply> queries) throws IOException {
        var node = host.start(config, new SessionStateMachine<>(machine, Reply.CODEC, SESSIONS));
        node.addObserver(new RaftObserver() {
            @Override
            public void stopped(Optional<Throwable> failure) {
                // The library has logged the failure. A supervisor starts the process again.
                failure.ifPresent(_ -> Runtime.getRuntime().halt(1));
            }
        });
        service.serve(node, Reply.CODEC,
                query -> Reply.CODEC.encode(queries.apply(query.toUtf8())));
        return node;
    }

    private void createChild(long child, List<Long> voters, Rows.Source rows) throws IOException {
        if (voters.contains(host.memberId())) {
            // The host knows the addresses from the parent.
            List<Member> members = voters.stream().map(id -> new Member(id, List.of())).toList();
            host.create(GroupConfig.builder(child, GroupStart.NEW, members).build(), 0,
                    out -> Rows.write(rows, out));
            stored.add(child);
        }
    }
}
