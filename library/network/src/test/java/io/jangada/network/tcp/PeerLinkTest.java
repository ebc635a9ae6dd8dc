// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.HostPort;
import io.jangada.network.RecordingListener;
import io.jangada.network.codec.MessageCodec;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Message;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One link and a raw peer. The tests decide when the keep-alive time passes, and when the event loop runs. */
class PeerLinkTest {
    /** Far more than the buffers of the system hold. */
    private static final int ENTRY_BYTES = 60 << 20;
    private static final Message LARGE = new Message.AppendRequest(1, 2, 1, EntryId.ZERO,
            List.of(new Entry(1, 1, EntryType.NORMAL, Bytes.wrap(new byte[ENTRY_BYTES]))), 0);
    private static final TcpLimits LIMITS = Members.LIMITS
            .withTimes(new TcpLimits.Times(20_000, 20_000, 600_000, 20, 1_000, 30_000));

    private final Members members = new Members();
    private final RecordingListener heard = new RecordingListener();
    private final ChannelGroup channels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private ServerSocket server;
    private PeerLink link;
    private RawPeer peer;

    @BeforeEach
    void connect() throws Exception {
        server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        link = new PeerLink(Members.peer(2, new HostPort("127.0.0.1", server.getLocalPort())),
                members.runtime().loops().next(), members.runtime().blocking(),
                new Dialer(new TcpIdentity(Members.CLUSTER, 1), LIMITS, members.runtime(),
                        channels, TcpOptions.PLAIN, Names.SYSTEM),
                LIMITS, heard, () -> false, new Backoff(LIMITS.times(), new Random(1)),
                InstantSource.system());
        link.open();
        peer = RawPeer.accept(server).link(server, 2);
        assertThat(RecordingListener.next(heard.connected)).isEqualTo(2);
    }

    @AfterEach
    void close() throws Exception {
        link.close().sync();
        peer.close();
        server.close();
        members.close();
    }

    /** Tells the link that nothing has arrived from {@code end} for half of the keep-alive time. */
    private void idle(RawPeer end) throws InterruptedException {
        for (Channel channel : channelsTo(end)) {
            channel.eventLoop().submit(() -> channel.pipeline()
                    .fireUserEventTriggered(IdleStateEvent.READER_IDLE_STATE_EVENT)).sync();
        }
    }

    /** Empty once the link has closed that connection. */
    private List<Channel> channelsTo(RawPeer end) {
        return channels.stream().filter(one -> end.remote().equals(one.localAddress())).toList();
    }

    private void sendLarge() throws IOException {
        link.send(1, LARGE);
        peer.entries().skip(1);
    }

    @Test
    void aPeerThatAnswersIsNotGivenUp() throws Exception {
        for (int i = 0; i < 3; i++) {
            idle(peer);
            assertThat(peer.receive().kind()).isEqualTo(FrameKind.PING);
            peer.send(FrameKind.PONG, ByteBuffer.allocate(0));
            peer.send(FrameKind.NOTE, ByteBuffer.allocate(1));
            assertThat(RecordingListener.next(heard.notes)).isNotNull(); // So the answer has arrived too.
        }
        assertThat(link.stats().connection().connects()).isEqualTo(1);
    }

    /** The loop reads the welcome, and then finds the message's task ahead of the one that tells the listener. */
    @Test
    void listenersNoteLeavesBeforeAMessageThatRacesTheWelcome() throws Exception {
        heard.onConnected = _ -> link.note(Bytes.utf8("first"));
        peer.close();
        peer = RawPeer.accept(server).welcome(2);
        try (RawPeer entries = RawPeer.accept(server)) {
            var heartbeat = new Message.Heartbeat(1, 2, 1, 0, 0);
            members.loop().submit(() -> channelsTo(entries).getFirst().pipeline()
                    .addFirst(beforeFirstRead(() -> link.send(1, heartbeat)))).sync();

            entries.welcome(2);

            assertThat(peer.receive()).isEqualTo(new RawPeer.Received(FrameKind.NOTE, "first"));
            assertThat(peer.receive().kind()).isEqualTo(FrameKind.MESSAGE);
        }
    }

    @Test
    void connectionThatAnotherThreadHasClosedDeliversNoMoreFrames() throws Exception {
        Channel channel = channelsTo(peer).getFirst();
        Connection connection = channel.pipeline().get(Connection.class);
        members.loop().submit(() -> channel.pipeline().addFirst(beforeFirstRead(
                () -> CompletableFuture.runAsync(() -> connection.close("replaced")).join())))
                .sync();

        peer.send(FrameKind.NOTE, ByteBuffer.allocate(1));

        assertThat(peer.isClosedByOther()).isTrue();
        assertThat(heard.notes).isEmpty();
    }

    private static ChannelHandler beforeFirstRead(Runnable action) {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object bytes) {
                action.run();
                context.fireChannelRead(bytes).pipeline().remove(this);
            }
        };
    }

    /** The frame takes longer than the time to keep the connection alive. */
    @Test
    void aPeerThatReadsALargeFrameSlowlyIsNotGivenUp() throws Exception {
        sendLarge();
        idle(peer.entries());
        peer.entries().skip(ENTRY_BYTES / 2);
        idle(peer.entries());
        peer.entries().skip(
                Frame.OVERHEAD_BYTES + MessageCodec.encodedBytes(LARGE) - ENTRY_BYTES / 2 - 1);

        assertThat(peer.entries().receive().kind()).isEqualTo(FrameKind.PING);
        assertThat(link.stats().isConnected()).isTrue();
    }

    @Test
    void aPeerThatReadsNoMoreOfALargeFrameIsGivenUp() throws Exception {
        sendLarge();
        while (link.stats().isConnected()) {
            idle(peer.entries());
        }
        assertThat(link.stats().connection().lastFailure()).contains("nothing heard");
    }
}
