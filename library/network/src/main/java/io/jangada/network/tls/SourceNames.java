// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * Checks whether a certificate fits the source address of a connection (etcd: checkCertSAN). Pure
 * functions over the system's resolver; they block.
 */
final class SourceNames {
    private SourceNames() {}

    /**
     * Throws if {@code certificate} has host names or addresses, but none of them matches
     * {@code address}. A name matches if it resolves to the address, or the address resolves to it.
     */
    static void check(X509Certificate certificate, String address) throws CertificateException {
        check(certificate, address, ReverseNames::of);
    }

    /** Checks {@code certificate} against {@code address}; {@code reverse} returns all names of an address. */
    static void check(X509Certificate certificate, String address,
            Function<InetAddress, List<String>> reverse) throws CertificateException {
        AlternativeNames names = AlternativeNames.of(certificate);
        if (names.isEmpty() || names.include(address)
                || names.hosts().stream().anyMatch(host -> leadsTo(host, address))
                || leadsBack(address, names.hosts(), reverse)) {
            return;
        }
        throw new CertificateException("the certificate of " + certificate.getSubjectX500Principal()
                + " is not valid for " + address + ", the source address of the connection");
    }

    private static boolean leadsTo(String host, String address) {
        if (host.isEmpty() || host.contains("*")) { // The JDK resolves the empty name to the loopback address.
            return false;
        }
        try {
            return Arrays.stream(InetAddress.getAllByName(host))
                    .anyMatch(one -> one.getHostAddress().equals(address));
        } catch (UnknownHostException _) {
            return false;
        }
    }

    private static boolean leadsBack(String address, List<String> hosts,
            Function<InetAddress, List<String>> reverse) {
        InetAddress from = NetUtil.createInetAddressFromIpAddressString(address);
        return from != null && !hosts.isEmpty() && reverse.apply(from).stream()
                .anyMatch(name -> hosts.stream().anyMatch(host -> covers(host, name)));
    }

    /* Only in this check, etcd lets a star stand for several labels. */
    private static boolean covers(String host, String name) {
        return host.startsWith("*.")
                ? name.toLowerCase(Locale.ROOT).endsWith(host.substring(1).toLowerCase(Locale.ROOT))
                : name.equalsIgnoreCase(host);
    }
}
