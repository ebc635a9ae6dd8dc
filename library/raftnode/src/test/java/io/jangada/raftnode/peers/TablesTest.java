// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.protocol.internal.Row;
import io.jangada.raftnode.protocol.internal.RowChanges;
import io.jangada.raftnode.protocol.internal.TablePosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TablesTest {
    private final AtomicLong ids = new AtomicLong();
    private final SentRows own = new SentRows(ids::incrementAndGet);
    private final List<Long> changed = new ArrayList<>();
    private ReceivedRows copy = new ReceivedRows(changed::add);

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void theCopyConvergesAfterLossesRepeatsReorderingAndRestarts(long seed) {
        var random = new SplittableRandom(seed);
        Map<Long, Row> expected = new TreeMap<>();
        List<RowChanges> sent = new ArrayList<>(List.of(own.unconfirmed(0)));
        List<TablePosition> confirmations = new ArrayList<>(List.of(copy.position()));
        for (int step = 1; step <= 2_000; step++) {
            long group = random.nextInt(20);
            Row row = random.nextBoolean() ? Row.ABSENT : Row.leads(step);
            own.put(group, row);
            expected.put(group, row);
            sent.add(own.unconfirmed(random.nextInt(4)));
            copy.apply(recent(sent, random));
            confirmations.add(copy.position());
            own.confirm(recent(confirmations, random));
            if (random.nextInt(100) == 0) {
                copy = new ReceivedRows(changed::add);
            }
            if (step % 25 == 0) {
                exchange();
                expected.forEach((id, last) -> assertThat(copy.row(id)).isEqualTo(last));
            }
        }
    }

    private static <T> T recent(List<T> all, SplittableRandom random) {
        return all.get(random.nextInt(Math.max(0, all.size() - 8), all.size()));
    }

    @Test
    void aLongTableTakesSeveralHeartbeatsAndThenOnlyItsChanges() {
        for (long group = 0; group <= 2 * RowChanges.ROWS_MAX; group++) {
            own.put(group, Row.WAITS);
        }
        assertThat(exchange()).isEqualTo(3);
        changed.clear();

        own.put(7, Row.leads(2));
        own.put(8, Row.WAITS);

        assertThat(own.unconfirmed(RowChanges.ROWS_MAX).rows()).containsOnlyKeys(7L);
        assertThat(exchange()).isOne();
        assertThat(changed).containsExactly(7L);
    }

    @Test
    void theTableDropsStoppedGroupsAndALateMessageDoesNotBringThemBack() {
        own.put(-1, Row.follows(3));
        own.put(0, Row.leads(2));
        RowChanges late = own.unconfirmed(2);
        for (long group = 0; group <= SentRows.SURPLUS_ABSENT_MAX + 1; group++) {
            own.put(group, Row.WAITS);
            own.put(group, Row.ABSENT);
        }
        assertThat(own.unconfirmed(RowChanges.ROWS_MAX).rows()).containsOnlyKeys(-1L);

        copy.apply(late);
        exchange();

        assertThat(copy.groups()).containsExactly(-1L);
    }

    /** Exchanges heartbeats until the copy is complete, and returns their number. */
    private int exchange() {
        int count = 0;
        for (own.confirm(copy.position()); !own.isConfirmed(); own.confirm(copy.position())) {
            var sent = new PeerMessage.HostHeartbeat(1, false, TablePosition.NONE,
                    own.unconfirmed(RowChanges.ROWS_MAX));
            assertThat(PeerMessage.decode(sent.encode())).contains(sent);
            copy.apply(sent.changes());
            assertThat(++count).isLessThan(10);
        }
        return count;
    }
}
