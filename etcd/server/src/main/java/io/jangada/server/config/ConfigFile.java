// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import io.jangada.network.files.internal.Denial;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * etcd's configuration file. It is YAML. The keys are the names of flags, in upper or lower case; durations are in nanoseconds; there are
 * sections for TLS, discovery and sockets (etcd: embed.ConfigFromFile). Immutable.
 *
 * @param values by flag name, in the form of a command line
 * @param unknown keys that are not flags; like etcd, the member ignores them
 */
public record ConfigFile(Map<String, String> values, List<String> unknown) {

    private static final String CLIENT_TLS = "client-transport-security";
    private static final String PEER_TLS = "peer-transport-security";
    private static final String DISCOVERY = "discovery-config";
    private static final String SOCKETS = "socket-options";
    private static final Set<String> SECTIONS = Set.of(CLIENT_TLS, PEER_TLS, DISCOVERY, SOCKETS);

    /** The keys in etcd's sections whose flags have other names. */
    private static final Map<String, String> IN_SECTIONS = Map.ofEntries(
            Map.entry(CLIENT_TLS + ".crl-file", "client-crl-file"),
            Map.entry(CLIENT_TLS + ".allowed-cn", "client-cert-allowed-cn"),
            Map.entry(CLIENT_TLS + ".client-cert-allowed-cn", "client-cert-allowed-cn"),
            Map.entry(CLIENT_TLS + ".allowed-hostname", "client-cert-allowed-hostname"),
            Map.entry(CLIENT_TLS + ".client-cert-allowed-hostname", "client-cert-allowed-hostname"),
            Map.entry(PEER_TLS + ".allowed-cn", "peer-cert-allowed-cn"),
            Map.entry(PEER_TLS + ".client-cert-allowed-cn", "peer-cert-allowed-cn"),
            Map.entry(PEER_TLS + ".allowed-hostname", "peer-cert-allowed-hostname"),
            Map.entry(PEER_TLS + ".client-cert-allowed-hostname", "peer-cert-allowed-hostname"),
            Map.entry(SOCKETS + ".reuse-port", "socket-reuse-port"),
            Map.entry(SOCKETS + ".reuse-address", "socket-reuse-address"),
            Map.entry(DISCOVERY + ".token", "discovery-token"),
            Map.entry(DISCOVERY + ".client.endpoints", "discovery-endpoints"),
            Map.entry(DISCOVERY + ".client.dial-timeout", "discovery-dial-timeout"),
            Map.entry(DISCOVERY + ".client.request-timeout", "discovery-request-timeout"),
            Map.entry(DISCOVERY + ".client.keepalive-time", "discovery-keepalive-time"),
            Map.entry(DISCOVERY + ".client.keepalive-timeout", "discovery-keepalive-timeout"),
            Map.entry(DISCOVERY + ".client.secure.cert", "discovery-cert"),
            Map.entry(DISCOVERY + ".client.secure.key", "discovery-key"),
            Map.entry(DISCOVERY + ".client.secure.cacert", "discovery-cacert"),
            Map.entry(DISCOVERY + ".client.secure.insecure-transport",
                    "discovery-insecure-transport"),
            Map.entry(DISCOVERY + ".client.secure.insecure-skip-tls-verify",
                    "discovery-insecure-skip-tls-verify"),
            Map.entry(DISCOVERY + ".client.auth.username", "discovery-user"),
            Map.entry(DISCOVERY + ".client.auth.password", "discovery-password"));

    /** The flags that determine the members of a new cluster. */
    private static final Set<String> MEMBERS = Set.of("initial-cluster", "discovery-token",
            "discovery-endpoints", "discovery-srv");

    public ConfigFile {
        values = Map.copyOf(values);
        unknown = List.copyOf(unknown);
    }

    /**
     * Reads {@code file}.
     *
     * @throws ConfigException if the file is unreadable or not YAML, or a value has the wrong type
     */
    public static ConfigFile read(Path file) throws ConfigException {
        Object content;
        try (InputStream input = Files.newInputStream(file)) {
            content = GoYaml.read(input);
        } catch (IOException unreadable) {
            throw new ConfigException(
                    "--config-file " + file + " cannot be read: " + reason(file, unreadable));
        } catch (YAMLException malformed) {
            throw new ConfigException(
                    "--config-file " + file + " is not valid YAML: " + GoYaml.reason(malformed));
        }
        Reading reading = new Reading(new LinkedHashMap<>(), new ArrayList<>());
        if (content instanceof Map<?, ?> keys) {
            reading.addAll("", keys);
        } else if (content != null) {
            throw new ConfigException(
                    "--config-file " + file
                            + " must contain a YAML mapping of flag names to values");
        }
        return reading.complete();
    }

    private static String reason(Path file, IOException unreadable) {
        return switch (unreadable) {
            case NoSuchFileException _ -> "no such file";
            case AccessDeniedException _ -> Denial.reason(file, List.of());
            case CharacterCodingException _ -> "it is neither UTF-8 nor UTF-16";
            default -> String.valueOf(unreadable.getMessage());
        };
    }

    /** A file while it is read, key by key. */
    private record Reading(Map<String, String> values, List<String> unknown) {

        /* Sorts the keys: if a key occurs as both Name and name, the last one counts (Go: json.Marshal of a map). */
        void addAll(String section, Map<?, ?> keys) throws ConfigException {
            Map<String, Object> sorted = new TreeMap<>();
            keys.forEach((key, value) -> {
                if (value != null) {
                    sorted.put(String.valueOf(key), value);
                }
            });
            for (Map.Entry<String, Object> entry : sorted.entrySet()) {
                add(section + entry.getKey().toLowerCase(Locale.ROOT), entry.getValue());
            }
        }

        private void add(String key, Object value) throws ConfigException {
            Optional<Flag> found = flag(key);
            if (found.isEmpty() && value instanceof Map<?, ?> section) {
                addAll(key + ".", section);
            } else if (SECTIONS.contains(key)) {
                throw new ConfigException(
                        key + " is \"" + value + "\", must be a nested YAML mapping");
            } else if (found.isEmpty()) {
                if (!value.equals("")) {
                    unknown.add(key);
                }
            } else if (!key.equals("discovery-fallback")) { // Only valid on the command line; etcd's sample file has a value that would be refused.
                put(found.get(), value);
            }
        }

        private void put(Flag flag, Object value) throws ConfigException {
            String text = text(flag, value);
            boolean isDefault = text.isEmpty()
                    && (value instanceof List<?> || flag.kind() == Flag.Kind.STATE);
            if (!isDefault) {
                flag.check(text);
                values.put(flag.name(), text);
            }
        }

        /**
         * The complete configuration. An unknown key might be a misspelt list of the members of a new cluster. If no other key lists them,
         * the initial cluster is set to empty, so that this member does not found a cluster alone. As in etcd, {@code listen-client-urls}
         * in the file does not require {@code advertise-client-urls}.
         */
        ConfigFile complete() {
            boolean hasMembers = values.keySet().stream().anyMatch(MEMBERS::contains);
            if (!hasMembers && unknown.stream().anyMatch(key -> key.startsWith("discovery")
                    || key.startsWith("initial-cluster"))) {
                values.put("initial-cluster", "");
            }
            if (values.containsKey("listen-client-urls")) {
                values.putIfAbsent("advertise-client-urls", "");
            }
            return new ConfigFile(values, unknown);
        }
    }

    /** The flag for a key. In the sections for TLS, most keys have the flag's name; in the one for peers, without {@code peer-}. */
    private static Optional<Flag> flag(String key) {
        String name = IN_SECTIONS.getOrDefault(key, key);
        if (name.startsWith(CLIENT_TLS + ".")) {
            return FlagTable.find(name.substring(CLIENT_TLS.length() + 1))
                    .filter(flag -> flag.group().equals("Security"));
        }
        return FlagTable.find(name.startsWith(PEER_TLS + ".")
                ? "peer-" + name.substring(PEER_TLS.length() + 1)
                : name);
    }

    private static String text(Flag flag, @Nullable Object value) throws ConfigException {
        if (value instanceof Map<?, ?>) {
            throw new ConfigException("--" + flag.name()
                    + " must have a single value in the configuration file, but has a nested mapping");
        }
        if (value instanceof List<?> several) {
            List<String> texts = new ArrayList<>();
            for (Object one : several) {
                texts.add(text(flag, one));
            }
            return String.join(",", texts);
        }
        String text = value == null ? "" : String.valueOf(value);
        return switch (flag.kind()) {
            case BOOL -> GoValues.yamlBool(text);
            case NUMBER, UNSIGNED -> GoValues.yamlNumber(text).orElse(text);
            case DURATION -> GoValues.yamlNumber(text).map(nanos -> nanos + "ns").orElse(text);
            case STRING, URLS, STATE, DROPPED -> text;
        };
    }
}
