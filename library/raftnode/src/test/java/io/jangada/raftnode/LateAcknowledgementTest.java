// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.Network;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.protocol.internal.Envelope;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.WalRecovery;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * The log writer reports an entry as durable after one leader has replaced it and the next has sent
 * it again.
 */
class LateAcknowledgementTest {
    private static final long GROUP = 1;
    private static final Duration FORCE = Duration.ofMillis(50);

    private final Cluster cluster = new Cluster(3, builder -> builder);
    private final Network two = peer(2);
    private final Network three = peer(3);
    private boolean isWritten;

    private Network peer(long id) {
        return cluster.hub.join(id, cluster.loops.loop("peer " + id, thrown -> {
            throw new AssertionError(thrown);
        }));
    }

    /**
     * An append from the leader of {@code term}, whose only entry has the term {@code written}. The
     * entry is committed if {@code commit} is 2.
     */
    private static Message append(long leader, long term, long written, long commit) {
        return new Message.AppendRequest(leader, 1, term, Generations.BOOTSTRAP,
                List.of(entry(written)), commit);
    }

    private static Entry entry(long term) {
        return new Entry(term, 2, EntryType.NORMAL,
                Envelope.seal(term, 1, Journal.line("of term " + term)));
    }

    /**
     * 1. The member writes the entry of term 2. 2. An entry of term 3 replaces it. 3. The first
     * force ends. Before the node loop learns that, the leader of term 4 sends the entry of term 2
     * again. The member must not acknowledge it yet, because the disk writes the entry of term 3
     * next.
     */
    @Test
    void earlierForceDoesNotAcknowledgeARewrittenEntry() throws Exception {
        cluster.metrics(1, new RaftMetrics() {
            @Override
            public void walForced(Duration duration) {
                if (isWritten) {
                    isWritten = false;
                    two.send(GROUP, append(2, 4, 2, 2));
                }
            }
        });
        cluster.start(1, GroupStart.NEW);
        introduce(two);
        introduce(three);
        cluster.loops.runFor(Duration.ofMillis(100));
        List<Entry> afterCrashes = new ArrayList<>();
        cluster.overhears = message -> {
            if (message instanceof Message.AppendResponse answer && answer.term() == 4) {
                afterCrashes.add(last(cluster.disk(1).afterCrash()));
            }
        };

        cluster.stalls.forcesTake(1, FORCE);
        isWritten = true;
        two.send(GROUP, append(2, 2, 2, 1));
        cluster.loops.loop("later", thrown -> {
            throw new AssertionError(thrown);
        }).schedule(() -> three.send(GROUP, append(3, 3, 3, 1)), FORCE.toNanos() / 2);
        cluster.loops.runFor(FORCE.multipliedBy(6));

        assertThat(afterCrashes).isNotEmpty().containsOnly(entry(2));
        assertThat(cluster.journal(1).lines()).containsExactly("of term 2");
    }

    /* The peer has never met the member, and confirms its member list. */
    private void introduce(Network peer) throws IOException {
        peer.start(new IntroductionsTest.Listener());
        cluster.loops.runFor(Duration.ofMillis(100));
        peer.sendNote(1, IntroductionsTest.introduction());
        peer.sendNote(1, IntroductionsTest.foundersReply(GROUP, Set.of(1L, 2L, 3L)));
    }

    private static Entry last(MemoryDisk disk) {
        try {
            WalRecovery found = Wal.open(disk, Path.of("/member/wal"),
                    new WalConfig(1 << 16, 1 << 14, 1 << 15), new WalIdentity(7, 1));
            found.wal().close();
            return found.group(GROUP).orElseThrow().entries().getLast();
        } catch (IOException unreadable) {
            throw new AssertionError(unreadable);
        }
    }
}
