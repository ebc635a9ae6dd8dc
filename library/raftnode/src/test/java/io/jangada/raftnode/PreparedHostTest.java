// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PreparedHostTest {
    @TempDir
    Path directory;

    private record Echo() implements MemoryState<Bytes> {
        @Override
        public Bytes apply(Bytes command) {
            return command;
        }

        @Override
        public Bytes save() {
            return Bytes.EMPTY;
        }

        @Override
        public void load(Bytes saved) {}
    }

    private RaftHost prepared() {
        return RaftHost.builder(7, 1, directory).prepare();
    }

    private static RaftNode<Bytes> start(RaftHost host) throws IOException {
        return host.start(GroupConfig.builder(1, GroupStart.NEW, List.of(new Member(1, List.of())))
                .build(), new MemoryStateMachine<>(new Echo()));
    }

    @Test
    void aCallThatNeedsTheGroupOpensTheHostOnce() throws IOException {
        try (RaftHost host = prepared(); LogLines log = new LogLines()) {
            RaftNode<Bytes> node = start(host);
            assertThat(directory).isEmptyDirectory();

            assertThat(node.status().memberId()).isEqualTo(1);
            host.open();

            assertThat(node.status().stopped()).isFalse();
            assertThat(log.beginningWith("the member is starting before")).hasSize(1);
        }
    }

    @Test
    void aClosedHostNeverOpens() throws IOException {
        RaftHost host = prepared();
        RaftNode<Bytes> node = start(host);

        assertThat(host.closeAsync()).isCompleted();

        assertThatThrownBy(host::open).hasMessage("the host of member 1 is closed");
        assertThatThrownBy(node::status).hasMessage("the host of member 1 is closed");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aGroupThatCannotStartClosesTheHost() throws IOException {
        RaftHost host = prepared();
        RaftNode<Bytes> first = start(host);
        RaftNode<Bytes> again = start(host);
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        first.addObserver(new RaftObserver() {
            @Override
            public void stopped(Optional<Throwable> failure) {
                stopped.complete(failure.isEmpty());
            }
        });

        assertThatThrownBy(host::open).hasMessageContaining("group 1 is already running");

        assertThat(stopped.join()).isTrue();
        assertThatThrownBy(again::status).hasMessage("the host of member 1 is closed");
        host.closeAsync().join();
    }
}
