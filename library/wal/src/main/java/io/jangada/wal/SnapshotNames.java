// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.raft.model.EntryId;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;
/**
 * The names of a store's files. Each begins with {@code <group>-<term>-<index>} in hexadecimal. They stay in memory, so that no group has
 * to list the files of all groups. Thread-safe: one lock.
 */
final class SnapshotNames {
    static final String SUFFIX = ".snap";
    private static final Pattern NAME = Pattern.compile("[0-9a-f]{16}(-[0-9a-f]{16}){2}\\.snap");
    private static final HexFormat HEX = HexFormat.of();

    /** Names have equal lengths, so they sort like their numbers. */
    private final NavigableSet<String> names = new TreeSet<>();

    /** The name of a snapshot, without the suffix. */
    static String stem(long group, EntryId id) {
        return HEX.toHexDigits(group) + "-" + HEX.toHexDigits(id.term()) + "-"
                + HEX.toHexDigits(id.index());
    }

    /** The name that a temporary file will get, or that a damaged one had. */
    static String completeName(String name) {
        return name.substring(0, name.indexOf('.')) + SUFFIX;
    }

    private static boolean isSnapshot(String name) {
        return NAME.matcher(name).matches();
    }

    /** Whether {@code name} is that of a snapshot, perhaps with a further suffix. */
    static boolean beginsWithSnapshot(String name) {
        return NAME.matcher(name).lookingAt();
    }

    static long index(String name) {
        int end = name.length() - SUFFIX.length();
        return HexFormat.fromHexDigitsToLong(name, end - 16, end);
    }

    /** The entry that {@code name} begins with. */
    static EntryId id(String name) {
        return new EntryId(HexFormat.fromHexDigitsToLong(name, 17, 33), index(completeName(name)));
    }

    synchronized void add(String name) {
        names.add(name);
    }

    synchronized void remove(String name) {
        names.remove(name);
    }

    /** The complete snapshots of {@code group}, by falling term and index. */
    List<String> newestFirst(long group) {
        return all(group).reversed().stream().filter(SnapshotNames::isSnapshot).toList();
    }

    /** The last snapshot of {@code group} whose name has got {@code suffix}. */
    Optional<String> lastRenamed(long group, String suffix) {
        return all(group).reversed().stream()
                .filter(name -> name.endsWith(suffix) && beginsWithSnapshot(name))
                .findFirst();
    }

    /** All files of {@code group}, also temporary and damaged ones. */
    synchronized List<String> all(long group) {
        String prefix = HEX.toHexDigits(group);
        return List.copyOf(names.subSet(prefix, prefix + Character.MAX_VALUE));
    }
}
