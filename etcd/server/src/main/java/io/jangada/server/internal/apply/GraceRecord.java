// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.CorruptStoreException;
import io.jangada.mvcc.ReadView;
import java.nio.ByteBuffer;
import java.util.OptionalLong;

/**
 * The stored form of the quota's grace: the size up to which the database may grow even if a member's quota is lower (ADR 18). A state
 * has no record while an older release may have admitted its writes, and the log has not set the grace yet. Pure functions.
 */
public final class GraceRecord {
    /** The name of the record among the store's metadata. */
    public static final ByteString NAME = ByteString.copyFromUtf8("quotaGrace");
    /** The record of a cluster whose quota holds without a grace. */
    public static final ByteString NONE = encode(0);
    /** The version of the state from which the log can set the grace. */
    public static final int FIRST_VERSION = 3;

    private GraceRecord() {}

    /** The record of a grace of {@code bytes}. */
    public static ByteString encode(long bytes) {
        return ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(bytes).flip());
    }

    /** The grace in {@code view}, or 0 for none; empty if it is not set yet. */
    public static OptionalLong bytes(ReadView view) {
        return view.meta(NAME).map(stored -> OptionalLong.of(decode(stored)))
                .orElse(OptionalLong.empty());
    }

    private static long decode(ByteString stored) {
        if (stored.size() < Long.BYTES) {
            throw new CorruptStoreException(
                    "corrupt database: a stored quota value is truncated to "
                            + stored.size()
                            + " bytes, expected at least " + Long.BYTES);
        }
        return stored.asReadOnlyByteBuffer().getLong();
    }
}
