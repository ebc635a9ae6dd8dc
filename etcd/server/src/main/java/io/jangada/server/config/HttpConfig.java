// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a member serves over HTTP, and to whom. Immutable.
 *
 * @param listenClientHttpUrls URLs for HTTP clients; if there are any, the client URLs serve only gRPC
 * @param listenMetricsUrls additional URLs for metrics and health
 * @param corsOrigins other origins whose pages may send requests; {@code *} for all
 * @param hostWhitelist host names that requests without TLS may use; {@code *} for all. If it is empty, programs may use any name, but
 *     browsers reach a loopback address only by an IP address or as localhost
 * @param gateway whether there is a JSON API
 * @param extensiveMetrics whether the metrics include the duration of calls
 * @param console what the web console offers
 */
public record HttpConfig(List<ServerUrl> listenClientHttpUrls, List<ServerUrl> listenMetricsUrls,
        Set<String> corsOrigins, Set<String> hostWhitelist, boolean gateway,
        boolean extensiveMetrics, ConsoleMode console) {

    /** No pages of other sites, the JSON API, and no additional URLs. */
    public static final HttpConfig DEFAULT = new HttpConfig(List.of(), List.of(), Set.of(),
            Set.of(), true, false, ConsoleMode.READ_ONLY);

    public HttpConfig {
        listenClientHttpUrls = List.copyOf(listenClientHttpUrls);
        listenMetricsUrls = List.copyOf(listenMetricsUrls);
        corsOrigins = Set.copyOf(corsOrigins);
        hostWhitelist = Set.copyOf(hostWhitelist);
    }

    /** Parses names that are separated by commas. */
    public static Set<String> names(String text) {
        Set<String> names = new TreeSet<>();
        for (String name : text.split(",", -1)) {
            if (!name.isBlank()) {
                names.add(name.strip());
            }
        }
        return Set.copyOf(names);
    }

    /**
     * Parses origins that are separated by commas. The port may be missing, since browsers omit the default port of the scheme.
     *
     * @throws ConfigException if one is neither {@code *} nor an origin in the form that browsers send: no page could have it
     */
    public static Set<String> origins(String text) throws ConfigException {
        Set<String> origins = names(text);
        for (String origin : origins) {
            if (!origin.equals("*") && !isOrigin(origin)) {
                throw new ConfigException("--cors: \"" + origin
                        + "\" must be *, http://host:port or https://host:port");
            }
        }
        return origins;
    }

    private static boolean isOrigin(String text) {
        try {
            URI uri = new URI(text);
            return ServerUrl.namesHost(uri) && (text.equals("http://" + uri.getRawAuthority())
                    || text.equals("https://" + uri.getRawAuthority()));
        } catch (URISyntaxException _) {
            return false;
        }
    }

    /** Whether the pages of every origin may send requests. */
    public boolean allowsAllOrigins() {
        return corsOrigins.contains("*");
    }

    /** Whether the pages of {@code origin} may send requests. */
    public boolean allowsOrigin(String origin) {
        return allowsAllOrigins() || corsOrigins.contains(origin);
    }

    /** Whether programs may use the name {@code host}, without a port. */
    public boolean allowsHost(String host) {
        return hostWhitelist.isEmpty() || hostWhitelist.contains("*")
                || hostWhitelist.contains(host);
    }
}
