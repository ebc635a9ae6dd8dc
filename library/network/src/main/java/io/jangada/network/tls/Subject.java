// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import io.jangada.network.pem.internal.Der;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;

/**
 * The subject of a certificate, as the certificate encodes it (RFC 5280, 4.1.2.6). The JDK's view does not show which common name Go takes:
 * it sorts the attributes of a multi-valued RDN, and decodes some string types differently. Immutable.
 */
final class Subject {
    /** The object identifier 2.5.4.3. */
    private static final byte[] COMMON_NAME = {0x06, 0x03, 0x55, 0x04, 0x03};
    /** The serial number, the signature's algorithm, the issuer and the validity come first. So does the version, which is optional. */
    private static final int POSITION = 4;
    private static final int UTF8_STRING = 0x0c;
    private static final int NUMERIC_STRING = 0x12;
    private static final int PRINTABLE_STRING = 0x13;
    private static final int T61_STRING = 0x14;
    private static final int IA5_STRING = 0x16;
    private static final int BMP_STRING = 0x1e;

    private final Der.Value name;

    private Subject(Der.Value name) {
        this.name = name;
    }

    /** Throws if {@code certificate} does not have the structure of one. */
    static Subject of(byte[] certificate) throws IOException {
        Der.Value signed = Der.parse(certificate).field(0);
        return new Subject(
                signed.field(signed.field(0).tag() == Der.EXPLICIT ? POSITION + 1 : POSITION));
    }

    /**
     * The last common name (Go: pkix.Name.FillFromRDNSequence); empty if there is none. If it is not text, an earlier name does not count
     * in its place, because that may name another user.
     */
    Optional<String> commonName() throws IOException {
        Der.Value last = null;
        for (Der.Value rdn : name.fields()) {
            for (Der.Value attribute : rdn.fields()) {
                if (Arrays.equals(attribute.field(0).encoded(), COMMON_NAME)) {
                    last = attribute.field(1);
                }
            }
        }
        return Optional.ofNullable(last).flatMap(Subject::text);
    }

    /* Go: crypto/x509, parseASN1String. */
    private static Optional<String> text(Der.Value value) {
        return switch (value.tag()) {
            case UTF8_STRING -> decoded(value, StandardCharsets.UTF_8);
            case NUMERIC_STRING, PRINTABLE_STRING, IA5_STRING ->
                decoded(value, StandardCharsets.US_ASCII);
            case T61_STRING -> decoded(value, StandardCharsets.ISO_8859_1);
            case BMP_STRING -> decoded(value, StandardCharsets.UTF_16BE).map(
                    text -> text.endsWith("\0") ? text.substring(0, text.length() - 1) : text);
            default -> Optional.empty();
        };
    }

    /* A replacement character would give different certificates the same name. */
    private static Optional<String> decoded(Der.Value value, Charset charset) {
        try {
            return Optional
                    .of(charset.newDecoder().decode(ByteBuffer.wrap(value.contents())).toString());
        } catch (CharacterCodingException _) {
            return Optional.empty();
        }
    }

    /** Whether {@code certificate} names this subject as its issuer. */
    boolean isIssuerOf(X509Certificate certificate) {
        try {
            return new X500Principal(name.encoded()).equals(certificate.getIssuerX500Principal());
        } catch (IllegalArgumentException _) {
            return false; // The JDK has read that issuer, and cannot read this name.
        }
    }
}
