// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.protocol.internal.Run;
import io.jangada.raftnode.wire.internal.MalformedFieldException;
import io.jangada.wal.WalIdentity;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class MemberRecordTest {
    /** As earlier versions wrote it: a loss has a token, and a lost run a group. */
    private static final Bytes EARLIER = Bytes.wrap(HexFormat.of().parseHex(
            "000000000000000100000000000000020000000000000002000000020000000000000005"
                    + "000000000000000600000001000000000000000300000000000000040000000000000005"
                    + "000000020000000000000007000000000000000800000000000000000900000000000000"
                    + "0a010000000100000000000000010000000000000002fffffffffffffffe000000010000"
                    + "000000000000000000000000000000000000000000000000000200000000000000000000"
                    + "000000000000000000000000000000000000000000010000000000000000000000000000"
                    + "0001"));

    private final MemberRecord record = MemberRecord.blank(new WalIdentity(1, 2));

    @Test
    void runBeforeALostOneIsRememberedOnlyOnThatDirectory() {
        MemberRecord record = MemberRecord.blank(new WalIdentity(7, 1));
        record.addRun(5);
        Run lost = new Run(4, 9);
        record.addLostRun(lost);

        assertThat(record.remembers(new Run(3, lost.nextNonce(-1)))).isTrue();
        assertThat(record.remembers(new Run(4, lost.nextNonce(-1)))).isFalse();
        assertThat(record.remembers(new Run(2, record.nextNonce(-1)))).isFalse();
    }

    @Test
    void laterRunsOfARepairedCopyDoNotPassForLostOnes() {
        MemberRecord record = MemberRecord.blank(new WalIdentity(7, 1));
        record.addRun(5);
        record.addLostRun(new Run(9, record.nextNonce(-1)));

        assertThat(record.remembers(new Run(2, record.nextNonce(-2)))).isFalse();
    }

    @Test
    void theRecordOfAnEarlierVersionOpensWhole() {
        MemberRecord earlier = new MemberRecord(EARLIER);
        for (MemberRecord one : new MemberRecord[]{earlier, new MemberRecord(earlier.encode())}) {
            assertThat(one.identity).isEqualTo(new WalIdentity(1, 2));
            assertThat(one.run()).isEqualTo(new Run(2, 6));
            assertThat(one.remembers(new Run(1, 5))).isTrue();
            assertThat(one.peers).isEqualTo(Map.of(3L, new Run(4, 5)));
            assertThat(one.losses).isEqualTo(Map.of(7L, false, 9L, true));
            assertThat(one.lostRuns).containsExactly(new Run(2, -2));
            assertThat(one.logs).isEqualTo(logs(1, 2));
        }
    }

    @Test
    void malformedRecordIsRefused() {
        for (int size = 0; size < EARLIER.size(); size++) {
            Bytes cut = EARLIER.slice(0, size);
            assertThatThrownBy(() -> new MemberRecord(cut))
                    .isInstanceOf(MalformedFieldException.class);
        }
        SplittableRandom random = new SplittableRandom(7);
        for (int i = 0; i < 20_000; i++) {
            byte[] mutated = EARLIER.toByteArray();
            mutated[random.nextInt(mutated.length)] = (byte) random.nextInt();
            Throwable thrown = catchThrowable(() -> new MemberRecord(Bytes.wrap(mutated)));
            assertThat(thrown == null || thrown instanceof MalformedFieldException)
                    .as("%s", thrown).isTrue();
        }
    }

    @Test
    void remembersRecentRunsAndAssumesThatOlderOnesAreItsOwn() {
        record.addRun(1001);
        assertThat(record.remembers(new Run(0, 1))).isFalse();
        for (long nonce = 2; nonce <= 300; nonce++) {
            record.addRun(1000 + nonce);
        }
        assertThat(record.run()).isEqualTo(new Run(300, 1300));
        assertThat(record.remembers(new Run(300, 1300))).isTrue();
        assertThat(record.remembers(new Run(45, 1045))).isTrue();
        assertThat(record.remembers(new Run(45, 1))).isFalse();
        assertThat(record.remembers(new Run(44, 1))).isTrue();
        assertThat(record.remembers(new Run(301, 1301))).isFalse();
    }

    @Test
    void remembersTheLastLostRuns() {
        record.addRun(1);
        for (long i = 2; i <= MemberRecord.RUNS_MAX + 2; i++) {
            record.addLostRun(new Run(i, -i));
        }
        assertThat(record.lostRuns).hasSize(MemberRecord.RUNS_MAX);
        assertThat(record.remembers(new Run(2, -2))).isFalse();
        assertThat(record.remembers(new Run(3, -3))).isTrue();
    }

    @Test
    void peersBeyondTheLimitAreNotRecorded() {
        for (long i = 1; i <= MemberRecord.PEERS_MAX + 1; i++) {
            record.accept(i, Run.NONE, new Run(i, i), Set.of());
        }
        assertThat(record.peers).hasSize(MemberRecord.PEERS_MAX)
                .doesNotContainKey(MemberRecord.PEERS_MAX + 1L);
    }

    @Test
    void peersThatHaveLeftMakeRoomBeforeItIsFull() {
        long half = MemberRecord.PEERS_MAX / 2;
        for (long i = 1; i <= half; i++) {
            record.accept(i, Run.NONE, new Run(i, i), Set.of(1L, 2L));
        }
        assertThat(record.peers).hasSize((int) half).containsKeys(1L, 2L);
        record.accept(half + 1, Run.NONE, new Run(1, 1), Set.of(1L, 2L));
        assertThat(record.peers).hasSize((int) half - 1).doesNotContainKeys(1L, 2L)
                .containsKeys(3L, half + 1);
    }

    @Test
    void peersGetEqualSharesOfTheRoomForLogPositions() {
        assertThat(stored(logs(4, 250))).isEqualTo(logs(4, 250));
        assertThat(stored(logs(4, 251))).isEqualTo(logs(4, 250));
        assertThat(stored(logs(600, 600))).isEqualTo(logs(512, 1));
    }

    @Test
    void theLargestRecordFitsItsSlot() {
        for (long i = 0; i < 600; i++) {
            record.addRun(i);
            record.accept(i, Run.NONE, new Run(i, i), Set.of());
            record.losses.put(i, true);
            record.addLostRun(new Run(i, -i));
        }
        record.logs.putAll(logs(500, 600));
        assertThat(record.encode().size()).isLessThan(MemberRecord.SLOT_BYTES - 20);
        assertThat(new MemberRecord(record.encode()).encode()).isEqualTo(record.encode());
    }

    private Map<Long, MemberRecord.Logs> stored(Map<Long, MemberRecord.Logs> logs) {
        record.logs.putAll(logs);
        return new MemberRecord(record.encode()).logs;
    }

    private static Map<Long, MemberRecord.Logs> logs(long peers, long groups) {
        Map<Long, MemberRecord.Logs> logs = new HashMap<>();
        for (long peer = 0; peer < peers; peer++) {
            Map<Long, EntryId> durable = new HashMap<>();
            for (long group = 0; group < groups; group++) {
                durable.put(group, new EntryId(peer, group));
            }
            logs.put(peer, new MemberRecord.Logs(new Run(peer, -peer), durable));
        }
        return logs;
    }
}
