// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.AlarmRequest;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.internal.Fill;
import io.jangada.api.internal.HistoryRow;
import io.jangada.api.internal.LeaseChanges;
import io.jangada.api.internal.Replay;
import io.jangada.api.internal.SourceMembers;
import io.jangada.api.internal.StandbyChange;
import io.jangada.api.internal.StandbyState;
import io.jangada.api.internal.Writes;
import io.jangada.mvcc.Lease;
import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.error.EtcdError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The entries of a standby, on a store in memory. */
class StandbyApplierTest {
    private static final long SOURCE = 7;

    @AutoClose
    private final AppliedLog log = new AppliedLog(Applier.VERSION);

    @Test
    void aStandbyRefusesEveryWriteUntilItOpens() {
        accept(change().setClose(0));
        for (InternalRaftRequest.Builder write : List.of(AppliedLog.put("k", 1, 0),
                AppliedLog.deletion(), AppliedLog.comparison(1),
                AppliedLog.grant(1, 10), AppliedLog.revoke(1),
                InternalRaftRequest.newBuilder()
                        .setCompaction(CompactionRequest.newBuilder().setRevision(1)),
                InternalRaftRequest.newBuilder()
                        .setAuthRoleAdd(AuthRoleAddRequest.newBuilder().setName("role")))) {
            assertThat(log.apply(write)).isEqualTo(new ApplyResult.Rejected(EtcdError.NOT_CAPABLE));
        }

        accept(change().setOpen(1));

        assertThat(log.apply(AppliedLog.put("k", 1, 0))).isInstanceOf(ApplyResult.Done.class);
        assertThat(refusal(replay(3, put("late", 1)))).contains("not a standby");
    }

    @Test
    void aClusterWithAnEarlierReleaseCannotBecomeAStandby() {
        try (AppliedLog mixed = new AppliedLog(2)) {
            assertThat(
                    mixed.apply(InternalRaftRequest.newBuilder().setStandby(change().setClose(0))))
                    .isEqualTo(new ApplyResult.Rejected(EtcdError.NOT_CAPABLE));
        }
    }

    @Test
    void aClusterWithKeysBecomesAStandbyOnlyBehindItsFence() {
        log.fill(1, 1, 0);
        raise(Fences.of(SOURCE + 1, 0));
        assertThat(refusal(change().setClose(0))).contains("keys of its own");

        raise(Fences.of(SOURCE, 0));
        accept(change().setClose(0));
    }

    /** The source may be open again, so the late request of the first attempt must not open the target. */
    @Test
    void aClaimEndsTheEarlierAttempt() {
        accept(change().setClose(0));
        long first = accept(change().setClaim(true)).getRecord().getAttempt();
        accept(change().setClaim(true));

        assertThat(refusal(change().setOpen(first))).contains("a newer migrate command");
        assertThat(StoredStandby.isStandby(log.store())).isTrue();
    }

    @Test
    void aRevisionIsReplayedOnceAndInItsTurn() {
        accept(change().setClose(0));
        accept(replay(2, put("a", 1), put("a", 2)));
        accept(change().setTrial(replay(0, put("a", 3)).getReplay()));

        assertThat(List.of(replay(2, put("a", 1)), replay(3, put("a", 2)), replay(5, put("a", 2))))
                .allMatch(one -> refusal(one).equals(
                        "the replicated writes are out of sequence: the cluster is at revision 3"));
        assertThat(refusal(replay(4, put("a", 1)).setSource(SOURCE + 1)))
                .contains("not a standby of the given source");
        assertThat(refusal(replay(4, Writes.getDefaultInstance()))).contains("would change no key");
        assertThat(log.apply(InternalRaftRequest.newBuilder().setStandby(replay(4, put("", 1)))))
                .isEqualTo(new ApplyResult.Rejected(EtcdError.EMPTY_KEY));
    }

    @Test
    void aReplayEndsBeforeItsEventsFillTheHeap() {
        accept(change().setClose(0));
        accept(replay(2, put("large", (int) StandbyApplier.EVENT_BYTES_MAX)));

        assertThat(accept(replay(3, put("large", 1), put("next", 1))).getRevision()).isEqualTo(3);
    }

    @Test
    void theEndOfALeaseIsOneRevisionOrNone() {
        log.accept(AppliedLog.grant(1, 10));
        log.fill(100, 1, 1);
        becomeStandby();
        StandbyChange.Builder end = replay(3, Writes.newBuilder().setRevokedLease(1).build());

        log.accept(AppliedLog.publish(1, 10_000));
        assertThat(log.apply(InternalRaftRequest.newBuilder().setStandby(end)))
                .isEqualTo(new ApplyResult.Rejected(EtcdError.REQUEST_TOO_LARGE));
        accept(change().setLeases(LeaseChanges.newBuilder().addEnded(1)
                .addGranted(AppliedLog.grant(1, 20).getLeaseGrant())));
        assertThat(AppliedLog.count(log.store())).isEqualTo(100);
        try (ReadView view = log.store().view()) {
            assertThat(view.leases()).containsExactly(new Lease(1, 20));
        }

        log.accept(AppliedLog.publish(1, 1 << 20));
        assertThat(accept(end).getRevision()).isEqualTo(3);
        assertThat(AppliedLog.count(log.store())).isZero();
    }

    /** The compaction has left keys whose first row is their second version. */
    @Test
    void aFillRowByRowGivesTheHashTheCountAndTheSizeOfTheSource() throws IOException {
        Deque<Runnable> counting = new ArrayDeque<>();
        log.store().countKeys(counting::add, counting::add);
        while (!counting.isEmpty()) {
            counting.remove().run();
        }
        accept(change().setClose(0));
        try (AppliedLog source = new AppliedLog(Applier.VERSION)) {
            source.fill(20, 10, 0);
            source.fill(30, 10, 0);
            source.accept(InternalRaftRequest.newBuilder()
                    .setCompaction(CompactionRequest.newBuilder().setRevision(3)));
            source.fill(5, 10, 0);
            source.store().compactStep(1_000);
            Fill.Builder fill = Fill.newBuilder()
                    .setAfter(ByteString.copyFrom(ByteBuffer.allocate(17).putLong(0, 1)));
            accept(change().setFill(fill));
            try (ReadView view = source.store().view()) {
                view.history((position, keyValue) -> {
                    accept(change().setFill(fill.addRows(
                            HistoryRow.newBuilder().setPosition(position).setKeyValue(keyValue))));
                    assertThat(refusal(change().setFill(fill)))
                            .contains("does not follow the last part");
                    fill.clear().setAfter(position);
                });
                assertThat(refusal(change().setOpen(1)))
                        .contains("not finished loading a snapshot");
                accept(change().setFill(fill.setIsLast(true).setCompactRevision(3)));
                try (ReadView filled = log.store().view()) {
                    assertThat(filled.hashKv(0)).isEqualTo(view.hashKv(0));
                }
            }
            assertThat(log.store().keys()).hasValue(30);
            assertThat(log.store().dbSizeInUseBytes()).isEqualTo(source.store().dbSizeInUseBytes());
        }
    }

    /** Members of release 0.3.0 apply the same entries in version 3. */
    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void onlyVersion4KeepsTheRowOfABumpAndTheMembersOfTheSource(int version) throws IOException {
        ByteString start = ByteString.fromHex("00000000000000015f0000000000000000");
        ByteString bump = ByteString.fromHex("00000000000001005f0000000000000000");
        List<ByteString> rows = new ArrayList<>();
        try (AppliedLog standby = new AppliedLog(version)) {
            for (StandbyChange.Builder step : List.of(change().setClose(0),
                    change().setFill(Fill.newBuilder().setAfter(start)),
                    change().setSourceMembers(SourceMembers.newBuilder().addRuns(5)),
                    change().setFill(Fill.newBuilder().setAfter(start)
                            .addRows(HistoryRow.newBuilder().setPosition(bump))
                            .setIsLast(true).setCompactRevision(0x100)))) {
                standby.accept(InternalRaftRequest.newBuilder().setStandby(step));
            }
            try (ReadView view = standby.store().view()) {
                view.history((position, _) -> rows.add(position));
                assertThat(view.revision()).isEqualTo(0x100);
            }
            assertThat(rows).isEqualTo(version == 4 ? List.of(bump) : List.of());
            assertThat(StoredStandby.of(standby.store()).hasSourceMembers())
                    .isEqualTo(version == 4);
        }
    }

    private void becomeStandby() {
        AlarmRequest.Builder fence = raise(Fences.of(SOURCE, 0));
        accept(change().setClose(0));
        log.accept(InternalRaftRequest.newBuilder()
                .setAlarm(fence.setAction(AlarmRequest.AlarmAction.DEACTIVATE)));
    }

    private AlarmRequest.Builder raise(AlarmMember alarm) {
        AlarmRequest.Builder request = AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.ACTIVATE).setAlarm(alarm.getAlarm())
                .setMemberID(alarm.getMemberID());
        log.accept(InternalRaftRequest.newBuilder().setAlarm(request));
        return request;
    }

    private static StandbyChange.Builder change() {
        return StandbyChange.newBuilder().setSource(SOURCE);
    }

    private static StandbyChange.Builder replay(long first, Writes... revisions) {
        return change()
                .setReplay(Replay.newBuilder().setFirst(first).addAllRevisions(List.of(revisions)));
    }

    private static Writes put(String key, int valueBytes) {
        return Writes.newBuilder().addOps(
                RequestOp.newBuilder().setRequestPut(AppliedLog.put(key, valueBytes, 0).getPut()))
                .build();
    }

    private StandbyState accept(StandbyChange.Builder change) {
        StandbyState state = apply(change);
        assertThat(state.getRefusal()).isEmpty();
        return state;
    }

    private String refusal(StandbyChange.Builder change) {
        return apply(change).getRefusal();
    }

    private StandbyState apply(StandbyChange.Builder change) {
        return (StandbyState) ((ApplyResult.Done) log
                .apply(InternalRaftRequest.newBuilder().setStandby(change))).response();
    }
}
