// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.console;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The files of the console's page. No path leads to any other file. Thread-safe: each file is read once. */
public final class ConsoleFiles {
    private static final String CHARTS = "/META-INF/resources/webjars/uplot/1.6.30/dist/";
    /** The content types by the ending of a file's name. */
    private static final Map<String, String> TYPES = Map.of("html", "text/html; charset=utf-8",
            "css", "text/css; charset=utf-8", "js", "text/javascript; charset=utf-8", "svg",
            "image/svg+xml");
    private static final Pattern NAME = Pattern
            .compile("(?:[a-z][a-z-]*|uPlot\\.iife\\.min|uPlot\\.min)\\.(html|css|js|svg)");

    private final Map<String, File> files = new ConcurrentHashMap<>();

    /**
     * Reads one file of each of the two jars. The JDK then keeps these jars open ({@link java.net.URLConnection#getUseCaches}), so the other
     * files stay readable when an upgrade removes or replaces the jars.
     */
    public ConsoleFiles() {
        var _ = find("index.html");
        var _ = find("uPlot.min.css");
    }

    /** A file with the value of its header {@code Content-Type}. The content must not be changed. */
    @SuppressWarnings("ArrayRecordComponent") // The array is sent as it is, and never compared.
    public record File(String type, byte[] content) {}

    /** The file {@code name}. An empty name means the page itself. */
    public Optional<File> find(String name) {
        String known = name.isEmpty() ? "index.html" : name;
        Matcher parts = NAME.matcher(known);
        if (!parts.matches()) {
            return Optional.empty();
        }
        return Optional.ofNullable(TYPES.get(parts.group(1)))
                .map(type -> files.computeIfAbsent(known, one -> read(one, type)));
    }

    private static @Nullable File read(String name, String type) {
        String path = name.startsWith("uPlot") ? CHARTS + name : name;
        try (InputStream in = ConsoleFiles.class.getResourceAsStream(path)) {
            return in == null ? null : new File(type, in.readAllBytes());
        } catch (IOException unreadable) {
            throw new UncheckedIOException(path, unreadable);
        }
    }
}
