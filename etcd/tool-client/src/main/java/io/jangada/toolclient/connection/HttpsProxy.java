// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.connection;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import io.grpc.HttpConnectProxiedSocketAddress;
import io.grpc.ProxyDetector;
import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The proxy that HTTPS_PROXY and NO_PROXY choose for an endpoint, with or without TLS (Go: httpproxy.Config, as gRPC uses it). Immutable.
 */
public final class HttpsProxy implements ProxyDetector {
    /** Ignores the environment. */
    public static final HttpsProxy NONE = new HttpsProxy(Map.of());

    private static final String URL = "(?i:http://)?(?:(?<user>[^:/]*)(?::(?<password>[^/]*))?@)?(?<host>[^/@]*[^/@:])(?:/[^@]*)?";
    private static final int DEFAULT_PORT = 80;

    private final String url;
    private final String exceptions;

    /** Takes the variables from {@code environment}. An invalid proxy fails only the connections that need it. */
    public HttpsProxy(Map<String, String> environment) {
        url = variable(environment, "HTTPS_PROXY");
        exceptions = variable(environment, "NO_PROXY").toLowerCase(Locale.ROOT);
    }

    private static String variable(Map<String, String> environment, String name) {
        String value = environment.getOrDefault(name, "");
        return value.isEmpty()
                ? environment.getOrDefault(name.toLowerCase(Locale.ROOT), "")
                : value;
    }

    /** Whether there is a proxy for any endpoint. */
    boolean isSet() {
        return !url.isEmpty();
    }

    /**
     * The tunnel to {@code target}, whose name the proxy resolves; null for a direct connection. Blocks.
     *
     * @throws IOException if the proxy's URL is invalid, or its host is unknown
     */
    @Override
    public @Nullable HttpConnectProxiedSocketAddress proxyFor(SocketAddress target)
            throws IOException {
        if (!(target instanceof InetSocketAddress member)
                || !carries(member.getHostString(), member.getPort())) {
            return null;
        }
        Matcher parts = Pattern.compile(URL).matcher(url);
        if (!parts.matches()) {
            throw invalid();
        }
        try {
            HostAndPort proxy = HostAndPort.fromString(parts.group("host"));
            return HttpConnectProxiedSocketAddress.newBuilder().setTargetAddress(member)
                    .setUsername(decoded(parts.group("user")))
                    .setPassword(parts.group("user") != null && parts.group("password") == null
                            ? ""
                            : decoded(parts.group("password")))
                    .setProxyAddress(new InetSocketAddress(InetAddress.getByName(proxy.getHost()),
                            proxy.getPortOrDefault(DEFAULT_PORT)))
                    .build();
        } catch (IllegalArgumentException _) {
            throw invalid();
        }
    }

    /* The message omits the URL, which may contain a password. */
    private static IOException invalid() {
        return new IOException("the proxy must have the form http://[USER:PASSWORD@]HOST[:PORT]");
    }

    private static @Nullable String decoded(@Nullable String text) {
        return text == null
                ? null
                : URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    /** Whether connections to {@code host} go through the proxy. An IPv6 address may have brackets. */
    boolean carries(String host, int port) {
        if (!isSet()) {
            return false;
        }
        String name = host.replaceAll("[\\[\\]]", "").toLowerCase(Locale.ROOT);
        InetAddress address = literal(name);
        if (name.equals("localhost") || (address != null && address.isLoopbackAddress())) {
            return false;
        }
        for (String exception : exceptions.split(",", 0)) {
            if (covers(exception.strip(), name, address, port)) {
                return false;
            }
        }
        return true;
    }

    private static boolean covers(String exception, String name, @Nullable InetAddress address,
            int port) {
        try {
            if (exception.contains("/")) {
                return address != null && isIn(exception.split("/", 2), address);
            }
            HostAndPort one = HostAndPort.fromString(exception);
            return exception.equals("*") || (one.getPortOrDefault(port) == port && (address == null
                    ? isBelow(one.getHost(), name)
                    : address.equals(literal(one.getHost()))));
        } catch (IllegalArgumentException _) {
            return false; // Go skips a malformed entry, too.
        }
    }

    private static boolean isIn(String[] network, InetAddress address) {
        InetAddress first = InetAddresses.forString(network[0]);
        return first.getClass() == address.getClass()
                && new IpSubnetFilterRule(first, Integer.parseInt(network[1]),
                        IpFilterRuleType.ACCEPT).matches(new InetSocketAddress(address, 0));
    }

    /* With a leading dot, a domain does not cover its own name. */
    private static boolean isBelow(String domain, String name) {
        String suffix = domain.startsWith("*.") ? domain.substring(1) : domain;
        return suffix.startsWith(".")
                ? name.endsWith(suffix)
                : !suffix.isEmpty() && ("." + name).endsWith("." + suffix);
    }

    private static @Nullable InetAddress literal(String host) {
        return InetAddresses.isInetAddress(host) ? InetAddresses.forString(host) : null;
    }
}
