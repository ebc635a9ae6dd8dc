// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * The system's text for an error number, in the language that the JDK uses for it. No exception of
 * the JDK has the number itself. This asks the C library through java.lang.foreign, which is a
 * preview in Java 21, but accessible by reflection. Java 17 lacks it. Thread-safe.
 */
final class SystemTexts {
    private static final String FOREIGN = "java.lang.foreign.";
    private static final long TEXT_BYTES_MAX = 1 << 12;

    private SystemTexts() {}

    /**
     * The result of {@code strerror(number)}; empty if native access is denied or the function does
     * not exist.
     */
    static Optional<String> of(int number) {
        try {
            return Optional.of(strerror(number));
        } catch (Throwable unknown) { // The caller can work without the text, whatever the failure.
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
        } catch (IOException missing) {
            return Optional.empty();
        }
    }

    private static String strerror(int number) throws Throwable {
        Class<?> linkers = type("Linker");
        Class<?> segments = type("MemorySegment");
        Class<?> layouts = type("MemoryLayout");
        Class<?> functions = type("FunctionDescriptor");
        Class<?> values = type("ValueLayout");
        Class<?> options = type("Linker$Option").arrayType();
        Object linker = linkers.getMethod("nativeLinker").invoke(null);
        Object library = linkers.getMethod("defaultLookup").invoke(linker);
        Optional<?> address = (Optional<?>) type("SymbolLookup").getMethod("find", String.class)
                .invoke(library, "strerror");
        Object parameters = Array.newInstance(layouts, 1);
        Array.set(parameters, 0, values.getField("JAVA_INT").get(null));
        Object function = functions.getMethod("of", layouts, layouts.arrayType())
                .invoke(null, values.getField("ADDRESS").get(null), parameters);
        MethodHandle strerror = (MethodHandle) linkers
                .getMethod("downcallHandle", segments, functions, options)
                .invoke(linker, address.orElseThrow(), function,
                        Array.newInstance(options.componentType(), 0));
        Object text = segments.getMethod("reinterpret", long.class)
                .invoke(strerror.invoke(number), TEXT_BYTES_MAX);
        return decode((ByteBuffer) segments.getMethod("asByteBuffer").invoke(text));
    }

    private static Class<?> type(String name) throws ClassNotFoundException {
        return Class.forName(FOREIGN + name);
    }

    /* Reads byte by byte up to the zero, because the memory after it may not be readable. */
    private static String decode(ByteBuffer text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (byte next = text.get(); next != 0; next = text.get()) {
            bytes.write(next);
        }
        return bytes.toString(Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8")));
    }
}
