// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Marks each lease of which a revocation has deleted only a part, so that the next leader finishes it (ADR 34). No entry's result and no
 * hash depends on a mark. Stateless.
 *
 * <p>An older release may end the lease and leave its mark. So a mark must not fit a later lease with the same ID. It holds the index of the
 * entry that set it, and a later grant has a higher one. A standby's leases have no grant index, so the mark also holds the attempt of the
 * standby record, which each switch raises.
 */
public final class RevocationMarks {
    private static final ByteString PREFIX = ByteString.copyFromUtf8("revoking/");

    private RevocationMarks() {}

    /** Marks {@code lease}, whose keys the entry {@code index} has begun to delete. */
    public static void set(ApplyBatch batch, long lease, long index, long standbyAttempt) {
        batch.putMeta(name(lease), number(index).concat(number(standbyAttempt)));
    }

    /** Removes the mark of a lease that has ended, if it has one. */
    public static void remove(ApplyBatch batch, long lease) {
        ByteString name = name(lease);
        if (batch.meta(name).isPresent()) {
            batch.deleteMeta(name);
        }
    }

    /** The leases whose revocation has begun and not finished. */
    public static List<Long> leases(MvccStore store) {
        List<Long> leases = new ArrayList<>();
        try (ReadView view = store.view()) {
            long standbyAttempt = StoredStandby.of(store).getAttempt(); // At least as new as the view.
            view.metaByPrefix(PREFIX).forEach((name, mark) -> {
                long lease = numberAt(name, PREFIX.size());
                if (view.lease(lease).isPresent() && view.leaseGrantIndex(lease) < numberAt(mark, 0)
                        && numberAt(mark, Long.BYTES) == standbyAttempt) {
                    leases.add(lease);
                }
            });
        }
        return leases;
    }

    private static ByteString name(long lease) {
        return PREFIX.concat(number(lease));
    }

    private static ByteString number(long value) {
        return ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(value).flip());
    }

    private static long numberAt(ByteString bytes, int offset) {
        return bytes.substring(offset).asReadOnlyByteBuffer().getLong();
    }
}
