// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.harness.FreePorts;
import io.jangada.network.HostPort;
import io.jangada.network.RecordingListener;
import io.jangada.network.Samples;
import io.jangada.network.Warnings;
import io.jangada.network.tcp.Members.Member;
import io.jangada.network.tcp.internal.PeerHooks;
import io.jangada.raft.model.Bytes;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a member logs, and tells its {@link PeerHooks}, if the other end is not the expected peer. */
class TcpStrangersTest {
    private final Members members = new Members();
    private final Warnings warnings = new Warnings("io.jangada.network");
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final TcpOptions hooked = TcpOptions.PLAIN.withAdmission(new RecordingHooks());

    private final class RecordingHooks implements Admission, PeerHooks {
        @Override
        public Bytes credential() {
            return Bytes.EMPTY;
        }

        @Override
        public boolean mustBeChecked() {
            return false;
        }

        @Override
        public Verdict admit(long peer, Bytes credential) {
            return new Admitted();
        }

        @Override
        public Optional<ChannelHandler> http(Consumer<String> refused) {
            events.add("http");
            return Optional.of(new ChannelInboundHandlerAdapter());
        }

        @Override
        public void established(long peer) {
            events.add("established " + peer);
        }

        @Override
        public void mistakenFor(long peer, long wanted) {
            events.add(peer + " wants " + wanted);
        }

        @Override
        public void foundOtherCluster(long peer) {
            events.add("other cluster at " + peer);
        }
    }

    @AfterEach
    void close() {
        warnings.close();
        members.close();
    }

    @Test
    void strangersGetOneLineForEachKind() throws Exception {
        Member one = members.start(1);

        for (int i = 0; i < 40; i++) {
            knock(one, ByteBuffer.allocate(4).putInt(1_000 + i).array());
            knock(one, ascii(i % 2 == 0 ? "GET /" : "POST /"));
        }
        members.loop().submit(() -> {}).get();

        assertThat(warnings.lines()).satisfiesExactly(
                line -> assertThat(line).contains("a frame of 1000 bytes"),
                line -> assertThat(line).contains("speaks HTTP"));
    }

    @Test
    void httpEndsWithTheTimeForAHandshake() throws Exception {
        Member one = members.start(new TcpIdentity(Members.CLUSTER, 1),
                new HostPort("127.0.0.1", 0), hooked,
                Members.LIMITS.withTimes(new TcpLimits.Times(100, 100, 100, 20, 100, 100)));

        do { // If the machine stalls, the time ends before the request arrives.
            knock(one, ascii("GET /"));
        } while (events.isEmpty());

        assertThat(events).containsExactly("http");
    }

    @Test
    void peerThatAnswersInHttpCausesOneWarning() throws Exception {
        try (ServerSocket web = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            members.start(1).network()
                    .addPeer(Members.peer(2, new HostPort("127.0.0.1", web.getLocalPort())));

            for (int i = 0; i < 4; i++) {
                try (RawPeer dialer = RawPeer.accept(web)) {
                    dialer.send(ascii("HTTP/1.1 400 Bad Request\r\n\r\n"));
                    assertThat(dialer.isClosedByOther()).isTrue();
                }
            }

            assertThat(warnings.lines()).filteredOn(line -> line.contains("speaks HTTP"))
                    .hasSize(1);
        }
    }

    @Test
    void peerThatStartsLaterCausesNoWarning() throws Exception {
        HostPort later = new HostPort("127.0.0.1", FreePorts.reserve(1).get(0));
        Member one = members.start(1, hooked);
        one.network().addPeer(Members.peer(2, later));
        one.network().send(1, Samples.numbered(1, 2, 1));
        assertThat(RecordingListener.next(one.heard().unreachable)).isEqualTo(2);
        assertThat(events).isEmpty();

        members.start(new TcpIdentity(Members.CLUSTER, 2), later, Members.LIMITS);

        assertThat(RecordingListener.next(events)).isEqualTo("established 2");
        assertThat(warnings.lines()).isEmpty();
    }

    /**
     * A script deletes a member's data after a mismatch. A connection from another cluster must not
     * cause that.
     */
    @Test
    void onlyAPeerOfTheSameClusterCanMistakeThisMember() throws Exception {
        Member one = members.start(1, hooked);

        for (long cluster : List.of(8L, Members.CLUSTER)) {
            knock(one, RawPeer.bytes(FrameKind.HELLO,
                    new Hello(cluster, 2, 3, StreamKind.MESSAGES).encoded()));
        }

        assertThat(events).containsExactly("2 wants 3");
    }

    @Test
    void onlyARefusalOfTheClusterIdMeansAnotherCluster() throws Exception {
        Member one = members.start(1, hooked);
        one.network().addPeer(Members.peer(2, members.start(4).address()));
        one.network().send(1, Samples.numbered(1, 2, 1));
        assertThat(RecordingListener.next(one.heard().unreachable)).isEqualTo(2);

        one.network().addPeer(
                Members.peer(3, members.start(new TcpIdentity(8, 3), Members.LIMITS).address()));

        assertThat(RecordingListener.next(events)).isEqualTo("other cluster at 3");
    }

    private static void knock(Member member, byte[] bytes) throws IOException {
        try (RawPeer stranger = RawPeer.connect(member.address())) {
            stranger.send(bytes);
            assertThat(stranger.isClosedByOther()).isTrue();
        }
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
