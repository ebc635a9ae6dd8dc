// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import io.jangada.network.HostPort;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An address in the form of etcd's flags: {@code http://host:port} or {@code https://host:port} without a path, or a Unix socket as
 * {@code unix://file} or {@code unixs://file}. {@code unix:///file} is an absolute path. Immutable.
 *
 * @param text as it was given: the IDs are hashes of it
 * @param place the address
 */
public record ServerUrl(String text, Place place) implements Comparable<ServerUrl> {

    /** The separator before the zone of a link-local address, such as {@code fe80::1%25eth0} (RFC 6874). */
    private static final String ZONE_IN_URL = "%25";
    private static final String HTTP = "http";
    private static final String HTTPS = "https";
    private static final String UNIX = "unix";
    private static final String UNIXS = "unixs";
    /** A host with an optional port that java.net.URI does not recognize: names of containers may have an underscore. */
    private static final Pattern OTHER_HOST = Pattern.compile("([\\w.-]+)(?::(\\d{1,5}))?");
    /** The maximum length of a Unix socket's path on Linux, without the final zero byte. */
    private static final int SOCKET_BYTES_MAX = 107;

    /** A place where a server can listen. */
    public sealed interface Place {
        /** A TCP port. */
        record Tcp(HostPort hostPort) implements Place {}

        /** A Unix socket. */
        record Socket(Path file) implements Place {}
    }

    /**
     * Parses one URL.
     *
     * @param flag its name, for the error
     * @throws ConfigException if the URL is malformed, or its scheme is not supported
     */
    public static ServerUrl parse(String flag, String text) throws ConfigException {
        String given = withSmallScheme(text.strip());
        URI uri;
        try {
            uri = new URI(given);
        } catch (URISyntaxException _) {
            throw new ConfigException(flag + ": \"" + text + "\" is not a URL");
        }
        if (UNIX.equals(uri.getScheme()) || UNIXS.equals(uri.getScheme())) {
            return new ServerUrl(given, socket(flag, uri));
        }
        if (!HTTP.equals(uri.getScheme()) && !HTTPS.equals(uri.getScheme())) {
            throw new ConfigException(
                    flag + ": \"" + text + "\" must have the form http://host:port,"
                            + " https://host:port, unix:///file or unixs:///file");
        }
        HostPort hostPort = hostPort(uri).orElseThrow(() -> new ConfigException(
                flag + ": \"" + text + "\" does not name a host and a port"));
        if (uri.getRawPath() != null && !uri.getRawPath().isEmpty()) {
            throw new ConfigException(
                    flag + ": \"" + text + "\" must not have a path after the port");
        }
        return new ServerUrl(given, new Place.Tcp(hostPort));
    }

    /* Converts the scheme to lower case, like Go's parser. etcd's IDs are hashes of the resulting text. */
    private static String withSmallScheme(String text) {
        int end = Math.max(0, text.indexOf(':'));
        return text.substring(0, end).toLowerCase(Locale.ROOT) + text.substring(end);
    }

    private static Optional<HostPort> hostPort(URI uri) {
        String host = uri.getHost();
        int port = uri.getPort();
        Matcher other = OTHER_HOST.matcher(Objects.toString(uri.getRawAuthority(), ""));
        if (host == null && other.matches() && other.group(2) != null) {
            host = other.group(1);
            port = Integer.parseInt(other.group(2));
        }
        if (host == null || port < 0 || port > 65_535) {
            return Optional.empty();
        }
        String bare = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
        return Optional.of(new HostPort(bare.replaceFirst(ZONE_IN_URL, "%"), port));
    }

    /** Whether {@code uri} has a host, with or without a port. */
    static boolean namesHost(URI uri) {
        return uri.getHost() != null
                || OTHER_HOST.matcher(Objects.toString(uri.getRawAuthority(), "")).matches();
    }

    /* As in etcd, the part in the place of the host belongs to the file name: unix://localhost:m1 is a file in the working directory. */
    private static Place socket(String flag, URI uri) throws ConfigException {
        String file = (uri.getAuthority() == null ? "" : uri.getAuthority())
                + (uri.getPath() == null ? "" : uri.getPath());
        int bytes = file.getBytes(StandardCharsets.UTF_8).length;
        if (bytes == 0 || bytes > SOCKET_BYTES_MAX) {
            throw new ConfigException(flag + ": \"" + uri + "\" has a socket path of " + bytes
                    + " bytes, but the length must be between 1 and " + SOCKET_BYTES_MAX);
        }
        return new Place.Socket(Path.of(file));
    }

    /**
     * The host and port.
     *
     * @throws IllegalStateException for a Unix socket
     */
    public HostPort hostPort() {
        return switch (place) {
            case Place.Tcp(HostPort at) -> at;
            case Place.Socket _ ->
                throw new IllegalStateException(text + " is a Unix socket URL, so it has no host");
        };
    }

    /**
     * The host's name or address.
     *
     * @throws IllegalStateException for a Unix socket
     */
    public String host() {
        return hostPort().host();
    }

    /** The address, of either type. */
    public HostPort address() {
        return switch (place) {
            case Place.Tcp(HostPort at) -> at;
            case Place.Socket(Path file) -> HostPort.ofSocket(file);
        };
    }

    /** The URL for the address {@code at}. */
    public static String text(HostPort at, boolean isTls) {
        return at.socket().map(file -> (isTls ? UNIXS : UNIX) + "://" + file)
                .orElseGet(() -> (isTls ? HTTPS : HTTP) + "://"
                        + at.toString().replace("%", ZONE_IN_URL));
    }

    /** Whether this is a Unix socket. */
    public boolean isSocket() {
        return place instanceof Place.Socket;
    }

    /**
     * Parses URLs that are separated by commas, at least one. Duplicates count once.
     *
     * @throws ConfigException if one of them is malformed
     */
    public static List<ServerUrl> parseList(String flag, String text) throws ConfigException {
        Set<ServerUrl> urls = new LinkedHashSet<>();
        for (String one : text.split(",", -1)) {
            urls.add(parse(flag, one));
        }
        return List.copyOf(urls);
    }

    /** Whether the scheme is {@code https} or {@code unixs}. */
    public boolean isTls() {
        return text.startsWith(HTTPS + ":") || text.startsWith(UNIXS + ":");
    }

    @Override
    public int compareTo(ServerUrl that) {
        return text.compareTo(that.text);
    }

    @Override
    public String toString() {
        return text;
    }
}
