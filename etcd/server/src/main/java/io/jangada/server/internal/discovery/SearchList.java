// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.discovery;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The search list of the system's resolver for short host names (resolv.conf(5): search, domain, ndots). Immutable.
 *
 * @param domains to append to a name, in this order
 * @param dots a name with at least this many dots is first tried without a domain
 */
record SearchList(List<String> domains, int dots) {
    private static final int DOTS_MAX = 15;

    SearchList {
        domains = List.copyOf(domains);
    }

    /** The system's search list; without domains if there is none. */
    static SearchList ofSystem() {
        try {
            return parse(Files.readAllLines(Path.of("/etc/resolv.conf"),
                    StandardCharsets.ISO_8859_1));
        } catch (IOException _) {
            return new SearchList(List.of(), 1);
        }
    }

    /** Parses the lines of resolv.conf. If there are several lists, the last one counts. */
    static SearchList parse(List<String> lines) {
        List<String> domains = List.of();
        int dots = 1;
        for (String line : lines) {
            List<String> words = List.of(line.strip().split("\\s+", -1));
            List<String> rest = words.subList(1, words.size());
            switch (words.getFirst()) {
                case "search", "domain" -> domains = rest;
                case "options" -> dots = rest.stream().filter(one -> one.matches("ndots:\\d{1,9}"))
                        .mapToInt(one -> Math.min(DOTS_MAX, Integer.parseInt(one.substring(6))))
                        .reduce(dots, (_, next) -> next);
                default -> {
                }
            }
        }
        return new SearchList(domains, dots);
    }

    /** The names to look up for {@code name}, one after the other, until one is found. */
    List<String> names(String name) {
        if (name.endsWith(".")) {
            return List.of(name);
        }
        List<String> names = new ArrayList<>();
        domains.forEach(domain -> names.add(name + "." + domain));
        boolean isLong = name.chars().filter(one -> one == '.').count() >= dots;
        names.add(isLong ? 0 : names.size(), name);
        return List.copyOf(names);
    }
}
