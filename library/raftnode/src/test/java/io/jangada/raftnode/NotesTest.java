// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.Network;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.apply.RefusalNote;
import io.jangada.raftnode.gossip.HostNote;
import io.jangada.raftnode.gossip.RemovalNote;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Notes survive their encoding; whatever else comes is refused, never an exception. */
class NotesTest {
    @Test
    void refusalsAreNotesOfTheirOwn() {
        List<Long> sequences = LongStream.range(0, RefusalNote.SEQUENCES_MAX).boxed().toList();
        Bytes bytes = new RefusalNote(7, RefusalNote.Reason.CHANGE_PENDING, sequences).encode();
        assertThat(bytes.size()).isLessThanOrEqualTo(Network.NOTE_BYTES_MAX);
        assertThat(RefusalNote.decode(bytes))
                .contains(new RefusalNote(7, RefusalNote.Reason.CHANGE_PENDING, sequences));
        assertThat(HostNote.decode(bytes)).isEmpty();
        for (int length = 0; length < 1_000; length++) {
            assertThat(RefusalNote.decode(bytes.slice(0, length))).isEmpty();
        }
        byte[] tooMany = bytes.toByteArray();
        tooMany[10] = 127;
        assertThat(RefusalNote.decode(Bytes.wrap(tooMany))).isEmpty();
    }

    @Test
    void removalsAreNotesOfTheirOwn() {
        Bytes bytes = new RemovalNote(-7).encode();
        assertThat(RemovalNote.decode(bytes)).contains(new RemovalNote(-7));
        assertThat(RefusalNote.decode(bytes)).isEmpty();
        assertThat(HostNote.decode(bytes)).isEmpty();
        for (int length = 0; length < bytes.size(); length++) {
            assertThat(RemovalNote.decode(bytes.slice(0, length))).isEmpty();
        }
    }
}
