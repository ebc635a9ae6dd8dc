// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;

/** The rules for the names in certificates. Immutable; for any thread. */
public final class CertificateNames {
    private static final int SAN_DNS = 2;
    private static final int SAN_ADDRESS = 7;
    private static final Pattern HOST = Pattern
            .compile("[a-z0-9_][a-z0-9_-]*(\\.[a-z0-9_][a-z0-9_-]*)*");

    /** Allows every name. */
    static final CertificateNames ANY = new CertificateNames(List.of(), List.of());

    private final List<String> commonNames;
    private final List<String> hostnames;

    /** The rules of {@code tls}. */
    CertificateNames(PeerTls tls) {
        this(tls.allowedCommonNames(), tls.allowedHostnames());
    }

    CertificateNames(List<String> commonNames, List<String> hostnames) {
        this.commonNames = commonNames;
        this.hostnames = hostnames;
    }

    /** Throws if {@code certificate} has no allowed name. */
    void check(X509Certificate certificate) throws CertificateException {
        String commonName = commonName(certificate).orElse("");
        if (!commonNames.isEmpty() && !commonNames.contains(commonName)) {
            throw new CertificateException("the common name \"" + commonName
                    + "\" is not allowed");
        }
        if (!hostnames.isEmpty()
                && hostnames.stream().noneMatch(host -> isFor(host, certificate))) {
            throw new CertificateException(
                    "the certificate of " + certificate.getSubjectX500Principal()
                            + " is not valid for any of the allowed host names (in etcd's words:"
                            + " client certificate authentication failed)");
        }
    }

    /** The host names in the subject alternative names. */
    static List<String> hosts(X509Certificate certificate) {
        return alternatives(certificate).stream().filter(name -> (int) name.get(0) == SAN_DNS)
                .map(name -> String.valueOf(name.get(1))).toList();
    }

    static boolean hasAddresses(X509Certificate certificate) {
        return alternatives(certificate).stream()
                .anyMatch(name -> (int) name.get(0) == SAN_ADDRESS);
    }

    private static Collection<List<?>> alternatives(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null ? List.of() : names;
        } catch (CertificateParsingException _) {
            return List.of();
        }
    }

    /**
     * The common name of the subject; empty if there is none. If there are several, this is the
     * last one in the certificate, as in Go.
     */
    public static Optional<String> commonName(X509Certificate certificate) {
        try {
            return new LdapName(certificate.getSubjectX500Principal().getName()).getRdns().stream()
                    .filter(part -> part.getType().equalsIgnoreCase("CN"))
                    .map(part -> String.valueOf(part.getValue())).reduce((_, last) -> last);
        } catch (InvalidNameException _) {
            return Optional.empty();
        }
    }

    /**
     * Whether the subject alternative names include {@code host}, which is a name or an address.
     * The common name does not count (Go: crypto/x509, VerifyHostname).
     */
    static boolean isFor(String host, X509Certificate certificate) {
        InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
        return alternatives(certificate).stream().anyMatch(name -> switch ((int) name.get(0)) {
            case SAN_DNS -> address == null && matches(String.valueOf(name.get(1)), host);
            case SAN_ADDRESS -> address != null && address.equals(NetUtil
                    .createInetAddressFromIpAddressString(String.valueOf(name.get(1))));
            default -> false;
        });
    }

    /**
     * Throws if {@code certificate} is not valid for {@code host}, to which this member has
     * connected.
     */
    static void requireFor(String host, X509Certificate certificate) throws CertificateException {
        if (!isFor(host, certificate)) {
            List<String> names = alternatives(certificate).stream()
                    .filter(name -> (int) name.get(0) == SAN_DNS
                            || (int) name.get(0) == SAN_ADDRESS)
                    .map(name -> String.valueOf(name.get(1))).toList();
            throw new CertificateException(
                    "the certificate of " + certificate.getSubjectX500Principal()
                            + " is not valid for " + host + (names.isEmpty()
                                    ? ": it has no alternative names"
                                    : ", only for " + String.join(", ", names)));
        }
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
}
