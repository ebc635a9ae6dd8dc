// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The versions and cipher suites of TLS by Go's names, which etcd's flags use. Pure functions. */
final class GoTls {
    private static final String CHACHA = "_WITH_CHACHA20_POLY1305";
    private static final String FLAG = "--cipher-suites";

    /** The cipher suites of TLS 1.3. They are always enabled, as in Go. */
    private static final Set<String> OF_1_3 = Set.of("TLS_AES_128_GCM_SHA256",
            "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

    /** Go's cipher suites of TLS 1.2. The JDK has the same names. */
    private static final Set<String> OF_1_2 = Set.of(
            "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA", "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA",
            "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA", "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA",
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256", "TLS_RSA_WITH_AES_128_CBC_SHA",
            "TLS_RSA_WITH_AES_256_CBC_SHA", "TLS_RSA_WITH_AES_128_CBC_SHA256",
            "TLS_RSA_WITH_AES_128_GCM_SHA256", "TLS_RSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256");

    /** Go's cipher suites of TLS 1.2 with a broken cipher. Lists from hardening guides for etcd still name some of them. */
    private static final Set<String> BROKEN = Set.of("TLS_RSA_WITH_RC4_128_SHA",
            "TLS_ECDHE_ECDSA_WITH_RC4_128_SHA", "TLS_ECDHE_RSA_WITH_RC4_128_SHA",
            "TLS_RSA_WITH_3DES_EDE_CBC_SHA", "TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA");

    private GoTls() {}

    /**
     * The versions from {@code min} to {@code max} by the JDK's names, the newest first. An empty {@code min} means 1.2, an empty
     * {@code max} the newest.
     *
     * @throws ConfigException if one is neither TLS1.2 nor TLS1.3, or {@code min} is above {@code max}
     */
    static List<String> versions(String min, String max) throws ConfigException {
        boolean isFrom13 = is13("--tls-min-version", min, false);
        boolean isTo13 = is13("--tls-max-version", max, true);
        if (isFrom13 && !isTo13) {
            throw new ConfigException("--tls-min-version is " + min
                    + ", must not be above --tls-max-version, which is " + max);
        }
        List<String> versions = new ArrayList<>();
        if (isTo13) {
            versions.add("TLSv1.3");
        }
        if (!isFrom13) {
            versions.add("TLSv1.2");
        }
        return List.copyOf(versions);
    }

    private static boolean is13(String flag, String text, boolean byDefault)
            throws ConfigException {
        return switch (text) {
            case "" -> byDefault;
            case "TLS1.2" -> false;
            case "TLS1.3" -> true;
            default -> throw new ConfigException(flag + " is \"" + text
                    + "\", must be TLS1.2 or TLS1.3");
        };
    }

    /**
     * The cipher suites in {@code text}, by the JDK's names. Those that the member cannot offer for TLS 1.2 stay in the list, because an
     * empty list would stand for the defaults.
     *
     * @param text Go's names, separated by commas
     * @param versions from {@link #versions}
     * @throws ConfigException if Go does not have a name, or if only TLS 1.3 is enabled
     */
    static List<String> cipherSuites(String text, List<String> versions) throws ConfigException {
        List<String> suites = new ArrayList<>();
        for (String name : text.split(",", -1)) {
            String suite = name.strip().endsWith(CHACHA) ? name.strip() + "_SHA256" : name.strip();
            if (OF_1_2.contains(suite) || OF_1_3.contains(suite) || BROKEN.contains(suite)) {
                suites.add(suite);
            } else if (!suite.isEmpty()) {
                Set<String> known = new TreeSet<>(OF_1_2);
                known.addAll(OF_1_3);
                throw new ConfigException(FLAG + ": \"" + suite + "\" is not one of "
                        + String.join(", ", known));
            }
        }
        if (!text.isBlank() && !versions.contains("TLSv1.2")) {
            throw new ConfigException(
                    FLAG + " cannot be configured when only TLS1.3 is enabled");
        }
        return List.copyOf(suites);
    }

    /** Whether {@code suite} belongs to TLS 1.3. */
    static boolean isOf13(String suite) {
        return OF_1_3.contains(suite);
    }
}
