// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.apply;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.CorruptStoreException;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The stored form of the applied state. It has the version of the whole state ({@link Applier#VERSION}), the term, the index, the
 * auto-leave flag, and four lists of member IDs, each after its length. This form is the same in all versions. Pure functions.
 */
final class AppliedRecord {
    /** The version with which a new cluster starts: the members that found it have to know this version. */
    static final int FIRST_VERSION = 2;
    private static final int LISTS = 4;

    private AppliedRecord() {}

    static ByteString encode(AppliedState state, int version) {
        ConfState conf = state.confState();
        List<List<Long>> lists = List.of(conf.voters(), conf.learners(), conf.votersOutgoing(),
                conf.learnersNext());
        int ids = 0;
        for (List<Long> list : lists) {
            ids += list.size();
        }
        ByteBuffer out = ByteBuffer
                .allocate(2 + Long.BYTES * (2 + ids) + Integer.BYTES * LISTS);
        out.put((byte) version).putLong(state.last().term()).putLong(state.last().index())
                .put((byte) (conf.autoLeave() ? 1 : 0));
        for (List<Long> list : lists) {
            out.putInt(list.size());
            list.forEach(out::putLong);
        }
        return ByteString.copyFrom(out.flip());
    }

    static AppliedState decode(ByteString stored) {
        ByteBuffer in = stored.asReadOnlyByteBuffer();
        try {
            if (in.get() == 0) { // No release wrote version 0.
                throw new BufferUnderflowException();
            }
            EntryId last = new EntryId(in.getLong(), in.getLong());
            boolean autoLeave = in.get() != 0;
            return new AppliedState(last,
                    new ConfState(ids(in), ids(in), ids(in), ids(in), autoLeave));
        } catch (BufferUnderflowException cut) {
            throw new CorruptStoreException("applied state of " + stored.size() + " bytes", cut);
        }
    }

    /** The version of the state to which {@code stored} belongs. */
    static int version(ByteString stored) {
        return Byte.toUnsignedInt(stored.byteAt(0));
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
