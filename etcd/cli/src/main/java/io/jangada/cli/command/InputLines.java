// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import com.google.protobuf.ByteString;
import io.jangada.toolclient.output.ByteText;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Reads lines whose bytes need not be UTF-8, and encodes them as {@link ByteText} does. Used by one thread. */
final class InputLines {
    private final BufferedReader input;

    InputLines(InputStream input) {
        this.input = new BufferedReader(
                new InputStreamReader(input, StandardCharsets.ISO_8859_1)); // One character for each byte.
    }

    /** The next line without its line break; null at the end of the input. */
    @Nullable
    String next() throws IOException {
        String line = input.readLine();
        return line == null
                ? null
                : ByteText.decode(ByteString.copyFrom(line, StandardCharsets.ISO_8859_1));
    }
}
