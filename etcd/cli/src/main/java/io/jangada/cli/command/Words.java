// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import java.util.ArrayList;
import java.util.List;

/**
 * Splits a line into words as etcdctl does: at white space, except inside quotes. Double quotes allow Go's escapes, single quotes allow
 * none. A quote counts only at the beginning of a word.
 */
final class Words {
    private Words() {}

    /** The words of {@code line}. */
    static List<String> of(String line) {
        var words = new ArrayList<String>();
        int position = 0;
        while (position < line.length()) {
            char first = line.charAt(position);
            if (Character.isWhitespace(first)) {
                position++;
                continue;
            }
            int end = first == '"'
                    ? GoQuotes.end(line, position)
                    : first == '\'' ? line.indexOf('\'', position + 1) + 1 : 0;
            if (end > 0) {
                words.add(unquoted(line.substring(position, end)));
            } else {
                end = endOfPlain(line, position);
                words.add(line.substring(position, end));
            }
            position = end;
        }
        return words;
    }

    /** The text inside the quotes. If an escape is invalid, it returns the text with its quotes. */
    private static String unquoted(String quoted) {
        return quoted.startsWith("'")
                ? quoted.substring(1, quoted.length() - 1)
                : GoQuotes.unquoted(quoted).orElse(quoted);
    }

    private static int endOfPlain(String line, int start) {
        int end = start;
        while (end < line.length() && !Character.isWhitespace(line.charAt(end))) {
            end++;
        }
        return end;
    }
}
