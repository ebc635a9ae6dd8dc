// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raft.model.Snapshot;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The check names each flaw of a message, and accepts values that are exactly at a limit. */
class MessageCheckTest {
    private static final long NUMBER_MAX = Long.MAX_VALUE / 4;

    private static Message append(long term, EntryId previous, Entry... entries) {
        return new Message.AppendRequest(2, 1, term, previous, List.of(entries), 0);
    }

    private static Entry entry(long term, long index) {
        return TestNode.entries(index, term).get(0);
    }

    private static Message snapshot(EntryId id, ConfState confState) {
        return new Message.InstallSnapshot(2, 1, 1, new Snapshot(id, confState, Bytes.EMPTY));
    }

    private static void flawed(String flaw, Message... messages) {
        for (Message message : messages) {
            assertThat(MessageCheck.flaw(message, 1)).as("%s", message).isEqualTo(flaw);
        }
    }

    @Test
    void flawsAreNamed() {
        flawed("the message has no sender ID", new Message.Heartbeat(0, 1, 1, 0, 0));
        flawed("the message is addressed to a different member",
                new Message.Heartbeat(2, 3, 1, 0, 0));
        flawed("the message names this member as its sender", new Message.Heartbeat(1, 1, 1, 0, 0),
                new Message.VoteRequest(1, 1, 1, EntryId.ZERO, false));
        flawed("the proposal has no entries", new Message.Propose(2, 1, List.of()));
        flawed("the snapshot is empty", new Message.InstallSnapshot(2, 1, 1, Snapshot.EMPTY));
        flawed("the snapshot has no voters", snapshot(new EntryId(1, 1), ConfState.EMPTY));
        flawed("the entries do not have consecutive indexes", append(1, EntryId.ZERO, entry(1, 2)),
                append(1, EntryId.ZERO, entry(1, 1), entry(1, 3)));
        flawed("an entry's term is below the previous entry's term, or above the message's term",
                append(1, EntryId.ZERO, entry(2, 1)),
                append(3, new EntryId(2, 1), entry(1, 2)),
                append(3, EntryId.ZERO, entry(2, 1), entry(1, 2)));
    }

    @Test
    void numbersHaveBounds() {
        for (long bad : new long[]{-1, NUMBER_MAX + 1, Long.MIN_VALUE, Long.MAX_VALUE}) {
            flawed("a term, index or read position in the message is out of range",
                    new Message.TimeoutNow(2, 1, bad),
                    new Message.AppendResponse(2, 1, 1, bad),
                    new Message.AppendReject(2, 1, 1, bad, EntryId.ZERO),
                    new Message.HeartbeatResponse(2, 1, 1, bad),
                    new Message.Heartbeat(2, 1, 1, bad, 0), new Message.Heartbeat(2, 1, 1, 0, bad),
                    new Message.ReadIndexResponse(2, 1, 1, bad, Bytes.EMPTY),
                    new Message.AppendRequest(2, 1, 1, EntryId.ZERO, List.of(), bad));
        }
    }

    @Test
    void wellFormedMessagesHaveNoFlaw() {
        for (Message message : List.of(new Message.TimeoutNow(2, 1, NUMBER_MAX),
                new Message.AppendResponse(1, 1, 1, NUMBER_MAX),
                new Message.Heartbeat(2, 0, 1, NUMBER_MAX, NUMBER_MAX),
                append(3, new EntryId(2, 1), entry(2, 2), entry(3, 3)),
                snapshot(new EntryId(1, 1), TestNode.voters(1)))) {
            assertThat(MessageCheck.flaw(message, 1)).as("%s", message).isNull();
        }
    }
}
