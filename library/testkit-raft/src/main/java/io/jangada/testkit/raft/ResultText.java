// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit.raft;

import io.jangada.raft.model.Bytes;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Describes a command's result by its content. The text compares results that have no {@code equals}, or that change after they are returned.
 * {@code toString} alone is not enough: for bytes, it has only their number.
 */
final class ResultText {
    private static final Pattern IDENTITY_HASH = Pattern.compile("@\\p{XDigit}+");
    /** A result may contain itself. */
    private static final int DEPTH_MAX = 10;
    /** The kit keeps the text of each result, so longer texts and bytes appear as a checksum. */
    private static final int LENGTH_MAX = 1_000;
    private static final int SHOWN_BYTES_MAX = 64;

    private ResultText() {}

    static String of(@Nullable Object result) {
        String text = of(result, 0);
        return text.length() <= LENGTH_MAX
                ? text
                : "a text of " + ofBytes(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String of(@Nullable Object result, int depth) {
        return switch (result) {
            case null -> "null";
            case CharSequence text -> text.toString();
            case byte[] bytes -> ofBytes(bytes);
            case Bytes bytes -> of(bytes.toByteArray());
            case ByteBuffer buffer -> {
                byte[] bytes = new byte[buffer.remaining()];
                buffer.duplicate().get(bytes);
                yield of(bytes);
            }
            case Optional<?> optional -> parts(optional.stream(), depth).toString();
            case Set<?> set -> parts(set.stream(), depth).stream().sorted().toList().toString();
            case Collection<?> all -> parts(all.stream(), depth).toString();
            case Map<?, ?> map -> of(map.entrySet(), depth);
            case Map.Entry<?, ?> entry ->
                String.join("=", parts(Stream.of(entry.getKey(), entry.getValue()), depth));
            case Record value -> ofRecord(value, depth);
            case Object array when array.getClass().isArray() ->
                parts(IntStream.range(0, Array.getLength(array)).mapToObj(i -> Array.get(array, i)),
                        depth).toString();
            default -> withoutIdentity(result);
        };
    }

    private static String ofBytes(byte[] bytes) {
        if (bytes.length <= SHOWN_BYTES_MAX) {
            return "0x" + HexFormat.of().formatHex(bytes);
        }
        CRC32C checksum = new CRC32C();
        checksum.update(bytes);
        return bytes.length + " bytes with CRC32C " + Long.toHexString(checksum.getValue());
    }

    private static String ofRecord(Record value, int depth) {
        List<@Nullable Object> components = new ArrayList<>();
        try {
            for (RecordComponent component : value.getClass().getRecordComponents()) {
                Method accessor = component.getAccessor();
                accessor.trySetAccessible();
                components.add(accessor.invoke(value));
            }
        } catch (ReflectiveOperationException inClosedModule) {
            return withoutIdentity(value);
        }
        return value.getClass().getSimpleName() + parts(components.stream(), depth);
    }

    private static List<String> parts(Stream<?> parts, int depth) {
        return parts.map(part -> depth < DEPTH_MAX ? of(part, depth + 1) : "...")
                .toList();
    }

    private static String withoutIdentity(Object value) {
        return IDENTITY_HASH.matcher(Objects.toString(value.toString())).replaceAll("");
    }
}
