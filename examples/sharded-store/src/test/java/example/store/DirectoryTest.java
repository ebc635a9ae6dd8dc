// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.jangada.raft.model.Bytes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DirectoryTest {
    private final Directory directory = new Directory();

    @BeforeEach
    void init() {
        apply("init 4 a:1,b:1,c:1");
    }

    @Test
    void lateReportDoesNotFinishTheNextPlan() {
        apply("split 1");
        String report = "finish " + map().shards().getFirst();
        apply(report);
        apply("split 1");

        apply(report);

        assertEquals(new Shard.Split(6), map().shards().getFirst().plan());
    }

    @Test
    void shardHasOnePlanAtATime() {
        apply("split 1");

        assertEquals(Reply.Status.INVALID, apply("split 1").status());
        assertEquals(Reply.invalid("1 shards are still changing"), apply("add-host d:1"));
        assertEquals(Reply.ok("shard 6 gets half of shard 2"), apply("split 2"));
    }

    private Reply apply(String command) {
        return directory.apply(Bytes.utf8(command));
    }

    private ShardMap map() {
        return ShardMap.parse(directory.query("0").text());
    }
}
