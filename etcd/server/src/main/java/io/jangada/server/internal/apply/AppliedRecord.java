// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.CorruptStoreException;
import io.jangada.mvcc.ReadView;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The stored form of the applied state. It has the version of the whole state, the term, the index, the auto-leave flag, and four lists
 * of member IDs, each after its length. An unknown version is stored as version 1, with one more byte at the end, which older programs
 * ignore. Pure functions.
 */
public final class AppliedRecord {
    /** The name of the record among the store's metadata. */
    public static final ByteString NAME = ByteString.copyFromUtf8("applied");
    /** The version of a state whose log has not said yet whether its version is 1 or 2. */
    public static final int UNKNOWN_VERSION = 0;
    /** The version of a state that has no record, and of a restored one. */
    public static final int DEFAULT_VERSION = 2;
    /** The first version in which leases may have checkpoints. */
    public static final int LEASE_CHECKPOINTS_VERSION = 3;
    private static final int LISTS = 4;

    private AppliedRecord() {}

    /** The record of {@code state}. */
    public static ByteString encode(AppliedState state, int version) {
        ConfState conf = state.confState();
        List<List<Long>> lists = List.of(conf.voters(), conf.learners(), conf.votersOutgoing(),
                conf.learnersNext());
        int ids = 0;
        for (List<Long> list : lists) {
            ids += list.size();
        }
        ByteBuffer out = ByteBuffer
                .allocate(3 + Long.BYTES * (2 + ids) + Integer.BYTES * LISTS);
        out.put((byte) Math.max(1, version)).putLong(state.last().term())
                .putLong(state.last().index())
                .put((byte) (conf.autoLeave() ? 1 : 0));
        for (List<Long> list : lists) {
            out.putInt(list.size());
            list.forEach(out::putLong);
        }
        if (version == UNKNOWN_VERSION) {
            out.put((byte) 1);
        }
        return ByteString.copyFrom(out.flip());
    }

    /** The applied state in {@code stored}. */
    public static AppliedState decode(ByteString stored) {
        return read(stored.asReadOnlyByteBuffer());
    }

    private static AppliedState read(ByteBuffer in) {
        try {
            if (in.get() == 0) { // No release wrote version 0.
                throw new BufferUnderflowException();
            }
            EntryId last = new EntryId(in.getLong(), in.getLong());
            boolean autoLeave = in.get() != 0;
            return new AppliedState(last,
                    new ConfState(ids(in), ids(in), ids(in), ids(in), autoLeave));
        } catch (BufferUnderflowException cut) {
            throw new CorruptStoreException(
                    "the record of the applied index and membership is truncated after "
                            + in.limit() + " bytes",
                    cut);
        }
    }

    /** The version of the state in {@code view}, which may be {@link #UNKNOWN_VERSION}. */
    public static int version(ReadView view) {
        return view.meta(NAME).map(AppliedRecord::version).orElse(DEFAULT_VERSION);
    }

    private static int version(ByteString stored) {
        int version = Byte.toUnsignedInt(stored.byteAt(0));
        if (version != 1) {
            return version;
        }
        ByteBuffer in = stored.asReadOnlyByteBuffer();
        var _ = read(in);
        return in.hasRemaining() ? UNKNOWN_VERSION : version;
    }

    private static List<Long> ids(ByteBuffer in) {
        int count = in.getInt();
        List<Long> ids = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ids.add(in.getLong());
        }
        return ids;
    }
}
