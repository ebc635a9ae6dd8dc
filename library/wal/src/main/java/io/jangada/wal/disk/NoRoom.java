// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes a full disk from a failing one. The JDK's exceptions only have the system's text,
 * in the user's language. The error behind it is ENOSPC, which also means that there can be no more
 * files, or EDQUOT (errno(3)). Pure functions.
 */
public final class NoRoom {
    /** The English texts of the C libraries of Linux, macOS and Windows. */
    private static final List<String> ENGLISH = List.of("no space left", "quota exceeded",
            "not enough space");
    private static final int ENOSPC = 28;
    private static final int EDQUOT = 122;
    private static final int EDQUOT_OF_BSD = 69;

    private NoRoom() {}

    /** The texts in the user's language. They are only loaded for the first unknown text. */
    private static final class Translated {
        private static final List<String> TEXTS = Stream
                .of(SystemTexts.of(ENOSPC).or(SystemTexts::ofFullDevice),
                        SystemTexts.of(quotaExceeded()))
                .flatMap(Optional::stream).toList();

        private static int quotaExceeded() {
            return System.getProperty("os.name", "").startsWith("Linux") ? EDQUOT : EDQUOT_OF_BSD;
        }
    }

    /**
     * Returns a {@link DiskFullException} for {@code attempt} if there was no room, otherwise
     * {@code failure} itself.
     */
    static IOException typed(String attempt, IOException failure) {
        String reason = reason(failure);
        return reason != null && isNoRoom(reason)
                ? new DiskFullException(attempt + ": the disk is full: " + reason, failure)
                : failure;
    }

    /* The message of a FileSystemException begins with file names, which may have any text. */
    private static @Nullable String reason(IOException failure) {
        return failure instanceof FileSystemException named
                ? named.getReason()
                : failure.getMessage();
    }

    /**
     * Whether {@code reason} is the system's text for a full disk, in the language of this process.
     */
    public static boolean isNoRoom(String reason) {
        String text = reason.toLowerCase(Locale.ROOT);
        return ENGLISH.stream().anyMatch(text::contains) || Translated.TEXTS.contains(reason);
    }
}
