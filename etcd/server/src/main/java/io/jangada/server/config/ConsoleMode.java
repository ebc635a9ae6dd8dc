// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import java.util.Arrays;

/** What the web console of a member offers ({@code --console}). */
public enum ConsoleMode {
    /** Nothing: there is no console. */
    OFF("off"),
    /** Figures and data, without edits. */
    READ_ONLY("read-only"),
    /** Figures and data, with edits. */
    ON("on");

    private final String text;

    ConsoleMode(String text) {
        this.text = text;
    }

    /** As the flag has it. */
    public String text() {
        return text;
    }

    /**
     * Reads the value of the flag.
     *
     * @throws ConfigException if it is none of the three
     */
    static ConsoleMode parse(String text) throws ConfigException {
        return Arrays.stream(values()).filter(mode -> mode.text.equals(text)).findFirst()
                .orElseThrow(() -> new ConfigException(
                        "--console is \"" + text + "\", must be off, read-only or on"));
    }
}
