// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.kit;

import com.google.protobuf.Empty;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.MemoryState;
import io.jangada.server.internal.apply.ApplyResult;

/**
 * The state of a {@code Shard}: the number of its commands. It returns that number as the server returns a revision, so the same
 * {@code Invariants} can compare its results.
 */
public final class Counter implements MemoryState<ApplyResult> {
    private long count;

    public long count() {
        return count;
    }

    @Override
    public ApplyResult apply(Bytes command) {
        return new ApplyResult.Done(Empty.getDefaultInstance(), ++count);
    }

    @Override
    public Bytes save() {
        return Bytes.utf8(Long.toString(count));
    }

    @Override
    public void load(Bytes saved) {
        count = Long.parseLong(saved.toUtf8());
    }
}
