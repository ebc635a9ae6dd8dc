// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.server.internal.scheduler.ClientName;
import io.jangada.server.internal.scheduler.Lane;
import java.util.Locale;

/** The names of lanes and clients, as operators see them. Pure. */
public final class LoadNames {
    /** A longer name of a client is cut. An escape counts with all its characters. */
    static final int CLIENT_CHARS_MAX = 100;

    private LoadNames() {}

    /** The lane's name in metrics and in the log. Alerts depend on it. */
    public static String label(Lane lane) {
        return lane.name().toLowerCase(Locale.ROOT);
    }

    /** The resource that the calls in {@code lane} compete for. */
    public static String resource(Lane lane) {
        return switch (lane) {
            case OPEN_CALLS -> "memory for connections, calls and watchers";
            case LARGE_REQUESTS -> "memory for large requests";
            case SMALL_RESPONSES -> "memory for small responses";
            case LARGE_RESPONSES -> "memory for large responses";
            case SHORT_READS -> "threads for short reads";
            case LONG_READS -> "threads for long reads";
            case SMALL_WRITES -> "capacity for small writes";
            case LARGE_WRITES -> "capacity for large writes";
        };
    }

    /** A client within a sentence, such as {@code user "alice"}. */
    public static String quoted(ClientName client) {
        return kind(client) + " \"" + text(client) + "\"";
    }

    static String kind(ClientName client) {
        return client.kind().name().toLowerCase(Locale.ROOT);
    }

    /** The name as one short line. It has an escape for each character with which one client could pose as another, or control a terminal. */
    static String text(ClientName client) {
        String name = client.text();
        StringBuilder shown = new StringBuilder();
        for (int i = 0; i < name.length(); i = name.offsetByCodePoints(i, 1)) {
            String next = visible(name.codePointAt(i));
            if (shown.length() + next.length() > CLIENT_CHARS_MAX) {
                return shown + "...";
            }
            shown.append(next);
        }
        return shown.toString();
    }

    private static String visible(int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL, Character.FORMAT, Character.SURROGATE, Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR ->
                character == '\n' ? "\\n" : String.format(Locale.ROOT, "\\u%04x", character);
            default ->
                (character == '"' || character == '\\' ? "\\" : "") + Character.toString(character);
        };
    }
}
