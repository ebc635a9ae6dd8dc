// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raft.model.Bytes;

/** Makes member records that only earlier releases wrote. */
public final class OlderRecords {
    private OlderRecords() {}

    /** Adds a loss in {@code group} to the stored {@code content}, with the note that the member was a voter there. */
    public static Bytes withLossOfAVoter(Bytes content, long group) {
        MemberRecord record = new MemberRecord(content);
        record.losses.put(group, true);
        return record.encode();
    }
}
