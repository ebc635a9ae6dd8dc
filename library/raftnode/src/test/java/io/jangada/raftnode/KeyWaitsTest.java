// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.DropReason;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.internal.GroupInternals;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class KeyWaitsTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final Reminders program = new Reminders(Reminders.Kind.MEMORY);

    KeyWaitsTest() throws IOException {}

    private CompletableFuture<WaitResult> await(long id, String key, long afterIndex) {
        return program.group(id).awaitAsync(key, afterIndex, MINUTE);
    }

    private static void assertRefused(CompletableFuture<?> wait, DropReason reason) {
        assertThat(wait).isCompletedExceptionally();
        assertThat(wait.exceptionNow()).isInstanceOfSatisfying(CallException.Refused.class,
                refused -> assertThat(refused.retry()).isEqualTo(reason.mayRetry()))
                .hasMessageContaining(reason.name());
    }

    @Test
    void onlyItsOwnKeyWakesAWait() throws IOException {
        var wait = await(2, "a", program.start().call(1, "signal a"));
        program.call(1, "signal b");
        program.call(1, "nothing");
        program.runFor(1_000);
        assertThat(wait).isNotDone();

        long index = program.call(3, "signal a");

        assertThat(program.cluster.result(wait)).isEqualTo(new WaitResult.MaybeChanged(index));
    }

    @Test
    void timerWakesAWaitAfterItsEffectIsVisible() throws IOException {
        long index = program.start().call(1, "set a 2000");

        var seen = await(3, "a", index).thenApply(_ -> program.fired(3));

        assertThat(program.cluster.result(seen)).containsExactly("a");
    }

    @Test
    void earlierSignalEndsAWaitAtOnce() throws IOException {
        long index = program.start().call(1, "signal a");
        long now = program.nowMillis();

        assertThat(program.cluster.result(await(1, "a", index - 1)))
                .isInstanceOf(WaitResult.MaybeChanged.class);
        assertThat(program.cluster.result(await(1, "never", 0)))
                .isEqualTo(new WaitResult.MaybeChanged(index));
        assertThat(program.nowMillis()).isEqualTo(now);
    }

    @Test
    void noChangeIsAResultAndTheGroupSleepsUntilThen() throws IOException {
        var wait = await(2, "a", program.sleepy().call(1, "nothing"));
        long last = program.call(1, "signal b");

        program.runFor(59_000);
        assertThat(wait).isNotDone();
        assertThat(program.node(2).running().group().status().isAsleep()).isTrue();
        program.runFor(1_100);

        assertThat(wait).isCompletedWithValue(new WaitResult.Unchanged(last));
    }

    @Test
    void memberThatIsCutOffNeverReportsNoChange() throws IOException {
        var wait = await(3, "a", program.start().call(1, "nothing"));
        program.cluster.hub.isolate(3);
        program.call(1, "signal a");

        program.runFor(80_000);

        assertRefused(wait, DropReason.NO_LEADER);
    }

    @Test
    void waitOutlastsAFailover() throws IOException {
        var wait = await(3, "a", program.start().call(1, "nothing"));
        program.cluster.hub.isolate(1);
        program.runFor(10_000);
        assertThat(wait).isNotDone();

        long index = program.call(2, "signal a");

        assertThat(program.cluster.result(wait).index()).isEqualTo(index);
    }

    @Test
    void laggingMemberDoesNotReportASignalThatTheCallerHasSeen() throws IOException {
        program.start().cluster.hub.isolate(3);
        var wait = await(3, "a", program.call(1, "signal a"));

        program.cluster.hub.heal();
        program.runFor(61_000);

        assertThat(wait.join()).isInstanceOf(WaitResult.Unchanged.class);
    }

    @Test
    void snapshotHidesNoSignal() throws IOException {
        long seen = program.start().call(3, "nothing");
        var before = await(3, "a", seen);
        program.cluster.hub.isolate(3);
        program.call(1, "signal a");
        program.call(1, "nothing");
        program.runFor(10_000);
        program.cluster.result(program.node(1).takeSnapshot());

        program.cluster.hub.heal();

        assertThat(program.cluster.result(before)).isInstanceOf(WaitResult.MaybeChanged.class);
        program.crashAndRestart(1);
        assertThat(program.cluster.result(await(1, "a", seen)))
                .isInstanceOf(WaitResult.MaybeChanged.class);
    }

    @Test
    void forgottenKeyHidesNoSignal() throws IOException {
        long index = program.start().call(1, "signal a");
        for (int i = 0; i < 30; i++) {
            program.call(1, "signal " + Integer.toString(i).repeat(8_000));
        }

        assertThat(program.cluster.result(await(1, "a", index - 1)))
                .isInstanceOf(WaitResult.MaybeChanged.class);
        assertThat(program.cluster.result(await(1, "never", index - 1)))
                .as("the member has forgotten keys").isInstanceOf(WaitResult.MaybeChanged.class);
    }

    @Test
    void indexBeyondTheLogIsNoProofOfNoChange() throws IOException {
        var wait = await(1, "a", program.start().call(1, "nothing") + 1_000);
        long index = program.call(1, "signal a");

        program.runFor(61_000);

        assertThat(wait).isCompletedWithValue(new WaitResult.MaybeChanged(index));
    }

    @Test
    void cancelledWaitFreesItsPlace() throws IOException {
        program.options = builder -> builder.limits(Cluster.LIMITS.withPendingReadsMax(2));
        long index = program.start().call(1, "nothing");
        var first = await(1, "a", index);
        var second = await(1, "a", index);
        assertRefused(await(1, "a", index), DropReason.OVERLOADED);

        first.cancel(false);
        var third = await(1, "a", index);

        program.call(1, "signal a");
        assertThat(program.cluster.result(third)).isEqualTo(second.join());
    }

    @Test
    void stopAndRemovalEndTheWaits() throws IOException {
        long index = program.start().call(1, "nothing");
        var stopped = await(2, "a", index);
        var removed = await(3, "a", index);

        program.hosts.done(program.node(1).membership().remove(3));
        program.runFor(1_000);
        program.cluster.result(program.node(2).stop());

        assertRefused(removed, DropReason.NOT_A_MEMBER);
        assertRefused(stopped, DropReason.STOPPED);
    }

    @Test
    void memberThatDoesNotApplySendsOnlyRemoteCallersElsewhere() throws IOException {
        long index = program.start().call(3, "nothing");
        var local = await(3, "a", index);
        List<QueryResult<WaitResult>> results = new ArrayList<>();
        GroupInternals.sessions(program.node(3)).await(Bytes.utf8("a"), index, MINUTE.toNanos(),
                results::add);

        program.cluster.stalls.stallApplies(3, true);
        program.call(1, "signal a");
        program.runFor(1_300);

        assertThat(results).containsExactly(new QueryResult.Refused<>(DropReason.LAGGING, 1));
        assertThat(local).isNotDone();
    }

    @Test
    void memberWithoutALeaderSendsRemoteCallersElsewhere() throws IOException {
        long index = program.start().call(3, "nothing");
        List<QueryResult<WaitResult>> results = new ArrayList<>();
        GroupInternals.sessions(program.node(3)).await(Bytes.utf8("a"), index, MINUTE.toNanos(),
                results::add);

        program.cluster.hub.isolate(3);
        program.runFor(3_100);

        assertThat(results).containsExactly(new QueryResult.Refused<>(DropReason.NO_LEADER, 0));
    }
}
