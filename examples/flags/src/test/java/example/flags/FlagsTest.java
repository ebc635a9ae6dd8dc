// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.flags;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.NewerVersionException;
import io.jangada.testkit.raft.RaftCluster;
import org.junit.jupiter.api.Test;

/** The state machine in virtual time, without processes, sockets or files. */
class FlagsTest {
    @Test
    void aMemberThatWasAwayGetsTheFlagsFromASnapshot() {
        try (RaftCluster<Boolean, Flags> cluster = RaftCluster.start(3, 1, () -> new Flags(2),
                MemoryStateMachine::new, group -> group.snapshotCount(5).catchUpEntries(0))) {
            cluster.propose(new Change(Change.Kind.ON, "old").encode());
            cluster.crash(3);
            cluster.propose(new Change(Change.Kind.OFF, "old").encode());
            for (int i = 0; i < 20; i++) {
                cluster.propose(new Change(Change.Kind.ON, "flag" + i).encode());
            }

            cluster.restart(3);

            cluster.await(() -> cluster.state(3).isOn("flag19"));
            assertTrue(cluster.state(3).isOn("flag0"));
            assertFalse(cluster.state(3).isOn("old"));
        }
    }

    @Test
    void anOldReleaseStopsAtANewCommand() {
        Bytes toggle = new Change(Change.Kind.TOGGLE, "dark").encode();

        assertThrows(NewerVersionException.class, () -> new Flags(1).apply(toggle));
    }
}
