// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.MemoryState;
import io.jangada.raftnode.ResultCodec;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Counts its commands. A command or query that is a number asks for a result of that size; all others get the count. */
final class Counter implements MemoryState<Bytes>, ResultCodec<Bytes> {
    private final Map<Long, CompletableFuture<Boolean>> reached = new ConcurrentHashMap<>();
    private long count;

    @Override
    public Bytes apply(Bytes command) {
        reaching(++count).complete(true);
        return query(command);
    }

    Bytes query(Bytes query) {
        String text = query.toUtf8();
        if (text.equals("throw")) {
            throw new IllegalArgumentException("no such query");
        }
        return text.matches("\\d+") ? Bytes.wrap(new byte[Integer.parseInt(text)]) : save();
    }

    CompletableFuture<Boolean> reaching(long value) {
        return reached.computeIfAbsent(value, _ -> new CompletableFuture<>());
    }

    @Override
    public Bytes save() {
        return Bytes.utf8(Long.toString(count));
    }

    @Override
    public void load(Bytes saved) {
        count = Long.parseLong(saved.toUtf8());
    }

    @Override
    public Bytes encode(Bytes result) {
        return result;
    }

    @Override
    public Bytes decode(Bytes encoded) {
        return encoded;
    }
}
