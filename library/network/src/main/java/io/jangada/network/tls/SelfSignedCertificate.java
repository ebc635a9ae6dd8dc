// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import io.jangada.network.pem.internal.Der;
import io.netty.util.NetUtil;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.Signature;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import javax.security.auth.x500.X500Principal;

/** Encodes and signs the certificate of {@link SelfSigned} (RFC 5280, 4.1). Pure functions. */
final class SelfSignedCertificate {
    private static final int SERIAL_BITS = 127;
    /** Later times have four digits for the year (RFC 5280, 4.1.2.5). */
    private static final int SHORT_YEAR_MAX = 2049;
    private static final Instant TIME_MAX = Instant.parse("9999-12-31T23:59:59Z");
    private static final int EXTENSIONS = Der.EXPLICIT + 3;
    private static final int DNS_NAME = Der.IMPLICIT + 2;
    private static final int IP_ADDRESS = Der.IMPLICIT + 7;

    private static final String VERSION_3 = "a003020102";
    private static final String ECDSA_WITH_SHA256 = "300a06082a8648ce3d040302";
    /** The critical extension keyUsage: digitalSignature. */
    private static final String KEY_USAGE = "300e0603551d0f0101ff040403020780";
    private static final String EXTENDED_KEY_USAGE = "0603551d25";
    private static final String SERVER_AUTH = "06082b06010505070301";
    private static final String CLIENT_AUTH = "06082b06010505070302";
    private static final String SUBJECT_ALT_NAME = "0603551d11";

    private SelfSignedCertificate() {}

    /** The certificate of an elliptic-curve key, for both ends of a connection, in DER. */
    static byte[] of(KeyPair pair, List<String> hosts, Instant from, Instant to)
            throws GeneralSecurityException {
        byte[] name = new X500Principal("O=jangada").getEncoded();
        byte[] signed = Der.sequence(hex(VERSION_3),
                Der.integer(new BigInteger(SERIAL_BITS, new SecureRandom())),
                hex(ECDSA_WITH_SHA256), name, Der.sequence(time(from), time(to)), name,
                pair.getPublic().getEncoded(), Der.value(EXTENSIONS, extensions(hosts)));
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(pair.getPrivate());
        signature.update(signed);
        byte[] noUnusedBits = {0};
        return Der.sequence(signed, hex(ECDSA_WITH_SHA256),
                Der.value(Der.BIT_STRING, noUnusedBits, signature.sign()));
    }

    private static byte[] time(Instant instant) {
        OffsetDateTime time = (instant.isAfter(TIME_MAX) ? TIME_MAX : instant)
                .atOffset(ZoneOffset.UTC);
        boolean isShort = time.getYear() <= SHORT_YEAR_MAX;
        String text = time.format(DateTimeFormatter
                .ofPattern(isShort ? "uuMMddHHmmss'Z'" : "uuuuMMddHHmmss'Z'", Locale.ROOT));
        return Der.value(isShort ? Der.UTC_TIME : Der.GENERALIZED_TIME,
                text.getBytes(StandardCharsets.US_ASCII));
    }

    private static byte[] extensions(List<String> hosts) {
        byte[] uses = extension(EXTENDED_KEY_USAGE, hex(SERVER_AUTH), hex(CLIENT_AUTH));
        return hosts.isEmpty()
                ? Der.sequence(hex(KEY_USAGE), uses)
                : Der.sequence(hex(KEY_USAGE), uses, extension(SUBJECT_ALT_NAME,
                        hosts.stream().map(SelfSignedCertificate::name).toArray(byte[][]::new)));
    }

    private static byte[] extension(String id, byte[]... values) {
        return Der.sequence(hex(id), Der.value(Der.OCTET_STRING, Der.sequence(values)));
    }

    private static byte[] name(String host) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        return address == null
                ? Der.value(DNS_NAME, host.getBytes(StandardCharsets.US_ASCII))
                : Der.value(IP_ADDRESS, address);
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }
}
