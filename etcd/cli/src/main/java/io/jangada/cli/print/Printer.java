// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.print;

import io.jangada.toolclient.output.CommandFailure;
import java.io.PrintStream;

/** Prints answers in one format. Used by one thread at a time. */
public final class Printer {
    private final Format format;
    private final boolean hex;
    private final PrintStream out;

    /**
     * A printer on {@code out}.
     *
     * @param hex in the simple format, prints keys and values as {@code \xNN}; in others, prints IDs in hexadecimal
     */
    public Printer(Format format, boolean hex, PrintStream out) {
        this.format = format;
        this.hex = hex;
        this.out = out;
    }

    /** The format. */
    public Format format() {
        return format;
    }

    /**
     * Prints the whole {@code answer}, or nothing.
     *
     * @throws CommandFailure if the answer does not support the format
     */
    public void print(Answer answer) {
        var lines = new Lines(hex);
        switch (format) {
            case SIMPLE -> answer.simple(lines);
            case JSON -> lines.line(GoJson.text(hex ? answer.hexJson() : answer.json()));
            case FIELDS -> answer.fields(lines);
            case PROTOBUF -> lines.raw(answer.protobuf().toByteString());
            case TABLE -> answer.table().printTo(lines);
        }
        lines.writeTo(out);
    }

    /** Prints {@code table}, in every format. */
    public void print(Table table) {
        var lines = new Lines(hex);
        table.printTo(lines);
        lines.writeTo(out);
    }

    /** Prints {@code text} on a line of its own, in every format. */
    public void say(String text) {
        new Lines(hex).line(text).writeTo(out);
    }
}
