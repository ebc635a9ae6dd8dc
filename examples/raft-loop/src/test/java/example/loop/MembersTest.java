// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.jangada.network.Courier;
import io.jangada.raft.model.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

class MembersTest {
    private final VirtualCluster cluster = new VirtualCluster(1, Courier.PROMPT).bootstrap(3, "");

    private Response change(long via, long member, String address) {
        return cluster.await(cluster.member(via)
                .changeMember(new Command(Command.MEMBERS + member, Bytes.utf8(address))));
    }

    @Test
    void allMembersCanBeReplaced() {
        cluster.putMany(cluster.leader(), 3 * RaftLoop.ENTRIES_PER_SNAPSHOT);
        for (long old = 1; old <= 3; old++) {
            long added = old + 3;
            assertEquals(Response.DONE,
                    change(cluster.leader(), added, VirtualCluster.address(added)));
            cluster.start(added, "join");
            cluster.assertServesLinearizably();
            assertEquals(Response.DONE, change(added, old, ""));
            cluster.wipe(old);
            cluster.assertServesLinearizably();
        }

        List.of(4L, 5L, 6L).forEach(cluster::kill);
        List.of(4L, 6L).forEach(cluster::restart);
        cluster.assertServesLinearizably();
    }

    @Test
    void anIdServesOnlyOnce() {
        long leader = cluster.leader();
        long follower = leader % 3 + 1;
        assertEquals(Response.CONFLICT, change(leader, follower, "elsewhere:1"));
        assertEquals(Response.DONE, change(leader, follower, ""));
        cluster.wipe(follower);

        assertEquals(Response.CONFLICT, change(leader, follower, ""));
        assertEquals(Response.CONFLICT, change(leader, follower, "elsewhere:1"));
        var status = cluster.member(leader).node.fullStatus();
        cluster.settle();
        assertEquals(2, status.join().progress().size());
    }
}
