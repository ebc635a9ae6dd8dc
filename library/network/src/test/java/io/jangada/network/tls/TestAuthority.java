// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.NamedParameterSpec;
import java.security.spec.RSAKeyGenParameterSpec;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Object;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;

/** Signs certificates for tests, and writes them as files. */
public final class TestAuthority {
    private static final long DAY_SECONDS = 24 * 3600;
    private static final String SIGNATURE = "SHA256withECDSA";

    private final AtomicLong serial = new AtomicLong(1);
    private final X500Name name;
    private final KeyPair pair;
    private final Path directory;
    private final Path file;
    /** The intermediate certificates between an issued certificate and the root, in PEM. */
    private final String between;

    /** An authority that keeps its files in {@code directory}. */
    public TestAuthority(Path directory, String name) throws IOException {
        this.directory = directory;
        this.name = new X500Name("CN=" + name);
        this.pair = pair("EC", 256);
        this.file = directory.resolve(name + "-ca.pem");
        this.between = "";
        write(file, certificate(this.name, pair, List.of(), DAY_SECONDS, true));
    }

    /** An authority whose own certificate has expired. */
    static TestAuthority expired(Path directory, String name) throws IOException {
        TestAuthority authority = new TestAuthority(directory, name);
        write(authority.file, authority.certificate(authority.name, authority.pair, List.of(),
                -DAY_SECONDS / 2,
                true));
        return authority;
    }

    /**
     * The file of the root certificate. That is this authority's own, unless it is an intermediate
     * authority.
     */
    public Path file() {
        return file;
    }

    /** The root certificate in a key store. */
    public KeyStore trustStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setCertificateEntry("ca", TlsFiles.certificates(file).get(0));
        return store;
    }

    /** The key and the certificate of {@code tls} in a key store. */
    public static KeyStore keyStore(PeerTls tls, char[] password)
            throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("own", TlsFiles.key(tls.keyFile()), password,
                TlsFiles.certificates(tls.certificateFile()).toArray(X509Certificate[]::new));
        return store;
    }

    /** Mutual TLS with a new certificate that is valid for {@code hosts}. */
    public PeerTls mutual(String commonName, String... hosts) throws IOException {
        return issue(commonName, DAY_SECONDS, hosts);
    }

    /** Like {@link #mutual}, with a certificate that has expired. */
    public PeerTls expired(String commonName, String... hosts) throws IOException {
        return issue(commonName, -DAY_SECONDS / 2, hosts);
    }

    /** Like {@link #mutual}, with a certificate that only the accepting end may show. */
    public PeerTls serverOnly(String commonName, String... hosts) throws IOException {
        return restricted(commonName, KeyPurposeId.id_kp_serverAuth, hosts);
    }

    /** Like {@link #mutual}, with a certificate that only the dialing end may show. */
    public PeerTls clientOnly(String commonName, String... hosts) throws IOException {
        return restricted(commonName, KeyPurposeId.id_kp_clientAuth, hosts);
    }

    private PeerTls restricted(String commonName, KeyPurposeId usage, String... hosts)
            throws IOException {
        KeyFiles files = issue(commonName, Wish.of(pair("EC", 256), hosts)
                .with(Wish.extension(Extension.extendedKeyUsage, new ExtendedKeyUsage(usage))));
        return PeerTls.mutual(files.certificateFile(), files.keyFile(), file);
    }

    private PeerTls issue(String commonName, long seconds, String... hosts) throws IOException {
        KeyPair subject = pair("EC", 256);
        Path certificate = directory.resolve(commonName + "-cert.pem");
        Path key = directory.resolve(commonName + "-key.pem");
        write(key, new JcaPKCS8Generator(subject.getPrivate(), null));
        write(certificate, certificate(new X500Name("O=test,CN=" + commonName), subject,
                List.of(hosts), seconds, false));
        return PeerTls.mutual(certificate, key, file);
    }

    /** Writes a revocation list in DER that revokes the certificate of {@code tls}. */
    public Path revoke(PeerTls tls) throws IOException {
        Date now = Date.from(Instant.now());
        var builder = new X509v2CRLBuilder(name, now);
        builder.addCRLEntry(TlsFiles.certificates(tls.certificateFile()).get(0)
                .getSerialNumber(), now, CRLReason.keyCompromise);
        try {
            return Files.write(directory.resolve("revoked.crl"), builder.build(
                    new JcaContentSignerBuilder("SHA256withECDSA").build(pair.getPrivate()))
                    .getEncoded());
        } catch (OperatorCreationException e) {
            throw new IOException(e);
        }
    }

    /** Writes a revocation list in DER that revokes nothing. */
    public Path revokeNothing() throws IOException {
        try {
            return Files.write(directory.resolve("revoked.crl"),
                    new X509v2CRLBuilder(name, Date.from(Instant.now())).build(
                            new JcaContentSignerBuilder("SHA256withECDSA")
                                    .build(pair.getPrivate()))
                            .getEncoded());
        } catch (OperatorCreationException e) {
            throw new IOException(e);
        }
    }

    /** A key as other programs write it, PKCS#1 or SEC1, with its certificate. */
    public PeerTls traditional(String algorithm, int bits) throws IOException {
        KeyPair subject = pair(algorithm, bits);
        Path certificate = directory.resolve(algorithm + "-cert.pem");
        Path key = directory.resolve(algorithm + "-key.pem");
        write(key, subject.getPrivate() instanceof ECPrivateKey ec
                ? sec1(ec)
                : subject.getPrivate());
        write(certificate, certificate(new X500Name("CN=" + algorithm), subject,
                List.of("127.0.0.1"), DAY_SECONDS, false));
        return PeerTls.mutual(certificate, key, file);
    }

    /** Encodes the key with its curve, as openssl does. */
    private static PemObject sec1(ECPrivateKey key) throws IOException {
        var parameters = PrivateKeyInfo.getInstance(key.getEncoded()).getPrivateKeyAlgorithm()
                .getParameters();
        return new PemObject("EC PRIVATE KEY", new org.bouncycastle.asn1.sec.ECPrivateKey(256,
                key.getS(), parameters).getEncoded());
    }

    private X509CertificateHolder certificate(X500Name subject, KeyPair of, List<String> hosts,
            long seconds, boolean authority) throws IOException {
        Wish wish = new Wish(of, -DAY_SECONDS, seconds, SIGNATURE, List.of(
                Wish.extension(Extension.basicConstraints, new BasicConstraints(authority))))
                .forHosts(hosts);
        return certificate(subject, wish);
    }

    /**
     * A certificate that is out of the ordinary.
     *
     * @param pair its key
     * @param fromSeconds when it begins to be valid, from now
     * @param toSeconds when it ends
     * @param signature the algorithm by which it is signed
     */
    record Wish(KeyPair pair, long fromSeconds, long toSeconds, String signature,
            List<Extension> extensions) {

        /** An ordinary certificate for {@code hosts}. */
        static Wish of(KeyPair pair, String... hosts) throws IOException {
            return new Wish(pair, -DAY_SECONDS, DAY_SECONDS, SIGNATURE, List.of())
                    .forHosts(List.of(hosts));
        }

        static Extension extension(ASN1ObjectIdentifier id, ASN1Object value)
                throws IOException {
            return new Extension(id, true, value.getEncoded());
        }

        Wish with(Extension extension) {
            return new Wish(pair, fromSeconds, toSeconds, signature,
                    Stream.concat(extensions.stream(), Stream.of(extension)).toList());
        }

        Wish between(long newFromSeconds, long newToSeconds) {
            return new Wish(pair, newFromSeconds, newToSeconds, signature, extensions);
        }

        Wish signedBy(String algorithm) {
            return new Wish(pair, fromSeconds, toSeconds, algorithm, extensions);
        }

        private Wish forHosts(List<String> hosts) throws IOException {
            return hosts.isEmpty()
                    ? this
                    : with(new Extension(Extension.subjectAlternativeName, false,
                            new GeneralNames(hosts.stream()
                                    .map(host -> new GeneralName(NetUtil.isValidIpV4Address(host)
                                            ? GeneralName.iPAddress
                                            : GeneralName.dNSName, host))
                                    .toArray(GeneralName[]::new)).getEncoded()));
        }
    }

    /** Writes a certificate with its intermediate certificates, and its key. */
    KeyFiles issue(String commonName, Wish wish) throws IOException {
        KeyFiles files = new KeyFiles(directory.resolve(commonName + "-cert.pem"),
                directory.resolve(commonName + "-key.pem"));
        write(files.keyFile(), new JcaPKCS8Generator(wish.pair().getPrivate(), null));
        write(files.certificateFile(), certificate(new X500Name("CN=" + commonName), wish));
        Files.writeString(files.certificateFile(), between, StandardOpenOption.APPEND);
        return files;
    }

    /** Creates an intermediate authority that this one signs. Both have the same root. */
    TestAuthority below(String name, Wish wish) throws IOException {
        return new TestAuthority(this, name, wish);
    }

    private TestAuthority(TestAuthority above, String name, Wish wish) throws IOException {
        this.directory = above.directory;
        this.name = new X500Name("CN=" + name);
        this.pair = wish.pair();
        this.file = above.file;
        this.between = Files.readString(above.issue(name, wish).certificateFile());
    }

    private X509CertificateHolder certificate(X500Name subject, Wish wish) throws IOException {
        Instant now = Instant.now();
        var builder = new JcaX509v3CertificateBuilder(name,
                BigInteger.valueOf(serial.getAndIncrement()),
                Date.from(now.plusSeconds(wish.fromSeconds())),
                Date.from(now.plusSeconds(wish.toSeconds())), subject, wish.pair().getPublic());
        for (Extension extension : wish.extensions()) {
            builder.addExtension(extension);
        }
        try {
            return builder.build(
                    new JcaContentSignerBuilder(wish.signature()).build(pair.getPrivate()));
        } catch (OperatorCreationException e) {
            throw new IOException(e);
        }
    }

    /** A new key: RSA with its bits, or EC and EdDSA with a curve. */
    static KeyPair pair(String algorithm, String parameter) throws IOException {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            generator.initialize(switch (algorithm) {
                case "RSA" -> new RSAKeyGenParameterSpec(Integer.parseInt(parameter),
                        RSAKeyGenParameterSpec.F4);
                case "EC" -> new ECGenParameterSpec(parameter);
                default -> new NamedParameterSpec(parameter);
            });
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    private static KeyPair pair(String algorithm, int bits) throws IOException {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            generator.initialize(bits);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    private static void write(Path file, Object object) throws IOException {
        var text = new StringWriter();
        try (var writer = new JcaPEMWriter(text)) {
            writer.writeObject(object);
        }
        Files.writeString(file, text.toString());
    }
}
