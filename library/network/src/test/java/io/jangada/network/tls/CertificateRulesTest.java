// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.tls.TestAuthority.Wish;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Which certificates are accepted, at either end: those that Go's crypto/tls and crypto/x509 accept, and no others. Each row is a
 * certificate; the reasons say why a dialer refuses it as a server's, and an acceptor as a client's.
 */
@Tag("thorough")
class CertificateRulesTest {
    private static final String HOST = "127.0.0.1";
    private static final String ACCEPTED = "";

    @TempDir
    Path directory;

    private final ManualClock clock = new ManualClock();
    private final List<String> wrong = new ArrayList<>();
    private TestAuthority authority;
    private KeyPair key;
    private PeerTls other;

    @BeforeEach
    void found() throws Exception {
        authority = new TestAuthority(directory, "authority");
        key = TestAuthority.pair("EC", "secp256r1");
        other = authority.mutual("other", HOST);
    }

    @Test
    void certificatesAreAcceptedAndRefusedAsByGo() throws Exception {
        keys();
        uses();
        names();
        times();
        paths();
        limits();

        assertThat(wrong).isEmpty();
    }

    private void keys() throws Exception {
        accepted("RSA", Wish.of(TestAuthority.pair("RSA", "2048"), HOST));
        accepted("P-256", Wish.of(key, HOST));
        accepted("P-384", Wish.of(TestAuthority.pair("EC", "secp384r1"), HOST));
        accepted("P-521", Wish.of(TestAuthority.pair("EC", "secp521r1"), HOST));
        accepted("Ed25519", Wish.of(TestAuthority.pair("EdDSA", "Ed25519"), HOST));
        row("SHA-1", Wish.of(key, HOST).signedBy("SHA1withECDSA"), HOST, "insecure algorithm",
                "insecure algorithm");
    }

    private void uses() throws Exception {
        // The Kubernetes documentation creates such a certificate with openssl.
        accepted("no signatures", Wish.of(TestAuthority.pair("RSA", "2048"), HOST)
                .with(usage(KeyUsage.keyEncipherment | KeyUsage.dataEncipherment))
                .with(extended(KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth)));
        accepted("signatures alone",
                Wish.of(key, HOST).with(usage(KeyUsage.digitalSignature)));
        accepted("any use",
                Wish.of(key, HOST).with(extended(KeyPurposeId.anyExtendedKeyUsage)));
        row("servers", Wish.of(key, HOST).with(extended(KeyPurposeId.id_kp_serverAuth)), HOST,
                ACCEPTED, "is not valid for clients");
        row("clients", Wish.of(key, HOST).with(extended(KeyPurposeId.id_kp_clientAuth)), HOST,
                "is not valid for servers", ACCEPTED);
        row("programs", Wish.of(key, HOST).with(extended(KeyPurposeId.id_kp_codeSigning)), HOST,
                "is not valid for servers", "is not valid for clients");
        row("unknown extension", Wish.of(key, HOST)
                .with(Wish.extension(new ASN1ObjectIdentifier("1.2.3.4"), DERNull.INSTANCE)),
                HOST, "has an unknown critical extension", "has an unknown critical extension");
    }

    private void names() throws Exception {
        row("underscore", Wish.of(key, "etcd_1"), "etcd_1", ACCEPTED, ACCEPTED);
        row("underscore and port", Wish.of(key, "etcd_1"), "etcd_1:2379", ACCEPTED, ACCEPTED);
        row("star", Wish.of(key, "*.example"), "a.example", ACCEPTED, ACCEPTED);
        row("dot", Wish.of(key, "a.example"), "a.example.", ACCEPTED, ACCEPTED);
        row("star for two", Wish.of(key, "*.example"), "a.b.example",
                "is not valid for a.b.example",
                ACCEPTED);
        row("another name", Wish.of(key, "b.example"), "a.example",
                "is not valid for a.example, only for b.example", ACCEPTED);
        row("another address", Wish.of(key, "10.0.0.1"), HOST, "is not valid for 127.0.0.1",
                ACCEPTED);
        row("localhost", Wish.of(key), "localhost", "it has no alternative names", ACCEPTED);
    }

    private void times() throws Exception {
        row("expired", Wish.of(key, HOST).between(-20_000, -10_000), HOST, "expired at",
                "expired at");
        row("early", Wish.of(key, HOST).between(20_000, 30_000), HOST, "is not valid before",
                "is not valid before");
        TestAuthority old = TestAuthority.expired(directory, "old");
        row("of old", old, old.file(), Wish.of(key, HOST), HOST, "CN=old expired at",
                "CN=old expired at");
    }

    /* The limits of a directly trusted authority that another authority has signed. */
    private void limits() throws Exception {
        KeyPair own = TestAuthority.pair("EC", "secp384r1");
        Extension names = Wish.extension(Extension.nameConstraints, new NameConstraints(
                new GeneralSubtree[]{
                    new GeneralSubtree(new GeneralName(GeneralName.dNSName, "example"))},
                new GeneralSubtree[]{
                    new GeneralSubtree(new GeneralName(GeneralName.dNSName, "not.example"))}));
        TestAuthority narrow = authority.below("narrow", Wish.of(own).with(names)
                .with(Wish.extension(Extension.basicConstraints, new BasicConstraints(0))));
        Path trusted = Files.copy(directory.resolve("narrow-cert.pem"),
                directory.resolve("narrow.pem"));
        row("of an allowed name", narrow, trusted, Wish.of(key, "a.example"), "a.example",
                ACCEPTED, ACCEPTED);
        for (String host : List.of("a.else", "a.not.example")) {
            row("of " + host, narrow, trusted, Wish.of(key, host), host,
                    "violates the name constraints",
                    "violates the name constraints");
        }
        TestAuthority below = narrow.below("below-narrow", Wish.of(own)
                .with(Wish.extension(Extension.basicConstraints, new BasicConstraints(true))));
        row("one too deep", below, trusted, Wish.of(key, "a.example"), "a.example",
                "allows at most 0 intermediate CAs", "allows at most 0 intermediate CAs");
    }

    private void paths() throws Exception {
        TestAuthority stranger = new TestAuthority(directory, "stranger");
        row("strange", stranger, authority.file(), Wish.of(key, HOST), HOST,
                "is not signed by a trusted CA", "is not signed by a trusted CA");
        Path elsewhere = Files.createDirectories(directory.resolve("elsewhere"));
        TestAuthority namesake = new TestAuthority(elsewhere, "authority");
        row("of a namesake", namesake, authority.file(), Wish.of(key, HOST), HOST,
                "is not signed by a trusted CA", "is not signed by a trusted CA");
        Path both = Files.writeString(directory.resolve("both.pem"),
                Files.readString(authority.file()) + Files.readString(namesake.file()));
        row("of the second of a name", namesake, both, Wish.of(key, HOST), HOST, ACCEPTED,
                ACCEPTED);

        KeyPair between = TestAuthority.pair("EC", "secp384r1");
        Extension signs = Wish.extension(Extension.basicConstraints, new BasicConstraints(true));
        row("below", authority.below("between", Wish.of(between).with(signs)), authority.file(),
                Wish.of(key, HOST), HOST, ACCEPTED, ACCEPTED);
        row("below clients",
                authority.below("for-clients", Wish.of(between).with(signs)
                        .with(extended(KeyPurposeId.id_kp_clientAuth))),
                authority.file(), Wish.of(key, HOST), HOST, "is not signed by a trusted CA",
                ACCEPTED);
        row("below a member", authority.below("member", Wish.of(between)), authority.file(),
                Wish.of(key, HOST), HOST, "is not signed by a trusted CA",
                "is not signed by a trusted CA");

        TestAuthority member = authority.below("member", Wish.of(between));
        row("below a trusted member", member, directory.resolve("member-cert.pem"),
                Wish.of(key, HOST), HOST, "is not signed by a trusted CA",
                "is not signed by a trusted CA");

        KeyFiles itself = authority.issue("itself", Wish.of(key, HOST));
        row("itself", itself, itself.certificateFile(), HOST, ACCEPTED, ACCEPTED);
        KeyFiles old = authority.issue("old", Wish.of(key, HOST).signedBy("SHA1withECDSA"));
        row("itself, by SHA-1", old, old.certificateFile(), HOST, ACCEPTED, ACCEPTED);
    }

    private static Extension usage(int bits) throws Exception {
        return Wish.extension(Extension.keyUsage, new KeyUsage(bits));
    }

    private static Extension extended(KeyPurposeId... uses) throws Exception {
        return Wish.extension(Extension.extendedKeyUsage, new ExtendedKeyUsage(uses));
    }

    private void accepted(String name, Wish wish) throws Exception {
        row(name, wish, HOST, ACCEPTED, ACCEPTED);
    }

    private void row(String name, Wish wish, String host, String asServer, String asClient)
            throws Exception {
        row(name, authority, authority.file(), wish, host, asServer, asClient);
    }

    private void row(String name, TestAuthority signer, Path trusted, Wish wish, String host,
            String asServer, String asClient) throws Exception {
        row(name, signer.issue("subject", wish), trusted, host, asServer, asClient);
    }

    private void row(String name, KeyFiles shown, Path trusted, String host, String asServer,
            String asClient) throws Exception {
        TlsContexts subject = open(shown, new PeerTrust.Mutual(authority.file()));
        TlsContexts checking = open(new KeyFiles(other.certificateFile(), other.keyFile()),
                new PeerTrust.Mutual(trusted));
        compare(name + " as a server", asServer, outcome(subject, checking, host));
        compare(name + " as a client", asClient, outcome(checking, subject, HOST));
    }

    private void compare(String what, String expected, String found) {
        if (expected.isEmpty() ? !found.isEmpty() : !found.contains(expected)) {
            wrong.add(what + ": " + (found.isEmpty() ? "accepted" : found));
        }
    }

    private TlsContexts open(KeyFiles keys, PeerTrust trust) throws Exception {
        return TlsContexts.open(new PeerTls(keys.certificateFile(), keys.keyFile(), trust,
                List.of(), List.of()), Runnable::run, clock);
    }

    private static String outcome(TlsContexts acceptor, TlsContexts dialer, String host) {
        try {
            var _ = Handshakes.between(acceptor, dialer, host);
            return ACCEPTED;
        } catch (Exception refused) {
            return TlsFailure.reason(refused);
        }
    }
}
