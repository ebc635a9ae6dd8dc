// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.HostPort;
import io.jangada.network.RecordingListener;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.NoRouteToHostException;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.time.InstantSource;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A link to a peer that is known by a name. */
class DialerTest {
    private static final String NAME = "peer.test";
    private static final String NOBODYS = "127.0.0.9";

    private final Members members = new Members();
    private final RecordingListener heard = new RecordingListener();
    private final ChannelGroup channels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    /** The addresses that the DNS returns. */
    private volatile String[] addresses = {};
    private ServerSocket server;

    @BeforeEach
    void listen() throws Exception {
        server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    }

    @AfterEach
    void close() throws Exception {
        server.close();
        members.close();
    }

    private InetAddress[] lookUp(String host) throws UnknownHostException {
        assertThat(host).isEqualTo(NAME);
        String[] now = addresses;
        if (now.length == 0) {
            throw new UnknownHostException(host);
        }
        InetAddress[] found = new InetAddress[now.length];
        for (int i = 0; i < now.length; i++) {
            found[i] = InetAddress.getAllByName(now[i])[0];
        }
        return found;
    }

    private PeerLink open(TcpLimits limits) {
        PeerLink link = new PeerLink(
                Members.peer(2, new HostPort(NAME, server.getLocalPort())),
                members.runtime().loops().next(), members.runtime().blocking(),
                new Dialer(new TcpIdentity(Members.CLUSTER, 1), limits, members.runtime(),
                        channels, TcpOptions.PLAIN, this::lookUp),
                limits, heard, () -> false, new Backoff(limits.times(), new Random(1)),
                InstantSource.system());
        link.open();
        return link;
    }

    @Test
    void eachAddressOfANameIsTried() throws Exception {
        addresses = new String[]{NOBODYS, "127.0.0.1"};
        PeerLink link = open(Members.LIMITS);
        try (RawPeer peer = RawPeer.accept(server)) {
            peer.link(server, 2);
            assertThat(RecordingListener.next(heard.connected)).isEqualTo(2);
            assertThat(link.stats().connection().lastFailure()).isEmpty();
        }
        link.close().sync();
    }

    @Test
    void aNameIsLookedUpAtEachAttempt() throws Exception {
        PeerLink link = open(Members.LIMITS);
        awaitFailure(link, "cannot resolve the host name " + NAME);
        addresses = new String[]{NOBODYS};
        awaitFailure(link, NOBODYS);
        addresses = new String[]{"127.0.0.1"};
        try (RawPeer peer = RawPeer.accept(server)) {
            peer.link(server, 2);
            assertThat(RecordingListener.next(heard.connected)).isEqualTo(2);
        }
        link.close().sync();
    }

    /*
     * The peer's answer may have been lost. So the member tries again before the time limit for a
     * slow peer has passed.
     */
    @Tag("slow")
    @Test
    void aHandshakeWithoutAnAnswerIsBegunAnewSoon() throws Exception {
        addresses = new String[]{"127.0.0.1"};
        TcpLimits.Times times = Members.LIMITS.times();
        PeerLink link = open(Members.LIMITS.withTimes(new TcpLimits.Times(times.connectMillis(),
                8_000, times.keepAliveMillis(), times.backoffMinMillis(),
                times.backoffMaxMillis(), times.snapshotStallMillis())));
        try (RawPeer silent = RawPeer.accept(server);
                RawPeer peer = RawPeer.accept(server)) {
            peer.link(server, 2);
            assertThat(silent.isClosedByOther()).isTrue();
            assertThat(RecordingListener.next(heard.connected)).isEqualTo(2);
            assertThat(link.stats().connection().lastFailure())
                    .contains("no handshake within 1000 ms");
        }
        link.close().sync();
    }

    @Test
    void aPeerThatClosesAndThenRefusesIsGoneOnce() throws Exception {
        addresses = new String[]{"127.0.0.1"};
        PeerLink link = open(Members.LIMITS);
        try (RawPeer peer = RawPeer.accept(server)) {
            peer.link(server, 2);
            assertThat(RecordingListener.next(heard.connected)).isEqualTo(2);
            server.close();
        }
        awaitFailure(link, "Connection refused");
        addresses = new String[]{"127.0.0.1", NOBODYS};
        awaitFailure(link, NOBODYS);
        link.close().sync();
        assertThat(heard.gone).containsExactly(2L);
    }

    @Test
    void aRefusalCountsInAnyLanguage() {
        assertThat(Dialer.isRefusal(new ConnectException("Conexão recusada"))).isTrue();
        assertThat(Dialer.isRefusal(new ConnectTimeoutException())).isFalse();
        assertThat(Dialer.isRefusal(new NoRouteToHostException())).isFalse();
    }

    @Test
    void aPeerWhoseConnectionBreaksAndComesBackIsNotGone() throws Exception {
        addresses = new String[]{NOBODYS, "127.0.0.1"};
        PeerLink link = open(Members.LIMITS);
        for (int i = 0; i < 3; i++) {
            try (RawPeer peer = RawPeer.accept(server)) {
                peer.link(server, 2);
                assertThat(RecordingListener.next(heard.connected)).isEqualTo(2);
            }
        }
        link.close().sync();
        assertThat(heard.gone).isEmpty();
    }

    @Test
    void afterABreakPatienceStartsShortAndGrowsSlowly() {
        TcpLimits.Times times = TcpLimits.DEFAULTS.times();
        assertThat(Patience.afterBreak(0, 0, times)).isEqualTo(new Patience(500, 78));
        assertThat(Patience.afterBreak(4, 0, times)).isEqualTo(new Patience(2_000, 190));
        assertThat(Patience.afterBreak(0, 100, times)).isEqualTo(new Patience(500, 378));
        assertThat(Patience.afterBreak(9_999, 0, times)).isEqualTo(Patience.full(times));
    }

    @Tag("slow")
    @Test
    void aHandshakeThatHangsAfterABreakIsGivenUpSooner() throws Exception {
        addresses = new String[]{"127.0.0.1"};
        PeerLink link = open(Members.LIMITS.withTimes(
                new TcpLimits.Times(60_000, 48_000, 600_000, 20, 1_000, 60_000)));
        try (RawPeer peer = RawPeer.accept(server)) {
            peer.link(server, 2);
            assertThat(RecordingListener.next(heard.connected)).isEqualTo(2);
        }
        // The next connection waits in the server's backlog, without an answer.
        awaitFailure(link, "no handshake");
        assertThat(link.stats().connection().lastFailure()).containsPattern("within \\d{3,4} ms")
                .doesNotContain("6000");
        link.close().sync();
    }

    @Test
    void patienceDoublesUpToTheLimits() {
        TcpLimits.Times times = TcpLimits.DEFAULTS.times();
        assertThat(Patience.after(0, times)).isEqualTo(new Patience(500, 625));
        assertThat(Patience.after(1, times)).isEqualTo(new Patience(1_000, 1_250));
        assertThat(Patience.after(9, times)).isEqualTo(new Patience(2_000, 5_000));
        assertThat(Patience.full(times)).isEqualTo(new Patience(2_000, 5_000));
    }

    private static void awaitFailure(PeerLink link, String reason) {
        while (!link.stats().connection().lastFailure().contains(reason)) {
            Thread.onSpinWait();
        }
    }
}
