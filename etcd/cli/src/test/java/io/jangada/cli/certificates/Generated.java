// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.certificates;

import java.math.BigInteger;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/** A generated certificate with its key. The {@code story} describes it and its issuers. */
record Generated(X500Name subject, KeyPair pair, X509Certificate certificate, String story) {

    /** Of several {@code traits} with one extension, the last counts. Without an {@code issuer}, the certificate signs itself. */
    static Generated of(String subject, List<Trait> traits, @Nullable Generated issuer)
            throws Exception {
        KeyPairGenerator keys = KeyPairGenerator.getInstance("EC");
        keys.initialize(256);
        KeyPair pair = keys.generateKeyPair();
        X500Name name = new X500Name(subject);
        Instant now = Instant.now();
        var builder = new JcaX509v3CertificateBuilder(issuer == null ? name : issuer.subject,
                BigInteger.ONE, Date.from(now.minus(Duration.ofDays(1))),
                Date.from(now.plus(Duration.ofDays(1))), name, pair.getPublic());
        Map<ASN1ObjectIdentifier, Trait> kept = new LinkedHashMap<>();
        traits.forEach(trait -> kept.put(trait.extension().getExtnId(), trait));
        for (Trait trait : kept.values()) {
            builder.addExtension(trait.extension());
        }
        var signer = new JcaContentSignerBuilder("SHA256withECDSA")
                .build((issuer == null ? pair : issuer.pair).getPrivate());
        return new Generated(name, pair,
                new JcaX509CertificateConverter().getCertificate(builder.build(signer)),
                subject + " " + kept.values() + (issuer == null ? "" : " below " + issuer.story));
    }
}
