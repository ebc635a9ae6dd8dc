// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.network.tls.KeyFiles;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.PeerTrust;
import io.jangada.network.tls.TlsOptions;
import io.jangada.network.tls.TlsOptions.SourceAddress;
import io.jangada.server.config.TlsConfig.CertificateUse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TlsFlagsTest {
    private static final String CLIENT_PAIR = "--cert-file=c --key-file=k";
    private static final String PEER_PAIR = "--peer-cert-file=c --peer-key-file=k";

    @Test
    void tlsIsOffByDefault() throws Exception {
        assertThat(tls("")).isEqualTo(TlsConfig.PLAIN);
    }

    @Test
    void trustedAuthorityRequiresClientCertificates() throws Exception {
        assertThat(clients(CLIENT_PAIR).trust()).isEqualTo(new PeerTrust.PublicAuthorities());
        assertThat(clients(CLIENT_PAIR + " --trusted-ca-file=a").trust())
                .isEqualTo(new PeerTrust.Mutual(Path.of("a")));
        assertThat(tls(CLIENT_PAIR + " --trusted-ca-file=a").users())
                .isEqualTo(CertificateUse.CONNECTION);
        assertThat(tls(CLIENT_PAIR + " --trusted-ca-file=a --client-cert-auth").users())
                .isEqualTo(CertificateUse.USER);
    }

    @Test
    void allClientFlagsAreUsed() throws Exception {
        PeerTls clients = clients(CLIENT_PAIR + " --trusted-ca-file=a --client-crl-file=r"
                + " --client-cert-allowed-hostname=h1,h2 --client-cert-file=dc"
                + " --client-key-file=dk --tls-min-version=TLS1.2 --tls-max-version=TLS1.2"
                + " --cipher-suites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256");

        assertThat(clients).isEqualTo(new PeerTls(Path.of("c"), Path.of("k"),
                new PeerTrust.Mutual(Path.of("a")), List.of(), List.of("h1", "h2"),
                new TlsOptions(List.of("TLSv1.2"), List.of("TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"),
                        List.of("h2", "http/1.1"), List.of(Path.of("r")),
                        List.of(new KeyFiles(Path.of("dc"), Path.of("dk"))),
                        SourceAddress.ANY)));
    }

    @Test
    void allPeerFlagsAreUsed() throws Exception {
        PeerTls peers = peers(PEER_PAIR + " --peer-trusted-ca-file=a --peer-client-cert-auth"
                + " --peer-crl-file=r --peer-cert-allowed-cn=n1,n2 --peer-client-cert-file=dc"
                + " --peer-client-key-file=dk --tls-min-version=TLS1.3");

        assertThat(peers).isEqualTo(new PeerTls(Path.of("c"), Path.of("k"),
                new PeerTrust.Mutual(Path.of("a")), List.of("n1", "n2"), List.of(),
                new TlsOptions(List.of("TLSv1.3"), List.of(), List.of(), List.of(Path.of("r")),
                        List.of(new KeyFiles(Path.of("dc"), Path.of("dk"))),
                        SourceAddress.NAMED)));
        assertThat(peers(PEER_PAIR + " --peer-trusted-ca-file=a --peer-cert-allowed-hostname=h"
                + " --peer-skip-client-san-verification"))
                .returns(List.of("h"), PeerTls::allowedHostnames)
                .returns(SourceAddress.ANY, tls -> tls.options().sourceAddress());
    }

    @Test
    void autoTlsCreatesMissingCertificates() throws Exception {
        TlsConfig tls = tls("--auto-tls --peer-auto-tls --self-signed-cert-validity=2");

        assertThat(tls.clients()).isInstanceOfSatisfying(TlsSide.SelfMade.class,
                made -> assertThat(made.validity()).isEqualTo(Duration.ofDays(730)));
        assertThat(tls.peers()).isInstanceOf(TlsSide.SelfMade.class);
        assertThat(tls("--auto-tls " + CLIENT_PAIR).clients()).as("files take precedence")
                .isInstanceOf(TlsSide.Files.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"--cert-file=c | --cert-file and --key-file must be set",
        "--key-file=k | must be set together", "--peer-cert-file=c | must be set together",
        "--client-key-file=k | must be set together",
        "--peer-client-cert-file=c | must be set together",
        "--cert-file=c --key-file=k --client-cert-allowed-hostname=h | or --trusted-ca-file",
        "--peer-cert-file=c --peer-key-file=k --peer-cert-allowed-cn=n | or --peer-trusted-ca-file",
        "--peer-cert-allowed-cn=n --peer-cert-allowed-hostname=h | cannot be combined: set only one",
        "--client-cert-allowed-cn=n --client-cert-allowed-hostname=h | cannot be combined: set only one",
        "--auto-tls --trusted-ca-file=a | does not verify certificates",
        "--peer-auto-tls --peer-client-cert-auth | does not verify certificates",
        "--peer-auto-tls --peer-crl-file=r | does not verify certificates",
        "--auto-tls --self-signed-cert-validity=101 | must be between 1 and 100 years",
        "--tls-min-version=TLS1.1 | must be TLS1.2 or TLS1.3",
        "--tls-max-version=1.3 | must be TLS1.2 or TLS1.3",
        "--tls-min-version=TLS1.3 --tls-max-version=TLS1.2 | above --tls-max-version",
        "--cipher-suites=TLS_RSA_WITH_AES_128_CBC_SHA --tls-min-version=TLS1.3 | when only TLS1.3",
        "--cipher-suites=ECDHE-RSA-AES128-SHA | is not one of",
        "--auto-tls --cipher-suites=TLS_RSA_WITH_RC4_128_SHA --tls-max-version=TLS1.2 | has no suite",
        "--auto-tls --cipher-suites=TLS_AES_128_GCM_SHA256 --tls-max-version=TLS1.2 | has no suite",
        "--listen-peer-urls=https://h:1 | --peer-cert-file and --peer-key-file are missing",
        "--listen-metrics-urls=https://h:1 | must be provided for metrics secure url https://h:1"})
    void contradictoryFlagsAreRefused(String flags, String why) {
        assertThatThrownBy(() -> config(flags)).isInstanceOf(ConfigException.class)
                .hasMessageContaining(why);
    }

    /** As in etcd, which then leaves the trusted authorities in Go's configuration empty. */
    @Test
    void systemAuthoritiesAreTrustedWithoutAFile() throws Exception {
        assertThat(clients(CLIENT_PAIR + " --client-cert-auth").trust())
                .isEqualTo(new PeerTrust.PublicAuthorities(PeerTrust.Dialers.PROVEN));
        assertThat(peers(PEER_PAIR + " --peer-crl-file=r").trust())
                .isEqualTo(new PeerTrust.PublicAuthorities(PeerTrust.Dialers.ANYONE));
    }

    @Test
    void peerUrlsMayMixSchemes() throws Exception {
        ServerConfig config = config("--peer-auto-tls --listen-peer-urls=http://h:1,https://h:2"
                + " --initial-advertise-peer-urls=https://h:3"
                + " --initial-cluster=default=https://h:3,other=http://i:1");

        config.checkFirstStart();
        assertThat(config.tlsNotes()).isEmpty();
    }

    @Test
    void initialClusterWithTheMembersFormerSchemeIsRefused() throws Exception {
        ServerConfig config = config("--peer-auto-tls --listen-peer-urls=https://h:1"
                + " --initial-advertise-peer-urls=https://h:1 --initial-cluster=default=http://h:1");

        assertThatThrownBy(config::checkFirstStart).isInstanceOf(ConfigException.class)
                .hasMessageContaining("which has another scheme");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,TLS_AES_128_GCM_SHA256              | false | false
            TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA | true  | false
            TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA                                       | true  | true
            TLS_AES_128_GCM_SHA256                                                    | false | true
            """)
    void suitesThatAreNotOfferedGetANote(String suites, boolean isDropped, boolean isOnly13)
            throws Exception {
        List<String> notes = config(
                "--auto-tls --listen-client-urls=https://h:1 --advertise-client-urls=https://h:1"
                        + " --cipher-suites=" + suites)
                .tlsNotes();

        assertThat(notes).filteredOn(note -> note.contains("3DES_EDE_CBC_SHA, which"))
                .hasSize(isDropped ? 1 : 0);
        assertThat(notes).filteredOn(note -> !note.contains("3DES"))
                .hasSize(isOnly13 ? 1 : 0).allMatch(note -> note.endsWith("only TLS 1.3"));
    }

    @Test
    void httpUrlIgnoresCertificatesWithANote() throws Exception {
        ServerConfig config = config(CLIENT_PAIR + " --peer-auto-tls");

        assertThat(config.tlsNotes()).hasSize(2).allMatch(note -> note.contains("ignoring"));
        assertThat(config("").tlsNotes()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305",
        "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256"})
    void bothGoNamesOfAChaChaSuiteAreKnown(String name) throws Exception {
        assertThat(GoTls.cipherSuites(name + ", ", List.of("TLSv1.2")))
                .containsExactly("TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");
    }

    @Test
    void configFileHasTlsSections(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("file.yml"), """
                client-transport-security:
                  cert-file: c
                  key-file: k
                  client-cert-auth: true
                  trusted-ca-file: a
                  auto-tls: false
                  allowed-cn: [apiserver, operator]
                peer-transport-security:
                  cert-file: pc
                  key-file: pk
                  trusted-ca-file: pa
                  client-cert-auth: true
                  allowed-cn: n
                  skip-client-san-verification: true
                cipher-suites: [TLS_RSA_WITH_AES_128_GCM_SHA256]
                tls-min-version: TLS1.2
                """);

        TlsConfig tls = tls("--config-file=" + file);

        assertThat(tls.users()).isEqualTo(CertificateUse.USER);
        assertThat(((TlsSide.Files) tls.clients()).tls())
                .returns(new PeerTrust.Mutual(Path.of("a")), PeerTls::trust)
                .returns(List.of("apiserver", "operator"), PeerTls::allowedCommonNames);
        assertThat(((TlsSide.Files) tls.peers()).tls())
                .returns(List.of("n"), PeerTls::allowedCommonNames)
                .returns(Path.of("pc"), PeerTls::certificateFile)
                .returns(SourceAddress.ANY, peers -> peers.options().sourceAddress())
                .returns(List.of("TLS_RSA_WITH_AES_128_GCM_SHA256"),
                        peers -> peers.options().cipherSuites());
    }

    private static PeerTls clients(String flags) throws Exception {
        return ((TlsSide.Files) tls(flags).clients()).tls();
    }

    private static PeerTls peers(String flags) throws Exception {
        return ((TlsSide.Files) tls(flags).peers()).tls();
    }

    private static TlsConfig tls(String flags) throws Exception {
        return config(flags).tls();
    }

    private static ServerConfig config(String flags) throws Exception {
        var arguments = new ArrayList<>(List.of(flags.split(" ", -1)));
        arguments.removeIf(String::isEmpty);
        return ServerFlags.config(FlagValues.of(FlagArguments.parse(arguments), Map.of()));
    }
}
