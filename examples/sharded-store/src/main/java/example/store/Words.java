// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.store;

/** Reads a command word by word. A missing or malformed word causes an {@link IllegalArgumentException}. For one thread. */
final class Words {
    private String rest;

    Words(String text) {
        rest = text;
    }

    String next(String name) {
        String[] parts = rest.split(" ", 2);
        if (parts[0].isEmpty()) {
            throw new IllegalArgumentException("the " + name + " is missing");
        }
        rest = parts.length == 2 ? parts[1] : "";
        return parts[0];
    }

    int number(String name, int max) {
        String word = next(name);
        long number = word.matches("[0-9]{1,18}") ? Long.parseLong(word) : 0;
        if (number < 1 || number > max) {
            throw new IllegalArgumentException(
                    "the " + name + " must be from 1 to " + max + ", not " + word);
        }
        return (int) number;
    }

    String rest() {
        return rest;
    }
}
