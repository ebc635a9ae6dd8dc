// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.arguments;

import com.google.protobuf.ByteString;
import io.jangada.toolclient.output.ByteText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads the program's arguments as the original bytes. The JVM decodes them with the locale. Without a locale, as under cron or in a
 * container, it replaces characters outside ASCII by question marks, and so a key by another key. Linux provides the original bytes. This
 * class decodes them as UTF-8, whatever the locale, and preserves other bytes ({@link ByteText}).
 */
public final class RawArguments {
    private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");

    private RawArguments() {}

    /** The arguments that the JVM decoded as {@code args}. */
    public static String[] of(String[] args) {
        if (Arrays.stream(args).allMatch(RawArguments::isAscii)) {
            return args;
        }
        try {
            return of(args, Files.readAllBytes(COMMAND_LINE));
        } catch (IOException _) { // Not Linux: only the JVM's version exists.
            return args;
        }
    }

    /** The same, from {@code commandLine}: the command line of the JVM, with a zero byte after each argument. */
    static String[] of(String[] args, byte[] commandLine) {
        List<ByteString> all = new ArrayList<>();
        int start = 0;
        for (int i = 0; i < commandLine.length; i++) {
            if (commandLine[i] == 0) {
                all.add(ByteString.copyFrom(commandLine, start, i - start));
                start = i + 1;
            }
        }
        if (all.size() < args.length) {
            return args;
        }
        String[] raw = all.subList(all.size() - args.length, all.size()).stream()
                .map(ByteText::decode).toArray(String[]::new);
        for (int i = 0; i < raw.length; i++) {
            if (isAscii(args[i]) && !raw[i].equals(args[i])) {
                return args; // The JVM was started in another way, so these are not its arguments.
            }
        }
        return raw;
    }

    private static boolean isAscii(String text) {
        return StandardCharsets.US_ASCII.newEncoder().canEncode(text);
    }
}
