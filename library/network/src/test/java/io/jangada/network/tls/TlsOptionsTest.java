// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.network.tls.TlsOptions.SourceAddress;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Handshakes between two ends in one thread, each with its own restrictions. */
class TlsOptionsTest {
    private static final String GCM = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384";

    @TempDir
    Path directory;

    private final ManualClock clock = new ManualClock();
    private TestAuthority authority;
    private PeerTls one;
    private PeerTls two;

    @BeforeEach
    void issue() throws Exception {
        authority = new TestAuthority(directory, "authority");
        one = authority.mutual("one", "127.0.0.1");
        two = authority.mutual("two", "127.0.0.1");
    }

    @Test
    void versionsAndCiphersAreThoseThatAreChosen() throws Exception {
        TlsOptions old = TlsOptions.DEFAULT.withProtocol(List.of("TLSv1.2"), List.of(GCM));

        var session = Handshakes.between(open(one.withOptions(old)), open(two))
                .engine().getSession();

        assertThat(session.getProtocol()).isEqualTo("TLSv1.2");
        assertThat(session.getCipherSuite()).isEqualTo(GCM);
        assertThat(Handshakes.between(open(one), open(two)).engine().getSession()
                .getProtocol()).isEqualTo("TLSv1.3");
        assertThatThrownBy(() -> Handshakes.between(open(one.withOptions(old)),
                open(two.withOptions(TlsOptions.DEFAULT.withProtocol(List.of("TLSv1.3"),
                        List.of())))))
                .isInstanceOf(Exception.class);
    }

    @Test
    void aClientBeginsNoSecondHandshakeOnAConnection() throws Exception {
        TlsOptions old = TlsOptions.DEFAULT.withProtocol(List.of("TLSv1.2"), List.of());
        var ends = Handshakes.open(open(one.withOptions(old)), open(two), "127.0.0.1");

        assertThatThrownBy(ends::renegotiate).rootCause().hasMessageContaining("renegotiation");
        assertThat(System.getProperty("jdk.tls.rejectClientInitiatedRenegotiation")).isNull();
    }

    @Test
    void listWithoutASuiteOfTheOlderVersionLeavesOnlyTheNewest() throws Exception {
        TlsContexts acceptor = open(one.withOptions(TlsOptions.DEFAULT
                .withProtocol(TlsOptions.DEFAULT.versions(), List.of("TLS_AES_128_GCM_SHA256"))));
        TlsContexts old = open(
                two.withOptions(TlsOptions.DEFAULT.withProtocol(List.of("TLSv1.2"), List.of())));

        assertThat(Handshakes.between(acceptor, open(two)).engine().getSession().getProtocol())
                .isEqualTo("TLSv1.3");
        assertThatThrownBy(() -> Handshakes.between(acceptor, old))
                .hasRootCauseInstanceOf(SSLException.class);
    }

    @Test
    void serverNameThatTheJdkRefusesIsNamedAsTheCause() throws Exception {
        SSLEngine client = open(two).latest().dialer().newEngine(ByteBufAllocator.DEFAULT);
        SSLParameters parameters = client.getSSLParameters();
        parameters.setServerNames(
                List.of(new SNIServerName(0, "stack_etcd".getBytes(StandardCharsets.US_ASCII)) {}));
        client.setSSLParameters(parameters);
        ByteBuffer hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
        client.wrap(ByteBuffer.allocate(0), hello);
        SslHandler server = open(one).latest().acceptor().newHandler(ByteBufAllocator.DEFAULT);

        assertThatThrownBy(
                () -> new EmbeddedChannel(server)
                        .writeInbound(Unpooled.wrappedBuffer(hello.flip())))
                .satisfies(refused -> assertThat(TlsFailure.reason(refused))
                        .contains("-Djdk.tls.server.disableExtensions=server_name"));
    }

    @Test
    void chosenCiphersLeaveTheNewestVersionOn() throws Exception {
        PeerTls narrow = one.withOptions(TlsOptions.DEFAULT
                .withProtocol(TlsOptions.DEFAULT.versions(), List.of(GCM)));

        assertThat(Handshakes.between(open(narrow), open(two)).engine().getSession()
                .getProtocol()).isEqualTo("TLSv1.3");
    }

    @Test
    void theAcceptorsFirstProtocolThatTheDialerKnowsIsSpoken()
            throws Exception {
        PeerTls server = one.withOptions(
                TlsOptions.DEFAULT.withApplicationProtocols(List.of("h2", "http/1.1")));
        PeerTls http = two.withOptions(
                TlsOptions.DEFAULT.withApplicationProtocols(List.of("http/1.1")));

        assertThat(Handshakes.between(open(server), open(server))
                .applicationProtocol()).isEqualTo("h2");
        assertThat(Handshakes.between(open(server), open(http))
                .applicationProtocol()).isEqualTo("http/1.1");
        assertThat(Handshakes.between(open(server), open(two))
                .applicationProtocol()).as("says nothing").isNull();
    }

    @Test
    void aRevokedCertificateIsRefusedAtBothEndsOnceTheListHasChanged() throws Exception {
        Path list = authority.revokeNothing();
        PeerTls checking = one
                .withOptions(TlsOptions.DEFAULT.withRevocationFiles(List.of(list)));
        TlsContexts contexts = open(checking);
        assertThatCode(() -> Handshakes.between(contexts, open(two)))
                .doesNotThrowAnyException();

        authority.revoke(two);
        clock.pass(1);

        assertThatThrownBy(() -> Handshakes.between(contexts, open(two)))
                .hasRootCauseInstanceOf(CertificateException.class).rootCause()
                .hasMessageContaining("is revoked");
        assertThatThrownBy(() -> Handshakes.between(open(two), contexts))
                .isInstanceOf(Exception.class);
        assertThatCode(() -> Handshakes.between(contexts, open(one)))
                .doesNotThrowAnyException();
    }

    @Test
    void errorNamesAMissingOrInvalidRevocationList() throws Exception {
        Path garbage = Files.writeString(directory.resolve("garbage.crl"), "garbage");
        Path missing = directory.resolve("nowhere.crl");
        for (Path file : List.of(garbage, missing)) {
            assertThatThrownBy(() -> open(one.withOptions(
                    TlsOptions.DEFAULT.withRevocationFiles(List.of(file)))))
                    .isInstanceOfSatisfying(TlsFileException.class,
                            e -> assertThat(e.file()).isEqualTo(file));
        }
    }

    @Test
    void aDialerShowsACertificateOfItsOwn() throws Exception {
        PeerTls other = authority.mutual("other");
        TlsContexts dialer = open(two.withOptions(TlsOptions.DEFAULT.withDialerKeys(
                List.of(new KeyFiles(other.certificateFile(), other.keyFile())))));

        var session = Handshakes.between(open(one), dialer).engine().getSession();

        assertThat(CertificateNames
                .commonName((X509Certificate) session.getPeerCertificates()[0])).contains("other");
    }

    @Test
    void theLastOfSeveralCommonNamesCounts() throws Exception {
        X509Certificate several = certificate("Users,CN=alice");

        assertThat(several.getSubjectX500Principal().getName())
                .isEqualTo("CN=alice,CN=Users,O=test");
        assertThat(CertificateNames.commonName(several)).contains("alice");
    }

    @Test
    void aCertificateIsForTheAddressThatItNamesOrThatItsNameLeadsTo() throws Exception {
        X509Certificate byAddress = certificate("a", "10.0.0.1");
        X509Certificate byName = certificate("b", "localhost");
        X509Certificate byNeither = certificate("c");

        SourceNames.check(byAddress, "10.0.0.1");
        SourceNames.check(byName, "127.0.0.1");
        SourceNames.check(byNeither, "10.0.0.9");
        assertThatThrownBy(() -> SourceNames.check(byAddress, "127.0.0.1"))
                .isInstanceOf(CertificateException.class).hasMessageContaining("127.0.0.1");
        assertThatThrownBy(() -> SourceNames.check(byName, "10.0.0.1"))
                .isInstanceOf(CertificateException.class);
    }

    @Test
    void theAddressOfADialerIsComparedIfItShallBe() throws Exception {
        PeerTls elsewhere = authority.mutual("elsewhere", "10.0.0.1");
        PeerTls strict = one
                .withOptions(TlsOptions.DEFAULT.withSourceAddress(SourceAddress.NAMED));

        assertThatThrownBy(() -> Handshakes.between(open(strict), open(elsewhere)))
                .hasStackTraceContaining("the source address of the connection");
        assertThatCode(() -> Handshakes.between(open(strict), open(two)))
                .doesNotThrowAnyException();
        assertThatCode(() -> Handshakes.between(open(one), open(elsewhere)))
                .doesNotThrowAnyException();
    }

    /** The resolver of the JDK knows the first name of an address only; containers have several. */
    @Test
    void everyNameThatAnAddressLeadsBackToCounts() throws Exception {
        X509Certificate second = certificate("second", "etcd-1.cluster.invalid");
        X509Certificate star = certificate("star", "*.cluster.invalid");
        List<String> names = List.of("node7.invalid", "etcd-1.cluster.invalid");

        SourceNames.check(second, "10.0.0.1", _ -> names);
        SourceNames.check(star, "10.0.0.1", _ -> names);
        SourceNames.check(star, "10.0.0.1", _ -> List.of("a.b.cluster.invalid"));
        assertThatThrownBy(() -> SourceNames.check(second, "10.0.0.1",
                _ -> List.of("etcd-2.cluster.invalid")))
                .isInstanceOf(CertificateException.class);
    }

    @Test
    void theFileOfHostsHasAllNamesOfAnAddress() throws Exception {
        Path hosts = Files.writeString(directory.resolve("hosts"),
                "127.0.0.1 localhost\n10.9.0.1\tone two # three\n10.9.0.1 four\n\n2001:db8::6 six\n");

        assertThat(ReverseNames.in(hosts, InetAddress.getByName("10.9.0.1")))
                .containsExactly("one", "two", "four");
        assertThat(ReverseNames.in(hosts, InetAddress.getByName("2001:db8::6")))
                .containsExactly("six");
        assertThat(ReverseNames.in(hosts, InetAddress.getByName("10.9.0.2"))).isEmpty();
        assertThat(ReverseNames.query(InetAddress.getByName("10.9.0.1")))
                .isEqualTo("1.0.9.10.in-addr.arpa");
        assertThat(ReverseNames.query(InetAddress.getByName("2001:db8::1a")))
                .startsWith("a.1.0.0.0.").endsWith("8.b.d.0.1.0.0.2.ip6.arpa");
    }

    private X509Certificate certificate(String name, String... hosts) throws Exception {
        return TlsFiles.certificates(authority.mutual(name, hosts).certificateFile()).get(0);
    }

    private TlsContexts open(PeerTls tls) throws Exception {
        return TlsContexts.open(tls, Runnable::run, clock);
    }
}
