// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.load;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.MemoryState;

/** A state machine for Jangada that counts commands. */
public final class JangadaCount implements MemoryState<Long> {
    /** Written by the apply loop, read by any thread. */
    private volatile long commands;

    @Override
    public Long apply(Bytes command) {
        long counted = commands + 1;
        commands = counted;
        return counted;
    }

    @Override
    public Bytes save() {
        return Bytes.utf8(Long.toString(commands));
    }

    @Override
    public void load(Bytes saved) {
        commands = Long.parseLong(saved.toUtf8());
    }

    public long commands() {
        return commands;
    }
}
