// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import io.jangada.network.pem.internal.Der;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The host names and IP addresses among a certificate's subject alternative names (Go: crypto/x509, parseSANExtension). The JDK returns no
 * name at all if it finds one of them odd, such as a URI without a scheme. Immutable.
 */
record AlternativeNames(List<String> hosts, List<InetAddress> addresses) {
    static final String EXTENSION = "2.5.29.17";
    private static final int DNS_NAME = Der.IMPLICIT + 2;
    private static final int IP_ADDRESS = Der.IMPLICIT + 7;
    private static final Pattern HOST = Pattern
            .compile("[a-z0-9_][a-z0-9_-]*(\\.[a-z0-9_][a-z0-9_-]*)*");

    AlternativeNames {
        hosts = List.copyOf(hosts);
        addresses = List.copyOf(addresses);
    }

    /** Throws if the extension is malformed, so that no check mistakes it for one without names. */
    static AlternativeNames of(X509Certificate certificate) throws CertificateException {
        byte[] extension = certificate.getExtensionValue(EXTENSION);
        List<String> hosts = new ArrayList<>();
        List<InetAddress> addresses = new ArrayList<>();
        try {
            for (Der.Value name : extension == null
                    ? List.<Der.Value>of()
                    : Der.parse(extension).field(0).fields()) {
                if (name.tag() == DNS_NAME) {
                    hosts.add(new String(name.contents(), StandardCharsets.US_ASCII));
                } else if (name.tag() == IP_ADDRESS) {
                    addresses.add(InetAddress.getByAddress(name.contents()));
                }
            }
        } catch (IOException malformed) {
            throw new CertificateException(PathRules.name(certificate)
                    + " has malformed alternative names: " + malformed.getMessage());
        }
        return new AlternativeNames(hosts, addresses);
    }

    boolean isEmpty() {
        return hosts.isEmpty() && addresses.isEmpty();
    }

    /** Whether these names include {@code host}, which is a name or an address (Go: VerifyHostname). */
    boolean include(String host) {
        InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
        return address == null
                ? hosts.stream().anyMatch(pattern -> matches(pattern, host))
                : addresses.contains(address);
    }

    /*
     * A star stands for exactly the whole first label. Names with an underscore are not valid host
     * names by the standard, but containers use them.
     */
    private static boolean matches(String pattern, String host) {
        String expected = pattern.toLowerCase(Locale.ROOT);
        String actual = host.toLowerCase(Locale.ROOT);
        String undotted = actual.endsWith(".")
                ? actual.substring(0, actual.length() - 1)
                : actual;
        boolean areHosts = HOST.matcher(undotted).matches() && HOST
                .matcher(expected.startsWith("*.") ? expected.substring(2) : expected).matches();
        if (!areHosts) {
            return expected.equals(actual);
        }
        int dot = undotted.indexOf('.');
        return expected.startsWith("*.")
                ? dot > 0 && expected.substring(1).equals(undotted.substring(dot))
                : expected.equals(undotted);
    }

    @Override
    public String toString() {
        return String.join(", ",
                Stream.concat(hosts.stream(), addresses.stream().map(NetUtil::toAddressString))
                        .toList());
    }
}
