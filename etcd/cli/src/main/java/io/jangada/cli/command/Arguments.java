// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.toolclient.output.CommandFailure;
import java.util.List;

/** Checks how many arguments a command has. */
final class Arguments {
    private Arguments() {}

    /** Throws a {@link CommandFailure} with the text {@code otherwise} unless there are exactly {@code count} arguments. */
    static void exactly(int count, List<String> arguments, String otherwise) {
        if (arguments.size() != count) {
            throw CommandFailure.badArguments(otherwise);
        }
    }
}
