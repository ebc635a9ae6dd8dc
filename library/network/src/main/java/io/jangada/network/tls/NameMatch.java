// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import io.netty.util.NetUtil;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Go's rules for whether a name lies within a name constraint (crypto/x509: constraints.go). Pure functions. */
final class NameMatch {
    /** An email address without quoting, which could hide that two addresses are equal. */
    private static final Pattern PLAIN_MAILBOX = Pattern.compile("[\\w.!#$%&'*+/=?^`{|}~-]+@[^@]+");
    /** {@code java.net.URI} would decode escapes in the host, and refuse paths that Go accepts. */
    private static final Pattern URI = Pattern.compile(
            "(?:[a-zA-Z][a-zA-Z0-9+.-]*:)?//(?:[\\w.~%!$&'()*+,;=:@-]*@)?([\\w.*-]+)(?::\\d*)?(?:[/?#].*)?");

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

    /** Whether {@code name} is an email address that a constraint can judge. */
    static boolean isMailbox(String name) {
        return PLAIN_MAILBOX.matcher(name).matches()
                && Stream.of(name.split("@", 2)).allMatch(NameMatch::isDomain);
    }

    /** Whether {@code name} is an email address with a quoted local part. */
    static boolean isQuotedMailbox(String name) {
        return name.matches("\"[ !#-\\[\\]-~]*\"@[^@]+")
                && isDomain(name.substring(name.lastIndexOf('@') + 1));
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
        return Optional.of(URI.matcher(uri)).filter(Matcher::matches).map(parts -> parts.group(1))
                .filter(host -> isDomain(host) && !NetUtil.isValidIpV4Address(host));
    }

    /** Whether {@code bytes} are as long as {@code count} IPv4 or IPv6 addresses. */
    static boolean areAddresses(byte[] bytes, int count) {
        return bytes.length == 4 * count || bytes.length == 16 * count;
    }

    /** Whether {@code address} is in {@code network}, which is an address of the same family, followed by a mask. */
    static boolean isInNetwork(byte[] address, byte[] network) {
        return network.length == 2 * address.length && IntStream.range(0, address.length)
                .allMatch(i -> ((address[i] ^ network[i]) & network[address.length + i]) == 0);
    }
}
