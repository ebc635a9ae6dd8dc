// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination.s3;

import com.google.common.net.InetAddresses;
import java.math.BigInteger;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.hc.client5.http.auth.AuthScope;
import org.apache.hc.client5.http.auth.CredentialsProvider;
import org.apache.hc.client5.http.auth.UsernamePasswordCredentials;
import org.apache.hc.client5.http.impl.DefaultSchemePortResolver;
import org.apache.hc.client5.http.impl.auth.BasicCredentialsProvider;
import org.apache.hc.client5.http.impl.routing.DefaultRoutePlanner;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.jspecify.annotations.Nullable;

/**
 * Chooses a proxy by HTTPS_PROXY, HTTP_PROXY and NO_PROXY. The SDK would choose the variable by the scheme of the proxy, not of the
 * request, and so ignore {@code HTTPS_PROXY=http://...}. Thread-safe: nothing changes after the constructor.
 */
final class ProxyRoutes extends DefaultRoutePlanner {
    private static final Pattern NETWORK = Pattern.compile("(.+)/(\\d{1,3})");

    private final Map<String, HttpHost> byScheme = new HashMap<>();
    private final BasicCredentialsProvider passwords = new BasicCredentialsProvider();
    private final List<String> exceptions;

    ProxyRoutes(S3Settings settings) {
        super(DefaultSchemePortResolver.INSTANCE);
        settings.variable("http_proxy", "HTTP_PROXY").ifPresent(value -> add("http", value));
        settings.variable("https_proxy", "HTTPS_PROXY").ifPresent(value -> add("https", value));
        exceptions = settings.variable("no_proxy", "NO_PROXY")
                .map(value -> List.of(value.text().toLowerCase(Locale.ROOT).split("[,\\s]+", 0)))
                .orElse(List.of());
    }

    private void add(String scheme, S3Settings.Value value) {
        URI url = value.text().contains("://")
                ? value.url()
                : new S3Settings.Value(value.source(), "http://" + value.text()).url();
        HttpHost proxy = HttpHost.create(url);
        byScheme.put(scheme, proxy);
        if (url.getUserInfo() != null) {
            String[] user = url.getUserInfo().split(":", 2);
            passwords.setCredentials(new AuthScope(proxy),
                    new UsernamePasswordCredentials(user[0],
                            (user.length > 1 ? user[1] : "").toCharArray()));
        }
    }

    CredentialsProvider passwords() {
        return passwords;
    }

    @Override
    protected @Nullable HttpHost determineProxy(HttpHost target, HttpContext context) {
        String host = target.getHostName().toLowerCase(Locale.ROOT);
        int port = DefaultSchemePortResolver.INSTANCE.resolve(target);
        return exceptions.stream()
                .anyMatch(one -> covers(one, host) || covers(one, host + ":" + port))
                        ? null
                        : byScheme.get(target.getSchemeName());
    }

    private static boolean covers(String exception, String host) {
        Matcher network = NETWORK.matcher(exception);
        if (network.matches() && InetAddresses.isInetAddress(network.group(1))
                && InetAddresses.isInetAddress(host)) {
            byte[] first = InetAddresses.forString(network.group(1)).getAddress();
            byte[] address = InetAddresses.forString(host).getAddress();
            int hostBits = first.length * Byte.SIZE - Integer.parseInt(network.group(2));
            return first.length == address.length && new BigInteger(1, first)
                    .xor(new BigInteger(1, address)).bitLength() <= hostBits;
        }
        return exception.equals("*")
                || ("." + host).endsWith("." + exception.replaceFirst("^\\*?\\.", ""));
    }
}
