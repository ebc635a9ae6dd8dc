// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example;

import static java.nio.charset.StandardCharsets.UTF_8;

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
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The counter with SOFAJRaft. Only the leader takes writes. */
final class JraftCounter implements Counter {
    private final Sum state = new Sum();
    private final RaftGroupService service;
    private final Node node;

    /** Carries the sum from the state machine to the caller. */
    private static final class Result implements Closure {
        private final CompletableFuture<Long> future = new CompletableFuture<>();
        private long sum;

        @Override
        public void run(Status status) {
            if (status.isOk()) {
                future.complete(sum);
            } else {
                future.completeExceptionally(new IOException(status.toString()));
            }
        }
    }

    private static final class Sum extends StateMachineAdapter {
        private static final String FILE = "sum";
        /** Reads come from other threads than commands. */
        private volatile long sum;

        @Override
        public void onApply(Iterator committed) {
            for (; committed.hasNext(); committed.next()) {
                sum += Long.parseLong(UTF_8.decode(committed.getData().duplicate()).toString());
                if (committed.done() instanceof Result result) {
                    result.sum = sum;
                    result.run(Status.OK());
                }
            }
        }

        @Override
        public void onSnapshotSave(SnapshotWriter writer, Closure done) {
            try {
                Files.writeString(Path.of(writer.getPath(), FILE), Long.toString(sum),
                        StandardOpenOption.CREATE, StandardOpenOption.SYNC);
                done.run(writer.addFile(FILE) ? Status.OK() : new Status(RaftError.EIO, FILE));
            } catch (IOException e) {
                done.run(new Status(RaftError.EIO, "%s", e));
            }
        }

        @Override
        public boolean onSnapshotLoad(SnapshotReader reader) {
            try {
                sum = Long.parseLong(Files.readString(Path.of(reader.getPath(), FILE)));
                return true;
            } catch (IOException e) {
                return false;
            }
        }
    }

    JraftCounter(int position, List<Integer> ports, Path directory) throws IOException {
        List<PeerId> peers = ports.stream().map(port -> new PeerId("127.0.0.1", port)).toList();
        Files.createDirectories(directory);
        NodeOptions options = new NodeOptions();
        options.setInitialConf(new Configuration(peers));
        options.setFsm(state);
        options.setLogUri(directory.resolve("log").toString());
        options.setRaftMetaUri(directory.resolve("meta").toString());
        options.setSnapshotUri(directory.resolve("snapshots").toString());
        options.setSnapshotIntervalSecs(1);
        service = new RaftGroupService("counter", peers.get(position), options);
        node = service.start();
    }

    @Override
    public long add(long number) {
        Result result = new Result();
        node.apply(new Task(ByteBuffer.wrap(Long.toString(number).getBytes(UTF_8)), result));
        return result.future.join();
    }

    @Override
    public long sum() {
        Result result = new Result();
        node.readIndex(new byte[0], new ReadIndexClosure() {
            @Override
            public void run(Status status, long index, byte[] context) {
                result.sum = state.sum;
                result.run(status);
            }
        });
        return result.future.join();
    }

    @Override
    public boolean isLeader() {
        return node.isLeader();
    }

    @Override
    public void close() throws InterruptedException {
        service.shutdown();
        service.join();
    }
}
