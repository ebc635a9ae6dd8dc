// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit;

import io.jangada.network.tls.PeerTls;
import io.jangada.server.config.TlsConfig;
import io.jangada.server.config.TlsSide;
import java.io.IOException;
import java.io.Writer;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

/** The CA of one cluster. It writes its certificates into a folder, and keeps its own key in memory. Thread-safe: by its lock. */
final class TestCa {
    private static final X500Name NAME = new X500Name("CN=Jangada test kit");
    private static final Duration VALIDITY = Duration.ofDays(365);

    private final Path folder;
    private final Path caFile;
    private final KeyPair keys = newKeys();
    private long serialNumber;

    TestCa(Path folder) throws IOException {
        this.folder = Files.createDirectory(folder);
        caFile = sign("ca.pem", draft(NAME, keys)
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign)));
    }

    /** Mutual TLS for clients and peers, with one certificate for all members. */
    TlsConfig forMembers() throws IOException {
        ClientCertificate files = issue("");
        TlsSide side = new TlsSide.Files(
                PeerTls.mutual(files.certificateFile(), files.keyFile(), caFile));
        return new TlsConfig(side, side, TlsConfig.CertificateUse.USER);
    }

    /** A certificate for both ends of a connection on this machine. Its common name is {@code user}, unless that is empty. */
    synchronized ClientCertificate issue(String user) throws IOException {
        X500NameBuilder subject = new X500NameBuilder().addRDN(BCStyle.O, "Jangada test kit");
        if (!user.isEmpty()) {
            subject.addRDN(BCStyle.CN, new DERUTF8String(user)); // A plain string could be read as hexadecimal DER.
        }
        KeyPair own = newKeys();
        X509v3CertificateBuilder draft = draft(subject.build(), own)
                .addExtension(Extension.subjectAlternativeName, false,
                        new GeneralNames(new GeneralName[]{
                            new GeneralName(GeneralName.iPAddress, "127.0.0.1"),
                            new GeneralName(GeneralName.dNSName, "localhost")}));
        return new ClientCertificate(caFile, sign(serialNumber + ".pem", draft),
                write(serialNumber + "-key.pem", "PRIVATE KEY", own.getPrivate().getEncoded()));
    }

    /* Strict clients, such as Python's, need both key identifiers (RFC 5280, 4.2.1.1 and 4.2.1.2). */
    @SuppressWarnings("JavaUtilDate")
    private X509v3CertificateBuilder draft(X500Name subject, KeyPair own) throws IOException {
        Instant now = Instant.now();
        try {
            JcaX509ExtensionUtils identifiers = new JcaX509ExtensionUtils();
            return new JcaX509v3CertificateBuilder(NAME, BigInteger.valueOf(++serialNumber),
                    Date.from(now.minus(Duration.ofHours(1))),
                    Date.from(now.plus(VALIDITY)), subject, own.getPublic())
                    .addExtension(Extension.subjectKeyIdentifier, false,
                            identifiers.createSubjectKeyIdentifier(own.getPublic()))
                    .addExtension(Extension.authorityKeyIdentifier, false,
                            identifiers.createAuthorityKeyIdentifier(keys.getPublic()));
        } catch (GeneralSecurityException unsupported) {
            throw new IllegalStateException(unsupported);
        }
    }

    private Path sign(String name, X509v3CertificateBuilder draft) throws IOException {
        try {
            return write(name, "CERTIFICATE",
                    draft.build(
                            new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()))
                            .getEncoded());
        } catch (OperatorCreationException unsupported) {
            throw new IllegalStateException(unsupported);
        }
    }

    private Path write(String name, String type, byte[] content) throws IOException {
        Path file = folder.resolve(name);
        try (Writer text = Files.newBufferedWriter(file); PemWriter pem = new PemWriter(text)) {
            pem.writeObject(new PemObject(type, content));
        }
        return file;
    }

    private static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException unsupported) {
            throw new IllegalStateException(unsupported);
        }
    }
}
