// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.wire.internal;

import io.jangada.raft.model.Bytes;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The kinds of a sealed type of messages. A message is one byte with its kind's tag, and then its fields. Immutable.
 *
 * @param <M> the sealed type
 */
public final class MessageTable<M> {
    private static final Logger LOGGER = System.getLogger(MessageTable.class.getName());
    private static final int TAG_MAX = 255;

    /**
     * One row of the table.
     *
     * @param tag from 1 to 255; it never changes
     * @param reader reads the fields after the tag
     */
    public record Kind<T>(int tag, Class<T> type, Function<FieldReader, T> reader) {}

    private final Map<Integer, Kind<? extends M>> byTag = new TreeMap<>();
    private final Map<Class<?>, Integer> tags = new HashMap<>();

    /**
     * Creates a table.
     *
     * @param retiredTags the tags that only earlier releases use
     * @throws IllegalArgumentException if a tag is out of range, retired, or used twice
     */
    public MessageTable(Set<Integer> retiredTags, List<Kind<? extends M>> kinds) {
        for (Kind<? extends M> kind : kinds) {
            int tag = kind.tag();
            if (tag < 1 || tag > TAG_MAX || retiredTags.contains(tag) || byTag.containsKey(tag)) {
                throw new IllegalArgumentException(
                        "message type %s has the tag %s, which is already in use, retired, or outside 1 to %s"
                                .formatted(kind.type().getSimpleName(), tag, TAG_MAX));
            }
            byTag.put(tag, kind);
            tags.put(kind.type(), tag);
        }
    }

    /** The rows, in the order of their tags. */
    public List<Kind<? extends M>> kinds() {
        return List.copyOf(byTag.values());
    }

    /** Writes the tag of {@code message}, and lets {@code fields} write the rest. */
    public Bytes encode(M message, Consumer<FieldWriter> fields) {
        Integer tag = tags.get(message.getClass());
        if (tag == null) {
            throw new IllegalArgumentException(
                    message.getClass().getSimpleName() + " is not registered in the MessageTable");
        }
        FieldWriter out = new FieldWriter().int8(tag);
        fields.accept(out);
        return out.toBytes();
    }

    /**
     * Decodes a message. Ignores bytes after the last known field: a later version has added them.
     *
     * @return empty if the tag is unknown or a field is malformed
     */
    public Optional<M> decode(Bytes bytes) {
        FieldReader in = new FieldReader(bytes);
        try {
            return Optional.of(kind(in.int8()).reader().apply(in));
        } catch (MalformedFieldException unreadable) {
            LOGGER.log(Level.TRACE, "ignoring a peer message that cannot be decoded ({0})",
                    unreadable.getMessage());
            return Optional.empty();
        }
    }

    private Kind<? extends M> kind(int tag) {
        Kind<? extends M> kind = byTag.get(tag);
        if (kind == null) {
            throw new MalformedFieldException("an unknown message tag " + tag);
        }
        return kind;
    }
}
