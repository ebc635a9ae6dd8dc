// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.DirectoryState;
import io.jangada.raftnode.DirectoryStateMachine;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.QueryResult;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/** The counter with Jangada. Every member takes writes and reads. */
final class JangadaCounter implements Counter {
    private static final ExecutorService WRITERS = Executors.newVirtualThreadPerTaskExecutor();

    private final Sum state = new Sum();
    private final RaftHost host;
    private final RaftNode<Long> node;

    private static final class Sum implements DirectoryState<Long> {
        private long sum;

        @Override
        public Long apply(Bytes command) {
            sum += Long.parseLong(command.toUtf8());
            return sum;
        }

        @Override
        public Future<?> saveAsync(Path directory) {
            String captured = Long.toString(sum); // Commands go on once this method returns.
            return WRITERS.submit(() -> Files.writeString(directory.resolve("sum"), captured));
        }

        @Override
        public void save(Path directory) throws Exception {
            saveAsync(directory).get();
        }

        @Override
        public void load(Path directory) throws IOException {
            Path file = directory.resolve("sum"); // A new group loads an empty directory.
            sum = Files.exists(file) ? Long.parseLong(Files.readString(file)) : 0;
        }

        @Override
        public boolean hasData() {
            return false; // The sum is only in memory.
        }
    }

    JangadaCounter(int position, List<Integer> ports, Path directory) throws IOException {
        List<Member> members = IntStream.range(0, ports.size())
                .mapToObj(i -> Member.of(i + 1, "127.0.0.1:" + ports.get(i))).toList();
        Member self = members.get(position);
        host = RaftHost.builder(7, self.id(), directory).listen(self.addresses()).open();
        node = host.start(GroupConfig.builder(1, GroupStart.NEW, members).snapshotCount(2).build(),
                new DirectoryStateMachine<>(state));
    }

    @Override
    public long add(long number) throws IOException {
        ProposalResult<Long> result = node.propose(Bytes.utf8(Long.toString(number))).join();
        if (result instanceof ProposalResult.Applied<Long> applied) {
            return applied.result();
        }
        throw new IOException(result.toString());
    }

    @Override
    public long sum() throws IOException {
        QueryResult<Long> result = node.<Long>read(Consistency.LINEARIZABLE, () -> state.sum)
                .join();
        if (result instanceof QueryResult.Answered<Long> answered) {
            return answered.value();
        }
        throw new IOException(result.toString());
    }

    @Override
    public boolean isLeader() {
        return node.status().isLeader();
    }

    @Override
    public void close() {
        host.close();
    }
}
