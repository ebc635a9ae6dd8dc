// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.ByteOrder;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;
import io.jangada.mvcc.internal.KeySpace;
import io.jangada.mvcc.internal.KeySpaces;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link Usage} of each key by following its chain of versions back from CURRENT. A scan of HISTORY would meet the keys in any
 * order, and need memory for each of them. One key may have millions of versions, so a step can end inside a chain.
 */
final class ChainWalk implements KeySpaces {
    private final Reads reads;
    private final ByteString end;
    /** The key at which the next step begins. */
    private ByteString position;
    /** The versions of that key so far; null before its first. */
    private @Nullable KeySpace partial;
    /** The version of that key to read next. */
    private ChangeId older = ChangeId.NONE;

    ChainWalk(Reads reads, ByteString prefix) {
        this.reads = reads;
        this.position = prefix;
        this.end = ByteOrder.prefixEnd(prefix);
    }

    @Override
    public boolean step(BooleanSupplier hasTime, Consumer<KeySpace> found) {
        long finishedRevision = Compactor.finishedRevision(reads);
        try (Cursor keys = reads.reader().cursor(Table.CURRENT, position, end)) {
            while (keys.isValid()) {
                partial = partial == null
                        ? latest(keys, finishedRevision)
                        : withOlder(partial, finishedRevision);
                if (older.isNone()) {
                    found.accept(partial);
                    partial = null;
                    keys.next();
                }
                if (keys.isValid() && !hasTime.getAsBoolean()) {
                    position = keys.key();
                    return true;
                }
            }
        }
        return false;
    }

    private KeySpace latest(Cursor keys, long finishedRevision) {
        Version version = Version.decode(keys.value());
        older = previous(version.link(), finishedRevision);
        long bytes = Usage.changeBytes(version);
        // A compaction keeps the tombstones of its own revision.
        boolean isKept = version.isPut() || version.link().id().main() == reads.revision();
        return new KeySpace(keys.key(), bytes, version.isPut() ? bytes : 0, isKept ? 0 : bytes, 1);
    }

    private KeySpace withOlder(KeySpace newer, long finishedRevision) {
        Optional<Version> version = reads.reader().get(Table.HISTORY, older.row())
                .map(Version::decode);
        if (version.isEmpty()) { // A compaction has deleted the rest of the chain.
            older = ChangeId.NONE;
            return newer;
        }
        older = previous(version.get().link(), finishedRevision);
        long bytes = Usage.changeBytes(version.get());
        return new KeySpace(newer.key(), newer.bytes() + bytes, newer.currentBytes(),
                newer.compactableBytes() + bytes, newer.versionCount() + 1);
    }

    /* Saves the look-up of a row that a finished compaction has deleted. */
    private static ChangeId previous(Link link, long finishedRevision) {
        return link.id().main() <= finishedRevision ? ChangeId.NONE : link.previous();
    }

    @Override
    public long inUseBytes() {
        return stored().bytes();
    }

    @Override
    public long overheadBytes() {
        return new Usage(0, stored().leases()).bytes();
    }

    private Usage stored() {
        return LiveBytes.load(reads, Compactor.finishedRevision(reads), 0).usage();
    }
}
