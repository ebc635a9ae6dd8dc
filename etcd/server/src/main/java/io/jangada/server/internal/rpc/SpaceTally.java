// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.rpc;

import com.google.protobuf.ByteString;
import io.jangada.api.internal.SpaceReport;
import io.jangada.api.internal.SpaceUse;
import io.jangada.mvcc.internal.KeySpace;
import java.util.List;
import java.util.stream.Stream;

/** Sums up keys by prefix and by key. They come in ascending order, so exact sums need only constant memory. For one thread at a time. */
final class SpaceTally {
    private static final int LEVELS_MAX = 4;
    private static final double NEARLY_ALL = 0.99;

    private final int prefixBytes;
    private final SpaceUse.Builder total = SpaceUse.newBuilder();
    private final Ranking keys = new Ranking();
    /** The parts up to the first slash after the prefix, up to the second, and so on. */
    private final List<Ranking> levels = Stream.generate(Ranking::new).limit(LEVELS_MAX).toList();
    private long compactableBytes;

    /** For keys that share their first {@code prefixBytes}. */
    SpaceTally(int prefixBytes) {
        this.prefixBytes = prefixBytes;
    }

    void add(KeySpace space) {
        ByteString key = space.key();
        long oldBytes = space.bytes() - space.currentBytes();
        SpaceUse use = SpaceUse.newBuilder().setBytes(space.bytes())
                .setCurrentBytes(space.currentBytes())
                .setHistoryBytes(space.isDeleted() ? 0 : oldBytes)
                .setDeletedBytes(space.isDeleted() ? oldBytes : 0)
                .setKeyCount(1).setVersionCount(space.versionCount()).build();
        compactableBytes += space.compactableBytes();
        Ranking.addTo(total, use);
        keys.add(key, false, use);
        int slash = prefixBytes; // A slash right after the prefix separates nothing.
        for (Ranking level : levels) {
            slash = slashAfter(key, slash);
            boolean isPrefix = slash < key.size();
            level.add(isPrefix ? key.substring(0, slash + 1) : key, isPrefix, use);
        }
    }

    /** At least the key's size if there is none. */
    private static int slashAfter(ByteString key, int position) {
        int at = position + 1;
        while (at < key.size() && key.byteAt(at) != '/') {
            at++;
        }
        return at;
    }

    long bytes() {
        return total.getBytes();
    }

    /** The figures of all keys. Call it after the last one. */
    SpaceReport.Builder report() {
        keys.closeName();
        levels.forEach(Ranking::closeName);
        int depth = 0;
        while (depth + 1 < LEVELS_MAX && tellsMore(levels.get(depth + 1), levels.get(depth))) {
            depth++;
        }
        return SpaceReport.newBuilder().setTotal(total).setCompactableBytes(compactableBytes)
                .addAllParts(levels.get(depth).largest()).setRest(levels.get(depth).rest())
                .addAllKeys(keys.largest());
    }

    /* That "/registry/" has nearly everything is no news. But twenty of its million equal parts would tell even less. */
    private boolean tellsMore(Ranking lower, Ranking upper) {
        return bytes() > 0 && upper.largest().getFirst().getBytes() >= NEARLY_ALL * bytes()
                && lower.largest().getFirst().getIsPrefix()
                && lower.rest().getBytes() < bytes() / 2;
    }
}
