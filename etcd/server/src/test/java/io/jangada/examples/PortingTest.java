// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.examples;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.harness.FreePorts;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.DirectoryState;
import io.jangada.raftnode.DirectoryStateMachine;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftObserver;
import io.jangada.wal.WalConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The recipes of docs/library/porting.md, on real sockets and disks. */
@Tag("slow")
class PortingTest {
    private final Path home;
    private final List<String> addresses;
    private final Map<Integer, RaftHost> hosts = new TreeMap<>();
    private final ExecutorService starts = Executors.newVirtualThreadPerTaskExecutor();

    /** Gives each new object the index of its command as its ID. */
    private static final class Registry implements DirectoryState<Long> {
        private final List<String> ids = new ArrayList<>();
        private long index;

        @Override
        public void beforeApply(EntryId entry) {
            index = entry.index();
        }

        @Override
        public Long apply(Bytes command) {
            ids.add(Long.toString(index));
            return (long) ids.size();
        }

        @Override
        public void save(Path directory) throws IOException {
            Files.write(directory.resolve("ids"), ids);
        }

        @Override
        public void load(Path directory) throws IOException {
            ids.clear();
            if (Files.exists(directory.resolve("ids"))) {
                ids.addAll(Files.readAllLines(directory.resolve("ids")));
            }
        }

        @Override
        public boolean hasData() {
            return false;
        }
    }

    PortingTest(@TempDir Path home) throws IOException {
        this.home = home;
        addresses = FreePorts.reserve(3).stream().map(port -> "127.0.0.1:" + port).sorted()
                .toList();
    }

    @AfterEach
    void close() {
        starts.shutdownNow();
        hosts.values().forEach(RaftHost::close);
    }

    @Test
    void firstServerFoundsOnceAllWaitAndJoinsAfterTheLossOfItsDisk() throws Exception {
        Future<RaftNode<Long>> first = serve(0, addresses);
        Future<RaftNode<Long>> second = serve(1, addresses);
        assertThatThrownBy(() -> first.get(1, TimeUnit.SECONDS))
                .isInstanceOf(TimeoutException.class);
        serve(2, addresses).get();
        assertThat(write(second.get())).isOne();

        requireNonNull(hosts.remove(0)).close();
        Files.move(home.resolve("0"), home.resolve("lost"));

        assertThat(write(serve(0, addresses).get())).isEqualTo(2);
    }

    @Test
    void newServersJoinAlthoughTheyAreAMajorityOfTheirList() throws Exception {
        assertThat(write(serve(2, addresses.subList(2, 3)).get())).isOne();

        Future<RaftNode<Long>> first = serve(0, addresses);
        Future<RaftNode<Long>> second = serve(1, addresses);

        assertThat(write(first.get())).isEqualTo(2);
        assertThat(write(second.get())).isEqualTo(3);
    }

    @Test
    void oneServerImportsTheDataAndTheOthersJoin() throws Exception {
        Path data = Files.createDirectory(home.resolve("data"));
        Files.write(data.resolve("ids"), List.of("1", "2"));
        Member self = ListedServer.member(addresses.get(0));
        try (RaftHost host = open(0)) {
            assertThatIllegalStateException().isThrownBy(() -> importData(host, self, home));
            importData(host, self, data);
            assertThatIllegalStateException().isThrownBy(() -> importData(host, self, data));
        }

        serve(0, addresses).get();

        assertThat(write(serve(1, addresses).get())).isEqualTo(3);
    }

    private static void importData(RaftHost host, Member self, Path data) throws IOException {
        if (!Files.exists(data.resolve("ids"))) { // A file that your data must have.
            throw new IllegalStateException("nothing imported: is " + data + " mounted?");
        }
        GroupConfig alone = GroupConfig.builder(1, GroupStart.NEW, List.of(self)).build();
        if (!host.create(alone, 0, DirectoryStateMachine.firstState(data))) {
            throw new IllegalStateException("nothing imported: this host has had group 1 before");
        }
    }

    @Test
    void timerSavesOnlyAfterNewEntries() throws Exception {
        RaftNode<Long> node = serve(0, addresses.subList(0, 1)).get();
        write(node);
        AtomicInteger saveCount = new AtomicInteger();
        node.addObserver(new RaftObserver() {
            @Override
            public void snapshotTaken(AppliedState at) {
                saveCount.incrementAndGet();
            }
        });

        AtomicLong seen = new AtomicLong();
        Runnable saveIfChanged = () -> {
            long applied = node.status().applied();
            if (seen.getAndSet(applied) != applied) {
                node.takeSnapshot().exceptionally(_ -> null).join();
            }
        };

        saveIfChanged.run();
        saveIfChanged.run();
        write(node);
        assertThat(saveCount).hasValue(1);
    }

    private RaftHost open(int number) throws IOException {
        Member self = ListedServer.member(addresses.get(number));
        return RaftHost.builder(7, self.id(), home.resolve(Integer.toString(number)))
                .wal(WalConfig.DEFAULT.withSegmentBytes(1 << 20)).listen(self.addresses()).open();
    }

    private Future<RaftNode<Long>> serve(int number, List<String> listed) throws IOException {
        RaftHost host = open(number);
        hosts.put(number, host);
        var server = new ListedServer(host, addresses.get(number), listed);
        return starts.submit(() -> {
            RaftNode<Long> node = server.start(new DirectoryStateMachine<>(new Registry()));
            server.askToBeAdded(node, addresses.get(number));
            return node;
        });
    }

    /** Returns the number of objects. */
    private static long write(RaftNode<Long> node) throws Exception {
        ProposalResult<Long> result = node.propose(Bytes.EMPTY).get();
        while (result instanceof ProposalResult.Refused) {
            result = node.propose(Bytes.EMPTY).get();
        }
        assertThat(result).isInstanceOf(ProposalResult.Applied.class);
        return ((ProposalResult.Applied<Long>) result).result();
    }
}
