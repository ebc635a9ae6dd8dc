// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.RecordingListener;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raft.model.Snapshot;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Receives a snapshot of 10 bytes, in virtual time. The tests decide when the sink's tasks run. */
class SnapshotReceiveTest {
    private static final int STALL_MILLIS = 30_000;
    private static final TcpLimits LIMITS = Members.LIMITS
            .withTimes(new TcpLimits.Times(60_000, 60_000, 60_000, 20, 1_000, STALL_MILLIS));
    private static final Message.InstallSnapshot INSTALL = new Message.InstallSnapshot(1, 2, 5,
            new Snapshot(new EntryId(4, 100), ConfState.ofVoters(List.of(1L, 2L)), Bytes.EMPTY));

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final RecordingListener heard = new RecordingListener();
    private final ArrayDeque<Runnable> blocking = new ArrayDeque<>();

    @BeforeEach
    void begin() {
        channel.freezeTime();
        var connection = new Connection(channel, new Introduced());
        connection.become(new SnapshotReceive(connection, new TcpIdentity(Members.CLUSTER, 2), 1,
                heard, LIMITS, channel.eventLoop(), blocking::add, () -> {},
                new TransferLevels(InstantSource.system())),
                LIMITS.frameBytesMax());
        channel.pipeline().addLast(connection);
        connection.watch(STALL_MILLIS);
        ByteBuffer header = RawPeer.encoded(INSTALL);
        receive(FrameKind.SNAPSHOT_BEGIN, ByteBuffer.allocate(16 + header.remaining()).putLong(10)
                .putLong(1).put(header).flip());
        work();
        assertThat(sent()).isEqualTo(FrameKind.SNAPSHOT_ACK);
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
        work();
    }

    private void receive(FrameKind kind, ByteBuffer body) {
        channel.writeInbound(Unpooled.wrappedBuffer(RawPeer.bytes(kind, body)));
    }

    private void work() {
        while (!blocking.isEmpty()) {
            blocking.remove().run();
        }
        channel.runPendingTasks();
    }

    private void pass(int millis) {
        channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();
        channel.runPendingTasks();
    }

    private FrameKind sent() {
        ByteBuf frame = channel.readOutbound();
        try {
            return FrameKind.of(frame.getByte(Frame.LENGTH_BYTES + Frame.CRC_BYTES + 1));
        } catch (ProtocolException unknown) {
            throw new AssertionError(unknown);
        } finally {
            frame.release();
        }
    }

    @Test
    void aSlowCompletionIsNoStall() {
        receive(FrameKind.SNAPSHOT_PART, ByteBuffer.allocate(8 + 10));
        work();
        assertThat(sent()).isEqualTo(FrameKind.SNAPSHOT_ACK);
        receive(FrameKind.SNAPSHOT_END, ByteBuffer.allocate(8).putLong(10).flip());

        for (int i = 0; i < 20; i++) { // The sender gets a sign of life within each stall limit.
            pass(STALL_MILLIS / 4);
            assertThat(sent()).isEqualTo(FrameKind.SNAPSHOT_ACK);
        }

        work();
        assertThat(sent()).isEqualTo(FrameKind.SNAPSHOT_RESULT);
        assertThat(heard.snapshots).hasSize(1);
    }

    /** Stands in for the handshake before a snapshot. It gets no frames in these tests. */
    private static final class Introduced implements Conversation {
        @Override
        public void frame(FrameKind kind, long group, ByteBuffer body) {}

        @Override
        public void idle() {}

        @Override
        public void writable() {}

        @Override
        public void closed(String reason) {}
    }
}
