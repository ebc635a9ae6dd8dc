// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.flags;

import java.util.HashMap;
import java.util.Map;

/** Pairs of the form {@code name=value}, from the command line or from a URL's query. */
record Options(Map<String, String> values) {

    static Options of(String... pairs) {
        Map<String, String> values = new HashMap<>();
        for (String pair : pairs) {
            String[] parts = pair.split("=", 2);
            if (parts.length < 2) {
                throw new IllegalArgumentException(pair + " is not of the form name=value");
            }
            values.put(parts[0], parts[1]);
        }
        return new Options(values);
    }

    boolean has(String name) {
        return values.containsKey(name);
    }

    String text(String name) {
        if (!has(name)) {
            throw new IllegalArgumentException(name + "= is missing");
        }
        return values.get(name);
    }

    long number(String name) {
        try {
            return Long.parseLong(text(name));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(name + "=" + text(name) + " is not a number", e);
        }
    }
}
