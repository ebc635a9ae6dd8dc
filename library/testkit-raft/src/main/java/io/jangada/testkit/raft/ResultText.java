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
import java.util.Collections;
import java.util.HexFormat;
import java.util.IdentityHashMap;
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
    /** A result may be a graph, with very many paths. */
    private static final int PARTS_MAX = 100_000;
    private static final int DEPTH_MAX = 32;
    /** The kit keeps the text of each result, so longer texts and bytes appear as a hash. */
    private static final int LENGTH_MAX = 1_000;
    private static final int SHOWN_BYTES_MAX = 64;

    /** The parts that contain the current one. */
    private final Set<Object> path = Collections.newSetFromMap(new IdentityHashMap<>());
    private int partCount;

    private ResultText() {}

    static String of(@Nullable Object result) {
        ResultText whole = new ResultText();
        String text = whole.part(result);
        if (whole.partCount > PARTS_MAX) {
            return "more than " + PARTS_MAX + " parts";
        }
        return text.length() <= LENGTH_MAX
                ? text
                : "a text of " + ofBytes(text.getBytes(StandardCharsets.UTF_8));
    }

    private String part(@Nullable Object part) {
        if (part == null) {
            return "null";
        }
        if (++partCount > PARTS_MAX || path.size() == DEPTH_MAX || !path.add(part)) {
            return "...";
        }
        String text = content(part);
        path.remove(part);
        return text;
    }

    private String content(Object result) {
        return switch (result) {
            case CharSequence text -> text.toString();
            case byte[] bytes -> ofBytes(bytes);
            case Bytes bytes -> ofBytes(bytes.toByteArray());
            case ByteBuffer buffer -> {
                byte[] bytes = new byte[buffer.remaining()];
                buffer.duplicate().get(bytes);
                yield ofBytes(bytes);
            }
            case Optional<?> optional -> parts(optional.stream()).toString();
            case Set<?> set -> parts(set.stream()).stream().sorted().toList().toString();
            case Collection<?> all -> parts(all.stream()).toString();
            case Map<?, ?> map -> content(map.entrySet());
            case Map.Entry<?, ?> entry ->
                String.join("=", parts(Stream.of(entry.getKey(), entry.getValue())));
            case Record value -> ofRecord(value);
            case Object array when array.getClass().isArray() ->
                parts(IntStream.range(0, Array.getLength(array)).mapToObj(i -> Array.get(array, i)))
                        .toString();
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

    private String ofRecord(Record value) {
        List<@Nullable Object> components = new ArrayList<>();
        try {
            for (RecordComponent component : value.getClass().getRecordComponents()) {
                Method accessor = component.getAccessor();
                accessor.trySetAccessible();
                components.add(accessor.invoke(value));
            }
        } catch (ReflectiveOperationException _) {
            return withoutIdentity(value);
        }
        return value.getClass().getSimpleName() + parts(components.stream());
    }

    private List<String> parts(Stream<?> parts) {
        return parts.map(this::part).toList();
    }

    private static String withoutIdentity(Object value) {
        return IDENTITY_HASH.matcher("" + value).replaceAll("");
    }
}
