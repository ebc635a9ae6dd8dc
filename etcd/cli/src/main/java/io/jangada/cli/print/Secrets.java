// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.print;

import java.util.regex.Pattern;

/** Keeps passwords out of errors and log lines that repeat a URL. Pure functions. */
public final class Secrets {
    /** The URL may be malformed, so a password may have any visible character. A port is not a password. */
    private static final Pattern PASSWORD_IN_URL = Pattern
            .compile("(://[^\\s/:\\[]{0,256}:)(?!\\d+[/,?])(?:(?!://)\\S){1,256}@");

    private Secrets() {}

    /** {@code text} with stars in place of the password in each URL. */
    public static String hidden(String text) {
        return text.indexOf('@') < 0 ? text : PASSWORD_IN_URL.matcher(text).replaceAll("$1***@");
    }
}
