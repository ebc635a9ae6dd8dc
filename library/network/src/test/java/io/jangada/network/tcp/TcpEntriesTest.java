// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.HostPort;
import io.jangada.network.RecordingListener;
import io.jangada.network.tcp.Members.Member;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Message;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The connection for appends and proposals, beside the one for other messages. */
@Tag("slow")
class TcpEntriesTest {
    private static final int GROUPS = 200;

    private final Members members = new Members();
    private ServerSocket server;
    private Member one;

    @BeforeEach
    void start() throws Exception {
        server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        one = members.start(1);
        one.network().addPeer(Members.peer(2, new HostPort("127.0.0.1", server.getLocalPort())));
    }

    @AfterEach
    void close() throws IOException {
        members.close();
        server.close();
    }

    @Test
    void heartbeatsOfAllGroupsPassAnAppendThatIsStuck() throws Exception {
        try (RawPeer messages = welcome(); RawPeer entries = welcome()) {
            one.network().send(1, append(15 << 20));
            entries.skip(1);
            for (int group = 1; group <= GROUPS; group++) {
                one.network().send(group, new Message.Heartbeat(1, 2, 1, 0, 0));
            }
            for (int group = 1; group <= GROUPS; group++) {
                assertThat(messages.receiveBytes()).isLessThan(100);
            }
            assertThat(one.heard().dropped).isEmpty();
        }
    }

    @Test
    void acknowledgementsFollowTheIntroductionOnItsConnection() throws Exception {
        one.heard().onConnected = peer -> one.network().sendNote(peer, Bytes.utf8("first"));
        one.network().send(1, new Message.HeartbeatResponse(1, 2, 1, 0));
        one.network().send(1, new Message.AppendResponse(1, 2, 1, 1));
        try (RawPeer messages = welcome(); RawPeer entries = welcome()) {
            one.network().send(1, append(1_000));
            assertThat(entries.receiveBytes()).isGreaterThan(1_000);
            assertThat(messages.receive().kind()).isEqualTo(FrameKind.NOTE);
            assertThat(messages.receive().kind()).isEqualTo(FrameKind.MESSAGE);
            assertThat(messages.receive().kind()).isEqualTo(FrameKind.MESSAGE);
        }
    }

    @Test
    void heartbeatsEndWithTheConnectionForEntries() throws Exception {
        try (RawPeer messages = welcome()) {
            RawPeer entries = welcome();
            assertThat(RecordingListener.next(one.heard().connected)).isEqualTo(2);
            entries.close();
            while (one.network().isConnected(2)) {
                Thread.onSpinWait();
            }
            assertThat(messages.isClosedByOther()).isTrue();
        }
    }

    @Test
    void noHeartbeatLeavesWithoutAConnectionForEntries() throws Exception {
        var heartbeat = new Message.Heartbeat(1, 2, 1, 0, 0);
        one.network().send(1, heartbeat);
        try (RawPeer messages = welcome()) {
            RawPeer.accept(server).close();
            assertThat(RecordingListener.next(one.heard().dropped)).isEqualTo(heartbeat);
            assertThat(messages.isClosedByOther()).isTrue();
            assertThat(one.heard().connected).isEmpty();
        }
    }

    @Test
    void aPeerWithoutAConnectionForEntriesIsRefused() throws Exception {
        try (RawPeer older = RawPeer.accept(server)) {
            assertThat(older.receive().kind()).isEqualTo(FrameKind.HELLO);
            older.send(FrameKind.WELCOME, ByteBuffer.allocate(12).putLong(2).putInt(0).flip());

            assertThat(older.isClosedByOther()).isTrue();
        }
        try (RawPeer next = RawPeer.accept(server)) {
            assertThat(next.receive().kind()).isEqualTo(FrameKind.HELLO);
            assertThat(one.network().stats().getFirst().connection().lastFailure())
                    .contains("older than 0.7.0: upgrade the cluster");
            assertThat(one.heard().connected).isEmpty();
        }
    }

    @Test
    void aPartOfALargeFrameGetsAReceipt() throws Exception {
        byte[] frame = RawPeer.bytes(FrameKind.MESSAGE, RawPeer.encoded(append(1 << 20)));
        try (RawPeer slow = RawPeer.connect(one.address())
                .handshake(new Hello(Members.CLUSTER, 2, 1, StreamKind.ENTRIES))) {
            slow.send(Arrays.copyOf(frame, 32 << 10));
            assertThat(slow.receive().kind()).isEqualTo(FrameKind.PONG);
        }
    }

    private RawPeer welcome() throws IOException {
        return RawPeer.accept(server).welcome(2);
    }

    private static Message append(int bytes) {
        return new Message.AppendRequest(1, 2, 1, EntryId.ZERO,
                List.of(new Entry(1, 1, EntryType.NORMAL, Bytes.wrap(new byte[bytes]))), 0);
    }
}
