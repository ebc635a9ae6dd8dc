// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.HostPort;
import io.jangada.network.MemorySource;
import io.jangada.network.RecordingListener;
import io.jangada.network.Samples;
import io.jangada.network.Warnings;
import io.jangada.network.tcp.Members.Member;
import io.jangada.network.tcp.internal.PeerEncryption;
import io.jangada.network.tcp.internal.PeerHooks;
import io.jangada.network.tls.ManualClock;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.PeerTrust;
import io.jangada.network.tls.SelfSigned;
import io.jangada.network.tls.TestAuthority;
import io.jangada.network.tls.TlsContexts;
import io.jangada.network.tls.TlsFailure;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Message;
import io.jangada.raft.model.Snapshot;
import io.netty.handler.ssl.SslContext;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class TcpTlsTest {
    private static final String HOST = "127.0.0.1";

    @TempDir
    Path directory;

    private final Members members = new Members();
    private final ManualClock clock = new ManualClock();
    private TestAuthority authority;

    @BeforeEach
    void found() throws Exception {
        authority = new TestAuthority(directory, "authority");
    }

    @AfterEach
    void close() {
        members.close();
    }

    @Test
    void memberIsLocatedOnlyAtANameOfItsCertificate() throws Exception {
        Member one = members.start(1, options(authority.mutual("one", HOST)));
        Member two = members.start(2, options(authority.mutual("two", HOST)));
        HostPort alias = new HostPort("localhost", two.address().port());

        assertThat(one.network().locate(Members.peer(2, alias, two.address())).get())
                .contains(two.address());
    }

    /** The first handshake of a JVM is slow, so this happens in healthy starts. */
    @Test
    void peerThatGivesUpTheHandshakeCausesNoWarning() throws Exception {
        Member one = members.start(1, options(authority.mutual("one", HOST)));
        SSLEngine impatient = SSLContext.getDefault().createSSLEngine();
        impatient.setUseClientMode(true);
        ByteBuffer records = ByteBuffer.allocate(1 << 16);
        impatient.wrap(ByteBuffer.allocate(0), records);
        impatient.closeOutbound();
        while (!impatient.isOutboundDone()) {
            impatient.wrap(ByteBuffer.allocate(0), records);
        }

        try (Warnings warnings = new Warnings(Acceptor.class.getName());
                RawPeer peer = RawPeer.connect(one.address())) {
            peer.send(Arrays.copyOf(records.array(), records.position()));
            assertThat(peer.isClosedByOther()).isTrue();
            members.loop().submit(() -> {}).get(); // The close is over, and has queued its report.
            members.loop().submit(() -> {}).get();

            assertThat(warnings.lines()).isEmpty();
        }
    }

    @Test
    void messagesAndSnapshotsTravelEncrypted() throws Exception {
        Member one = members.start(1, options(authority.mutual("one", HOST)));
        Member two = members.start(2, options(authority.mutual("two", HOST)));
        Members.introduce(1, one, 2, two);

        for (int i = 1; i <= 1_000; i++) {
            one.network().send(1, Samples.numbered(1, 2, i));
        }
        one.network().send(1, append(3 << 20));
        two.network().send(1, Samples.numbered(2, 1, 1));

        for (int i = 1; i <= 1_000; i++) {
            assertThat(two.heard().next()).isEqualTo(Samples.numbered(1, 2, i));
        }
        assertThat(two.heard().next()).isEqualTo(append(3 << 20));
        assertThat(one.heard().next()).isEqualTo(Samples.numbered(2, 1, 1));
        var source = new MemorySource(3 << 20, Long.MAX_VALUE);
        assertThat(snapshot(one, source)).isTrue();
        assertThat(RecordingListener.next(two.heard().snapshots)).isEqualTo(source.bytes());
    }

    @Test
    void membersWithCertificatesOfTheirOwnTalk() throws Exception {
        Member one = members.start(1, options(SelfSigned.in(directory.resolve("1"),
                List.of(), clock)));
        Member two = members.start(2, options(SelfSigned.in(directory.resolve("2"),
                List.of(), clock)));
        Members.introduce(1, one, 2, two);

        reaches(one, two, 2);
        reaches(two, one, 1);
    }

    /** A socket in the file system has no host in its address; only members of the same machine can be there. */
    @Test
    void membersAtSocketsInTheFileSystemAreForLocalhost() throws Exception {
        Member one = members.start(new TcpIdentity(Members.CLUSTER, 1),
                HostPort.ofSocket(directory.resolve("1.sock")),
                options(authority.mutual("one", "localhost")), Members.LIMITS);
        Member two = members.start(new TcpIdentity(Members.CLUSTER, 2),
                HostPort.ofSocket(directory.resolve("2.sock")),
                options(authority.mutual("two", "localhost")), Members.LIMITS);
        Members.introduce(1, one, 2, two);

        reaches(one, two, 2);
        reaches(two, one, 1);
    }

    @Test
    void untrustedPeerIsRefusedWithTheReasonAndOthersStayConnected()
            throws Exception {
        var stranger = new TestAuthority(directory, "stranger");
        Member one = members.start(1, options(authority.mutual("one", HOST)));
        Member two = members.start(2, options(authority.mutual("two", HOST)));
        Members.introduce(1, one, 2, two);
        reaches(one, two, 2);

        refuses(one, options(authority.expired("expired", HOST)),
                "out of date", "certificate");
        refuses(one, options(stranger.mutual("other", HOST)),
                "not accepted", "certificate");
        refuses(one, options(authority.mutual("elsewhere", "10.1.2.3")),
                "is not valid for 127.0.0.1, only for 10.1.2.3", "");
        refuses(one, TcpOptions.PLAIN, "closed the connection in the TLS handshake",
                "it may want TLS");

        reaches(one, two, 2);
        reaches(two, one, 1);
        assertThat(one.network().stats().get(0).connection().connects()).isEqualTo(1);
        assertThat(two.network().stats().get(0).connection().connects()).isEqualTo(1);
    }

    @Test
    void memberDialsAgainWithTlsIfAPeerHangsUpOnPlainText() throws Exception {
        TcpOptions upgrading = upgrading(authority.mutual("one", HOST));
        Member one = members.start(1, upgrading);
        Member two = members.start(2, options(authority.mutual("two", HOST)));
        two.heard().rosters.put(1L, Bytes.utf8("ours"));

        try (var warnings = new Warnings(Dialer.class.getName())) {
            Members.introduce(1, one, 2, two);
            reaches(one, two, 2);

            assertThat(snapshot(one, new MemorySource(1_000, Long.MAX_VALUE))).isTrue();
            assertThat(one.network().locate(Members.peer(2, new HostPort(HOST, 1), two.address()))
                    .get()).contains(two.address());
            assertThat(warnings.lines()).singleElement().asString().contains("a peer wants TLS");
        }
        assertThat(new TcpInquiry(upgrading, Members.LIMITS, members.runtime())
                .ask(two.address(), 1).get()).isEqualTo(Bytes.utf8("ours"));
        assertThat(failure(two, 1)).contains("TLS handshake");
        assertThat(one.heard().received).isEmpty();
    }

    @Test
    void secondConnectionChecksThePeersCertificate() throws Exception {
        Member one = members.start(1, upgrading(authority.mutual("one", HOST)));

        refuses(one, options(new TestAuthority(directory, "stranger").mutual("other", HOST)),
                "plain text failed, and so did TLS: the other end's certificate is not accepted",
                "");
    }

    /** Listens and dials in plain text, and has {@code tls} for a second connection. */
    private TcpOptions upgrading(PeerTls tls) throws Exception {
        return TcpOptions.PLAIN
                .withAdmission(new Upgrading(TlsContexts.open(tls, Runnable::run, clock)));
    }

    private record Upgrading(TlsContexts tls) implements Admission, PeerHooks, PeerEncryption {
        @Override
        public Optional<PeerEncryption> encryption() {
            return Optional.of(this);
        }

        @Override
        public Optional<TlsContexts> listener(HostPort address) {
            return Optional.empty();
        }

        @Override
        public Optional<CompletableFuture<SslContext>> dialer(HostPort address) {
            return Optional.empty();
        }

        @Override
        public Optional<CompletableFuture<SslContext>> secondDialer() {
            return Optional.of(PeerEncryption.dialerOf(tls));
        }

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
    }

    @Test
    void dialerWithoutACertificateIsRefused() throws Exception {
        Member one = members.start(1, options(authority.mutual("one", HOST)));
        PeerTls two = authority.mutual("two", HOST);
        Member none = members.start(2, options(new PeerTls(two.certificateFile(), two.keyFile(),
                new PeerTrust.AcceptorOnly(authority.file()), List.of(), List.of())));
        none.network().addPeer(Members.peer(1, one.address()));
        one.network().addPeer(Members.peer(2, none.address()));

        assertThat(failure(none, 1)).contains("a certificate is required");
        reaches(one, none, 2);
        assertThat(one.heard().received).isEmpty();
    }

    @Test
    void onlyAllowedCommonNamesGetInInEitherDirection() throws Exception {
        Member one = members.start(1, options(authority.mutual("one", HOST)
                .withAllowedCommonNames(List.of("one", "two"))));
        Member two = members.start(2, options(authority.mutual("two", HOST)
                .withAllowedCommonNames(List.of("one", "two"))));
        Member three = members.start(3, options(authority.mutual("three", HOST)));
        Members.introduce(1, one, 2, two);
        Members.introduce(1, one, 3, three);

        reaches(one, two, 2);
        assertThat(failure(one, 3)).contains("the common name \"three\" is not allowed");
        assertThat(failure(three, 1)).contains("refuses this end's certificate");
        assertThat(one.heard().received).isEmpty();
    }

    @Test
    void onlyAllowedHostNamesGetIn() throws Exception {
        Member one = members.start(1, options(authority.mutual("one", HOST, "peers.example")
                .withAllowedHostnames(List.of("peers.example"))));
        Member two = members.start(2, options(authority.mutual("two", HOST, "peers.example")));
        Member three = members.start(3, options(authority.mutual("three", HOST)));
        Members.introduce(1, one, 2, two);
        Members.introduce(1, one, 3, three);

        reaches(one, two, 2);
        reaches(two, one, 1);
        assertThat(failure(one, 3)).contains("not valid for any of the allowed host names");
        assertThat(failure(three, 1)).contains("refuses this end's certificate");
    }

    @Test
    void replacedFilesCountForNewConnectionsAndOldOnesStay() throws Exception {
        PeerTls ofTwo = authority.mutual("two", HOST);
        Member one = members.start(1, options(authority.mutual("one", HOST)));
        Member two = members.start(2, options(ofTwo));
        Member three = members.start(3, options(authority.mutual("three", HOST)));
        one.network().addPeer(Members.peer(2, two.address()));
        reaches(one, two, 2);

        replace(authority.expired("worse", HOST), ofTwo);
        clock.pass(1);
        three.network().addPeer(Members.peer(2, two.address()));
        assertThat(failure(three, 2)).contains("out of date");
        reaches(one, two, 2);
        assertThat(one.network().stats().get(0).connection().connects()).isEqualTo(1);

        replace(authority.mutual("better", HOST), ofTwo);
        clock.pass(1);
        reaches(three, two, 2);
    }

    @Test
    void halfATlsHandshakeEndsWithTheTimeLimit() throws Exception {
        TcpLimits limits = Members.LIMITS
                .withTimes(new TcpLimits.Times(60_000, 50, 60_000, 20, 1_000, 60_000));
        Member one = members.start(new TcpIdentity(Members.CLUSTER, 1), new HostPort(HOST, 0),
                options(authority.mutual("one", HOST)), limits);
        try (RawPeer silent = RawPeer.connect(one.address());
                RawPeer half = RawPeer.connect(one.address())) {
            half.send(new byte[]{0x16, 3, 1, 2, 0, 1});
            assertThat(silent.isClosedByOther()).isTrue();
            assertThat(half.isClosedByOther()).isTrue();
        }
    }

    @Test
    void aPlainFrameIsNoTls() throws Exception {
        Member one = members.start(1, options(authority.mutual("one", HOST)));
        try (RawPeer plain = RawPeer.connect(one.address())) {
            plain.send(RawPeer.bytes(FrameKind.HELLO,
                    new Hello(Members.CLUSTER, 2, 1, StreamKind.MESSAGES).encoded()));
            assertThat(plain.isClosedByOther()).isTrue();
        }
        try (RawPeer huge = RawPeer.connect(one.address())) {
            huge.send(ByteBuffer.allocate(4).putInt(1 << 30).array());
            huge.send(new byte[8]);
            assertThat(huge.isClosedByOther()).isTrue();
        }
        assertThat(one.heard().received).isEmpty();
    }

    /** Load balancers connect only to check that a port is open. */
    @Test
    void aConnectionThatSaysNothingIsNotWorthALine() {
        assertThat(List.of(Connection.CLOSED_BY_OTHER,
                TlsFailure.reason(new ClosedChannelException()),
                "recvAddress(..) failed: Connection reset by peer", "Connection reset"))
                .allMatch(Acceptor::isProbe);
        assertThat(List.of("the other end does not speak TLS",
                "no handshake within 5000 ms", "the other end's certificate is out of date: x"))
                .noneMatch(Acceptor::isProbe);
    }

    /**
     * Checks that connections to a member with {@code options} fail with the reason {@code dialed},
     * and connections from it with the reason {@code dials}.
     */
    private void refuses(Member one, TcpOptions options, String dialed, String dials)
            throws Exception {
        Member bad = members.start(9, options);
        one.network().addPeer(Members.peer(9, bad.address()));
        assertThat(failure(one, 9)).contains(dialed);
        one.network().updatePeer(Members.peer(9, new HostPort(HOST, 1)));
        if (!dials.isEmpty()) {
            bad.network().addPeer(Members.peer(1, one.address()));
            assertThat(failure(bad, 1)).containsIgnoringCase(dials);
        }
        one.network().removePeer(9);
        bad.network().close();
        assertThat(bad.heard().received).isEmpty();
    }

    /** Why {@code from} cannot reach {@code peer}. */
    private static String failure(Member from, long peer) throws InterruptedException {
        from.heard().unreachable.clear();
        do {
            from.network().send(1, Samples.numbered(1, peer, 1));
        } while (from.heard().unreachable.poll(10, TimeUnit.MILLISECONDS) == null
                && !Thread.interrupted());
        return from.network().stats().stream().filter(one -> one.id() == peer).findFirst()
                .orElseThrow().connection().lastFailure();
    }

    private static void reaches(Member from, Member to, long id) throws InterruptedException {
        do {
            from.network().send(1, new Message.TransferLeader(1, id, 1));
        } while (to.heard().received.poll(10, TimeUnit.MILLISECONDS) == null);
    }

    private static boolean snapshot(Member from, MemorySource source) throws Exception {
        var delivered = new CompletableFuture<Boolean>();
        from.network().sendSnapshot(1, new Message.InstallSnapshot(1, 2, 5,
                new Snapshot(new EntryId(4, 100), ConfState.ofVoters(List.of(1L, 2L)),
                        Bytes.EMPTY)),
                source, delivered::complete);
        return delivered.get();
    }

    private static Message append(int bytes) {
        return new Message.AppendRequest(1, 2, 1, EntryId.ZERO,
                List.of(new Entry(1, 1, EntryType.NORMAL, Bytes.wrap(new byte[bytes]))), 0);
    }

    private TcpOptions options(PeerTls tls) throws Exception {
        return TcpOptions.PLAIN.withTls(TlsContexts.open(tls, Runnable::run, clock));
    }

    private static void replace(PeerTls by, PeerTls old) throws Exception {
        Files.move(by.keyFile(), old.keyFile(), StandardCopyOption.REPLACE_EXISTING);
        Files.move(by.certificateFile(), old.certificateFile(),
                StandardCopyOption.REPLACE_EXISTING);
    }
}
