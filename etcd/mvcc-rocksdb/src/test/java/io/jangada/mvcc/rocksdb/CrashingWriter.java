// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.WriteTxn;
import java.nio.file.Path;
import java.util.Random;

/**
 * A process that writes batches until it is killed: batch n puts some keys, and n as applied index.
 * Its write buffers are small, so that RocksDB flushes on its own as well.
 */
final class CrashingWriter {
    static final ByteString APPLIED = ByteString.copyFromUtf8("applied");
    static final int PUTS_PER_BATCH = 4;
    static final RocksLimits SMALL = new RocksLimits(1 << 20, 1 << 20, 64, 2, 1 << 20);
    /** On both sides of the limits for CURRENT and for the native buffer. Each key gets these sizes in turn. */
    private static final int[] VALUE_BYTES = {10, 470, 520, 2_048, 100, 1_000, 300,
        NativeBatch.BUFFER_BYTES, 0};
    private static final int PERSIST_EVERY = 500;

    private CrashingWriter() {}

    /**
     * Writes to the directory in the first argument. Prints the batch number after each persist.
     */
    public static void main(String[] args) {
        MvccStore store = MvccStore.open(RocksBackend.open(Path.of(args[0]), SMALL));
        for (long n = 1; n > 0; n++) {
            write(store, n);
            if (n % PERSIST_EVERY == 0) {
                store.persist();
                System.out.println(n);
                System.out.flush();
            }
        }
    }

    /** The value that batch {@code n} gives to the key {@code index}. */
    static ByteString value(long n, int index) {
        byte[] value = new byte[VALUE_BYTES[(int) ((n + index) % VALUE_BYTES.length)]];
        new Random(n).nextBytes(value);
        return ByteString.copyFrom(value);
    }

    private static void write(MvccStore store, long n) {
        ApplyBatch batch = store.beginBatch();
        WriteTxn txn = batch.begin();
        for (int i = 0; i < PUTS_PER_BATCH; i++) {
            txn.set(ByteString.copyFromUtf8("key" + i), value(n, i), 0);
        }
        txn.commit();
        batch.putMeta(APPLIED, ByteString.copyFromUtf8(Long.toString(n)));
        batch.commit();
    }
}
