// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.ResultCodec;
import io.jangada.raftnode.Session;
import io.jangada.raftnode.SessionLimits;
import io.jangada.raftnode.SessionOpening;
import io.jangada.raftnode.SessionResult;
import io.jangada.raftnode.SessionStateMachine;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/** A RocksDB checkpoint travels over TCP, and becomes the database of a new member. */
@Tag("thorough")
class RocksCounterTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @Test
    void aCheckpointAndAnExportCarryTheCountAndTheSessions(@TempDir Path directory,
            @TempDir(factory = OtherMount.class) Path otherMount)
            throws Exception {
        try (RocksCounter first = new RocksCounter(directory.resolve("state1"));
                RocksCounter second = new RocksCounter(otherMount.resolve("state2"));
                RocksCounter third = new RocksCounter(directory.resolve("state3"));
                RaftHost one = open(7, 1, directory);
                RaftHost two = open(7, 2, directory);
                RaftHost three = open(8, 3, directory)) {
            var leader = withLeader(one.start(config(GroupStart.NEW, one), sessions(first)));
            Session<Long> session = ((SessionOpening.Opened<Long>) Session.open(leader).get())
                    .session();
            assertThat(session.call(Bytes.EMPTY).propose().get())
                    .isEqualTo(new SessionResult.Applied<>(1L));

            var joining = two.start(config(GroupStart.JOIN, one, two), sessions(second));
            assertThat(leader.membership().addLearner(member(two)).get())
                    .isInstanceOf(ChangeResult.Done.class);
            joining.read(Consistency.atLeast(leader.status().applied())).get();

            assertThat(session.call(Bytes.EMPTY).propose(withLeader(joining)).get())
                    .isEqualTo(new SessionResult.Applied<>(2L));
            for (String host : List.of("host1", "host2")) {
                assertThat(new FileDisk().list(directory.resolve(host).resolve("snap")))
                        .as("streams").noneMatch(name -> name.contains(".snap"));
            }

            Path export = directory.resolve("export");
            joining.export(export).get();
            var restored = withLeader(
                    three.startFrom(export, config(GroupStart.NEW, three), sessions(third)));
            assertThat(session.call(Bytes.EMPTY).propose(restored).get())
                    .isEqualTo(new SessionResult.Applied<>(3L));
        }
    }

    /** On Linux, no link or rename leads from the usual temporary directory to this one. */
    static final class OtherMount implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension)
                throws IOException {
            Path memory = Path.of("/dev/shm");
            return Files.isWritable(memory)
                    ? Files.createTempDirectory(memory, "junit")
                    : Files.createTempDirectory("junit");
        }
    }

    private static RaftHost open(long cluster, long id, Path directory) throws IOException {
        return RaftHost.builder(cluster, id, directory.resolve("host" + id))
                .listen(List.of(new HostPort("127.0.0.1", 0))).open();
    }

    private static Member member(RaftHost host) {
        return new Member(host.memberId(), host.boundAddresses());
    }

    private static GroupConfig config(GroupStart start, RaftHost... hosts) {
        return GroupConfig
                .builder(1, start, Arrays.stream(hosts).map(RocksCounterTest::member).toList())
                .proposalTimeout(PATIENCE).build();
    }

    private static <R> RaftNode<R> withLeader(RaftNode<R> node) throws Exception {
        node.readIndex().get();
        return node;
    }

    private static SessionStateMachine<Long> sessions(RocksCounter counter) {
        return new SessionStateMachine<>(counter, new ResultCodec<>() {
            @Override
            public Bytes encode(Long result) {
                return Bytes.utf8(result.toString());
            }

            @Override
            public Long decode(Bytes encoded) {
                return Long.valueOf(encoded.toUtf8());
            }
        }, SessionLimits.DEFAULT);
    }
}
