// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * Refuses paths under which RocksDB would look for another directory than the JDK does. RocksDB gets a path in JNI's modified UTF-8, which
 * differs from UTF-8 beyond U+FFFF. On Unix, the JDK uses the locale's encoding. Stateless.
 */
final class NativePaths {
    private static final int ASCII_MAX = 0x7f;

    private NativePaths() {}

    static void check(String path) throws IOException {
        boolean isWindows = File.separatorChar == '\\';
        check(path,
                isWindows
                        ? StandardCharsets.UTF_8
                        : Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8")));
    }

    /** Throws unless RocksDB finds {@code path} on a system whose file names have {@code encoding}. */
    static void check(String path, Charset encoding) throws IOException {
        int highest = path.codePoints().max().orElse(0);
        if (Character.isSupplementaryCodePoint(highest)) {
            throw refusal(path, highest,
                    "Use a path with no characters beyond U+FFFF, such as a symbolic link to the directory");
        }
        if (highest > ASCII_MAX && !encoding.equals(StandardCharsets.UTF_8)) {
            throw refusal(path, highest,
                    "Only ASCII is supported while the locale's encoding is " + encoding
                            + ": use a different path, or a UTF-8 locale");
        }
    }

    private static IOException refusal(String path, int character, String advice) {
        return new IOException(String.format(Locale.ROOT,
                "RocksDB cannot use the path %s, which contains the character U+%04X. %s", path,
                character, advice));
    }
}
