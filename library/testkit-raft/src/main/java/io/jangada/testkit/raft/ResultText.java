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
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes a command's result by its content. The text compares results that have no {@code equals}, or that change after they are returned.
 * {@code toString} alone is not enough: for bytes, it has only their number.
 */
final class ResultText {
    private static final Pattern IDENTITY_HASH = Pattern.compile("@\\p{XDigit}+");
    /** A deeper result probably contains itself, so only its own {@code toString} can describe it. */
    private static final int DEPTH_MAX = 10;
    /** The kit keeps the text of each result, so longer texts and bytes appear as a hash. */
    private static final int LENGTH_MAX = 1_000;
    private static final int SHOWN_BYTES_MAX = 64;

    private static final class TooDeep extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private ResultText() {}

    static String of(@Nullable Object result) {
        String text;
        try {
            text = of(result, 0);
        } catch (TooDeep cyclic) {
            text = withoutIdentity(result);
        }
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
        // Not a CRC: all blocks that end with their own CRC have the same one.
        return bytes.length + " bytes with the hash " + UUID.nameUUIDFromBytes(bytes);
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
        if (depth == DEPTH_MAX) {
            throw new TooDeep();
        }
        return parts.map(part -> of(part, depth + 1)).toList();
    }

    private static String withoutIdentity(@Nullable Object value) {
        return IDENTITY_HASH.matcher("" + value).replaceAll("");
    }
}
