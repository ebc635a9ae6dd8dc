// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import java.io.IOException;

/** The checks of responses. Stateless. */
final class Checks {
    private static final int SHOWN_CHARS_MAX = 200;

    private Checks() {}

    static void require(boolean holds, String problem) throws IOException {
        if (!holds) {
            throw new IOException("wrong response: " + problem);
        }
    }

    static <T> void requireEqual(String subject, T expected, T actual) throws IOException {
        if (!expected.equals(actual)) {
            throw new IOException("wrong response: expected " + subject + " " + shown(expected)
                    + ", but got " + shown(actual));
        }
    }

    private static String shown(Object value) {
        String text = value.toString().replace('\n', ' ');
        return text.length() <= SHOWN_CHARS_MAX ? text : text.substring(0, SHOWN_CHARS_MAX) + "...";
    }
}
