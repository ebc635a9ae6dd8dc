// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;

/** Reads the CAs that a command trusts. The JDK alone would refuse a whole bundle for a key in it, or for one CA that it cannot read. Pure. */
public final class CaBundle {
    private CaBundle() {}

    /**
     * The readable certificates in {@code bundle}, which is PEM or DER. Empty only if it is empty.
     *
     * @throws CertificateException if none is readable
     */
    public static List<Certificate> parse(byte[] bundle) throws CertificateException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<Certificate> readable = new ArrayList<>();
        List<CertificateException> failures = new ArrayList<>();
        for (String block : new String(bundle, ISO_8859_1).split("(?=-----BEGIN )", -1)) {
            try {
                readable.addAll(factory
                        .generateCertificates(
                                new ByteArrayInputStream(block.getBytes(ISO_8859_1))));
            } catch (CertificateException unreadable) {
                failures.add(unreadable);
            }
        }
        if (readable.isEmpty() && !failures.isEmpty()) {
            throw failures.getLast();
        }
        return List.copyOf(readable);
    }
}
