// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which events and tasks wake a group, and which a stopped group takes. */
class InboxTest {
    private final TestGroup member = new TestGroup();
    private final Inbox inbox = member.inbox;
    private final List<String> done = new ArrayList<>();
    private final GroupEvent.Call call = new GroupEvent.Call(() -> done.add("begun"),
            () -> done.add("refused"));

    @BeforeEach
    void fallAsleep() {
        inbox.start();
        run();
        assertThat(member.group.status().isAsleep()).isTrue();
        member.tickCount = 0;
    }

    @Test
    void eventWakesTheGroupUnlessItIsQuiet() {
        post(new GroupEvent.PeerGone(2));
        assertThat(member.events).containsExactly(new GroupEvent.PeerGone(2));
        assertThat(member.tickCount).isZero();

        post(new GroupEvent.PeerChanged());
        assertThat(member.tickCount).isOne();
    }

    @Test
    void taskWakesTheGroupUnlessItIsQuietOrTimed() {
        inbox.postQuietly(() -> done.add("quiet"));
        inbox.schedule(() -> done.add("timed"), 1_000);
        run();
        assertThat(done).containsExactly("quiet", "timed");
        assertThat(member.tickCount).isZero();

        inbox.post(() -> done.add("task"));
        run();
        assertThat(done).endsWith("task");
        assertThat(member.tickCount).isOne();
    }

    @Test
    void runOfTheCoreWakesTheGroup() {
        inbox.queueCoreRun(() -> {});
        run();

        assertThat(member.tickCount).isOne();
    }

    @Test
    void callWakesTheGroupOnlyIfItLeavesWork() {
        post(call);
        assertThat(done).containsExactly("begun");
        assertThat(member.tickCount).isZero();

        member.isIdle = false;
        post(call);
        assertThat(member.tickCount).isGreaterThan(1);
    }

    @Test
    void stopRefusesWaitingCallsAndDropsAllElse() {
        inbox.post(call);
        inbox.post(new GroupEvent.PeerChanged());
        inbox.post(() -> done.add("task"));
        inbox.postQuietly(() -> done.add("quiet"));
        inbox.schedule(() -> done.add("timed"), 1_000);
        inbox.stop(null);
        run();

        assertThat(done).containsExactly("refused");
        assertThat(member.events).isEmpty();
        assertThat(member.tickCount).isZero();
        assertThat(member.stopCount).isOne();
    }

    @Test
    void stoppedGroupIsStillInspected() {
        var inspect = new GroupEvent.Inspect(() -> {});
        inbox.stop(null);
        post(inspect);

        assertThat(member.events).containsExactly(inspect);
    }

    @Test
    void callIsRefusedAlthoughTheNodeLoopHasClosed() {
        inbox.stop(null);
        run();
        member.nodeLoop.close();
        inbox.post(call);

        assertThat(done).containsExactly("refused");
    }

    @Test
    void firstFailureStopsTheGroup() {
        var bug = new IllegalStateException("a bug in a part");
        inbox.post(() -> {
            throw bug;
        });
        run();
        inbox.fail(new IOException("later"));
        run();

        assertThat(member.failures).containsExactly(bug);
        assertThat(member.stopCount).isOne();
    }

    private void post(GroupEvent event) {
        inbox.post(event);
        run();
    }

    private void run() {
        member.loops.runFor(Duration.ofSeconds(1));
    }
}
