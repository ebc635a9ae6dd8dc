// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import io.netty.util.NetUtil;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Go's rules for whether a name lies within a name constraint (crypto/x509: constraints.go). Pure functions. */
final class NameMatch {
    private NameMatch() {}

    /** Whether {@code name} has only visible ASCII characters, and no empty label. No constraint can judge any other name. */
    static boolean isDomain(String name) {
        return name.chars().allMatch(letter -> letter > ' ' && letter <= '~')
                && Stream.of(name.split("\\.", -1)).noneMatch(String::isEmpty);
    }

    /**
     * Whether {@code name} is {@code domain}, or lies below it. A leading dot leaves out the domain itself. The empty domain has all names.
     */
    static boolean isInDomain(String name, String domain) {
        String lower = name.toLowerCase(Locale.ROOT);
        String suffix = domain.toLowerCase(Locale.ROOT);
        return suffix.isEmpty() || lower.equals(suffix)
                || lower.endsWith(suffix.startsWith(".") ? suffix : "." + suffix);
    }

    /** Whether {@code name} has a wildcard that can stand for {@code domain}. */
    static boolean covers(String name, String domain) {
        return name.startsWith("*") && name.contains(".") && domain.contains(".")
                && name.substring(name.indexOf('.'))
                        .equalsIgnoreCase(domain.substring(domain.indexOf('.')));
    }

    /** Whether {@code name} is an email address without quoting, which could hide that two addresses are equal. */
    static boolean isMailbox(String name) {
        int at = name.indexOf('@');
        return at > 0 && at == name.lastIndexOf('@') && isDomain(name.substring(0, at))
                && isDomain(name.substring(at + 1)) && !name.contains("\"") && !name.contains("\\");
    }

    /** Whether {@code constraint} is the address {@code mailbox}, or a domain that has it. */
    static boolean isMailboxIn(String mailbox, String constraint) {
        int at = mailbox.indexOf('@');
        return constraint.contains("@")
                ? constraint.startsWith(mailbox.substring(0, at + 1))
                        && constraint.equalsIgnoreCase(mailbox)
                : isInDomain(mailbox.substring(at + 1), constraint);
    }

    /** The host name in {@code uri}; empty if it has none, or an IP address. */
    static Optional<String> domainOfUri(String uri) {
        try {
            // URI.getHost refuses underscores.
            return Optional.ofNullable(new URI(uri).getAuthority())
                    .map(authority -> authority.replaceFirst("^.*@", "").replaceFirst(":\\d*$", ""))
                    .filter(host -> isDomain(host) && !host.contains(":")
                            && !NetUtil.isValidIpV4Address(host));
        } catch (URISyntaxException malformed) {
            return Optional.empty();
        }
    }

    /** Whether {@code address} is in {@code network}, which is an address of the same family, followed by a mask. */
    static boolean isInNetwork(byte[] address, byte[] network) {
        return network.length == 2 * address.length && IntStream.range(0, address.length)
                .allMatch(i -> ((address[i] ^ network[i]) & network[address.length + i]) == 0);
    }
}
