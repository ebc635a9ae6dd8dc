// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * The system's text for an error number, in the language that the JDK uses for it. No exception of
 * the JDK has the number itself. So this class asks the C library. Thread-safe.
 */
final class SystemTexts {
    private static final long TEXT_BYTES_MAX = 1 << 12;

    private SystemTexts() {}

    /**
     * The result of {@code strerror(number)}; empty if native access is denied or the function does
     * not exist.
     */
    static Optional<String> of(int number) {
        try {
            return Optional.of(strerror(number));
        } catch (Throwable _) { // The caller can work without the text, whatever the failure.
            return Optional.empty();
        }
    }

    /** The text of ENOSPC, with which each write to /dev/full fails (full(4)); empty without that device. */
    static Optional<String> ofFullDevice() {
        try (FileChannel device = FileChannel.open(Path.of("/dev/full"),
                StandardOpenOption.WRITE)) {
            try {
                device.write(ByteBuffer.allocate(1));
                return Optional.empty();
            } catch (IOException full) {
                return Optional.ofNullable(full.getMessage());
            }
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    @SuppressWarnings("restricted") // The caller handles a JVM that denies native access.
    private static String strerror(int number) throws Throwable {
        Linker linker = Linker.nativeLinker();
        MethodHandle strerror = linker.downcallHandle(
                linker.defaultLookup().findOrThrow("strerror"),
                FunctionDescriptor.of(ValueLayout.ADDRESS, ValueLayout.JAVA_INT));
        var text = (MemorySegment) strerror.invokeExact(number);
        return decode(text.reinterpret(TEXT_BYTES_MAX).asByteBuffer());
    }

    /* Reads byte by byte up to the zero, because the memory after it may not be readable. MemorySegment.getString knows few charsets. */
    private static String decode(ByteBuffer text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (byte next = text.get(); next != 0; next = text.get()) {
            bytes.write(next);
        }
        return bytes.toString(Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8")));
    }
}
