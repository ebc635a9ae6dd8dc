// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.log;

import io.jangada.raft.model.Invariant;
import io.jangada.raftnode.AppliedState;
import io.jangada.wal.StoredGroup;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * The end of a stopped member's {@link LogTail}. Immutable.
 *
 * @param state the last entry, and the members after it
 * @param uncommittedCount the commands and changes that the member did not know to be committed
 */
public record TailEnd(AppliedState state, long uncommittedCount) {
    private static final long PAGE_BYTES = 4 << 20;

    /** Reads the tail page by page, since it may be larger than the heap, and gives each page to {@code reader}. Blocks. */
    public static TailEnd read(GroupLoader.Loaded loaded, StoredGroup stored,
            Consumer<LogTail> reader) throws IOException {
        long commit = loaded.storage().initialState().hardState().commit();
        AppliedState state = loaded.applied();
        long uncommittedCount = 0;
        while (state.index() < loaded.storage().lastIndex()) {
            LogTail page = new LogTail(state, stored.read(state.index() + 1, PAGE_BYTES));
            Invariant.check(!page.entries().isEmpty(),
                    "the WAL is missing entry %s, although the log ends at index %s",
                    state.index() + 1, loaded.storage().lastIndex());
            reader.accept(page);
            state = new AppliedState(page.last(), page.members());
            uncommittedCount += page.uncommittedCount(commit);
        }
        return new TailEnd(state, uncommittedCount);
    }
}
