// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.ResponseHeader;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.api.mvcc.Event;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.toolclient.connection.EtcdClient;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The member stands for a proxy: it keeps its connection, whatever happens behind it. */
class ContinuityTest {
    @AutoClose
    private final ScriptedMember proxy = new ScriptedMember(1);
    @AutoClose
    private final EtcdClient client = new EtcdClient(List.of(proxy.endpoint()), 60_000);
    private final Side source = new Side("source", client, System::nanoTime);
    private final Continuity continuity = new Continuity(Tail.unknownAt(8));

    ContinuityTest() throws IOException {
        source.connect();
        arrive(9, 1, 0);
        answer(9, 5, 70);
        continuity.confirm(source);
    }

    @ParameterizedTest
    @CsvSource({"8, 5, 70, revision has fallen from 9 to 8",
        "9, 4, 70, term has fallen from 5 to 4",
        "9, 5, 69, index has fallen from 70 to 69"})
    void fallIsARollbackEvenAfterTheSourceHasCaughtUp(long revision, long term, long index,
            String sign) {
        answer(revision, term, index);
        assertThatThrownBy(() -> continuity.confirm(source)).hasMessageContaining(sign);

        answer(20, 6, 90);
        assertThatThrownBy(() -> continuity.confirm(source)).hasMessageContaining(sign);
    }

    @Test
    void memberThatLagsIsNoRollback() {
        proxy.id = 2;
        answer(9, 4, 30);
        proxy.keys = List.of(put(9));

        continuity.confirm(source);

        assertThat(continuity.isBroken()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1, " + Continuity.PAUSE_MILLIS_MIN, "2, 0"})
    void eventBeforeAPauseOrAnotherSenderMustStillBeThere(long sender, long millis) {
        arrive(10, sender, millis);
        answer(10, 5, 80);
        proxy.keys = List.of(put(9).toBuilder().setValue(ByteString.copyFromUtf8("other")).build());

        assertThatThrownBy(() -> continuity.confirm(source))
                .hasMessageContaining("no longer has the events up to revision 9");
    }

    @ParameterizedTest
    @CsvSource({"1, 5, true, false", "2, 5, true, true", "1, 6, true, true", "1, 6, false, false"})
    void compactionOfTheEventsBeforeAPauseCountsOnlyWithAnotherSenderBehindAProxy(long sender,
            long term, boolean isProxy, boolean isBroken) {
        proxy.isProxy = isProxy;
        continuity.arrived(event(10, sender, term), 60_000);
        answer(10, 5, 80);
        proxy.keys = List.of(put(10));
        proxy.compactRevision = 10;

        assertThat(catchThrowable(() -> continuity.confirm(source)) != null).isEqualTo(isBroken);
        assertThat(continuity.isBroken()).isEqualTo(isBroken);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keyFromBeforeAPauseMustOutlastACompaction(boolean isLost) {
        KeyValue later = put(10).toBuilder().setKey(ByteString.copyFromUtf8("later")).build();
        continuity.arrived(
                event(10, 1, 5).toBuilder().setEvents(0, Event.newBuilder().setKv(later)).build(),
                60_000);
        answer(10, 5, 80);
        proxy.keys = isLost ? List.of(later) : List.of(put(9), later);
        proxy.compactRevision = 10;

        assertThat(catchThrowable(() -> continuity.confirm(source)) != null).isEqualTo(isLost);
    }

    @ParameterizedTest
    @CsvSource({"5, false", "6, true"})
    void firstEventOfAConnectionMustHaveTheTermOfItsFirstPoll(long term, boolean isBroken) {
        proxy.isProxy = true;
        Continuity fresh = new Continuity(continuity.tail());
        fresh.confirm(source);
        fresh.arrived(event(10, 1, term), 0);
        answer(10, term, 80);
        proxy.keys = List.of(put(10));
        proxy.compactRevision = 10;

        assertThat(catchThrowable(() -> fresh.confirm(source)) != null).isEqualTo(isBroken);
    }

    @ParameterizedTest
    @CsvSource({"'', false", "other, true"})
    void idleSourceMustHaveTheLastEventAfterAnElection(String value, boolean isBroken) {
        proxy.keys = List.of(put(9).toBuilder().setValue(ByteString.copyFromUtf8(value)).build());
        answer(9, 6, 80);

        assertThat(catchThrowable(() -> continuity.confirm(source)) != null).isEqualTo(isBroken);
    }

    @Test
    void electionThatAPollHasCheckedCannotHideARollbackLater() {
        proxy.isProxy = true;
        proxy.keys = List.of(put(9));
        answer(9, 6, 80);
        continuity.confirm(source);
        continuity.arrived(event(10, 1, 6), 60_000);
        answer(10, 6, 81);
        proxy.keys = List.of(put(10));
        proxy.compactRevision = 10;

        continuity.confirm(source);

        assertThat(continuity.isBroken()).isFalse();
    }

    @Test
    void steadyWatchCostsNoRead() {
        for (long revision = 10; revision < 100; revision++) {
            arrive(revision, 1, revision);
        }
        answer(99, 5, 200);

        continuity.confirm(source);

        assertThat(proxy.keyReadCount).hasValue(0);
    }

    @Test
    void onlyTheLongestPausesCostAComparison() {
        for (long revision = 10; revision < 100; revision++) {
            arrive(revision, 1, 60_000 + revision * Continuity.PAUSE_MILLIS_MIN);
        }
        answer(99, 5, 200);

        assertThatThrownBy(() -> continuity.confirm(source))
                .hasMessageEndingWith("up to revision 9");
        assertThat(proxy.keyReadCount).hasValueBetween(Continuity.PAUSES_MAX,
                Continuity.PAUSES_MAX * Tail.EVENTS_MAX);
    }

    private void answer(long revision, long term, long index) {
        proxy.revision = revision;
        proxy.term = term;
        proxy.index = index;
    }

    private void arrive(long revision, long sender, long millis) {
        continuity.arrived(event(revision, sender, 5), millis);
    }

    private static WatchResponse event(long revision, long sender, long term) {
        return WatchResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setMemberId(sender).setRaftTerm(term))
                .addEvents(Event.newBuilder().setKv(put(revision))).build();
    }

    private static KeyValue put(long revision) {
        return KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("k")).setModRevision(revision)
                .build();
    }
}
