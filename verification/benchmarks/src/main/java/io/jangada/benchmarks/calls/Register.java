// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.calls;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.ApplyContext;
import io.jangada.raftnode.MemoryState;
import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * The state of both libraries: a fixed value, and the number of commands and firings. A command returns its index. One thread at a time
 * changes the state, and any thread reads it.
 */
final class Register implements MemoryState.WithContext<Long> {
    private final Bytes value;
    private volatile long count;
    private volatile long loadedCount;

    Register(Bytes value) {
        this.value = value;
    }

    long count() {
        return count;
    }

    /** The count in the last snapshot that this state has loaded. */
    long loadedCount() {
        return loadedCount;
    }

    /** The first {@code bytes} of the value. */
    Bytes read(long bytes) {
        return value.slice(0, (int) bytes);
    }

    /** Decodes and counts {@code command}. */
    Order take(Bytes command) {
        increment();
        return Order.CODEC.decode(command);
    }

    private void increment() {
        long next = count + 1;
        count = next;
    }

    @Override
    public Long apply(Bytes command, ApplyContext context) {
        Order order = take(command);
        switch (order.effect()) {
            case NONE -> {
            }
            case SIGNAL -> context.signal(order.key());
            case SIGNAL_IDLE_WAITS -> {
                for (int key = 0; key < Order.IDLE_WAIT_COUNT; key++) {
                    context.signal(Integer.toString(key));
                }
            }
            case SET_FAR_TIMER -> context.schedule(order.key(), Duration.ofDays(1));
            case SET_DUE_TIMER -> context.schedule(order.key(), Duration.ZERO);
        }
        return context.index();
    }

    @Override
    public void onTimer(String key, ApplyContext context) {
        increment();
        context.signal(key);
    }

    @Override
    public Bytes save() {
        return encode(count).concat(value);
    }

    static Bytes encode(long number) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    @Override
    public void load(Bytes saved) {
        if (!saved.slice(Long.BYTES, saved.size()).equals(value)) {
            throw new IllegalStateException("the snapshot has another value");
        }
        loadedCount = saved.longAt(0);
        count = loadedCount;
    }
}
