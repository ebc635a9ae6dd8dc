// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.MemoryState;
import org.springframework.stereotype.Component;

/** Adds numbers. Only the host's apply loop calls it, so it needs no lock. */
@Component
final class Counter implements MemoryState<Long> {
    private long count;

    long count() {
        return count;
    }

    @Override
    public Long apply(Bytes command) {
        count += Long.parseLong(command.toUtf8());
        return count;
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
