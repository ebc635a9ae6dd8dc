// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.loops.TickQueue;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.TestGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Which events wake a group, and which a stopped group takes. */
class GroupLoopTest {
    private final TestGroup member = new TestGroup();
    private final Recorder engine = new Recorder();
    private final GroupLoop loop = new GroupLoop(member.group, member.nodeLoop,
            new TickQueue(member.nodeLoop, member.loops.clock(), 0), engine);

    @Test
    void eventWakesTheGroupUnlessItIsQuiet() {
        loop.sleep();
        post(new GroupEvent.TrimDue());
        assertThat(engine.events).containsExactly(new GroupEvent.TrimDue());

        post(new GroupEvent.PeerChanged());
        assertThat(engine.events).contains(new GroupEvent.Tick());
    }

    @Test
    void runOfTheCoreWakesTheGroup() {
        loop.sleep();
        loop.queueCoreRun(() -> {});
        member.loops.runFor(Duration.ofSeconds(1));

        assertThat(engine.events).containsOnly(new GroupEvent.Tick());
    }

    @Test
    void callWakesTheGroupOnlyIfItLeavesWork() {
        loop.sleep();
        post(new GroupEvent.StepDown(new CompletableFuture<>()));
        assertThat(engine.events).hasSize(1);

        engine.isIdle = false;
        post(new GroupEvent.StepDown(new CompletableFuture<>()));
        assertThat(engine.events).contains(new GroupEvent.Tick());
    }

    @Test
    void stopRefusesWaitingCallsAndDropsOtherEvents() {
        var call = new GroupEvent.AwaitVersion(2, new CompletableFuture<>());
        loop.start();
        loop.post(call);
        loop.post(new GroupEvent.TrimDue());
        post(new GroupEvent.Stop(null));

        assertThat(call.result()).isCompletedWithValue(false);
        assertThat(engine.events).containsExactly(new GroupEvent.Stop(null));
    }

    @Test
    void stoppedGroupStillTakesAnObserver() {
        var add = new GroupEvent.AddObserver(new RaftObserver() {});
        post(new GroupEvent.Stop(null));
        post(add);

        assertThat(engine.events).endsWith(add);
    }

    @Test
    void callIsRefusedAlthoughTheNodeLoopHasClosed() {
        var call = new GroupEvent.AwaitVersion(2, new CompletableFuture<>());
        post(new GroupEvent.Stop(null));
        member.nodeLoop.close();
        loop.post(call);

        assertThat(call.result()).isCompletedWithValue(false);
    }

    @Test
    void firstFailureStopsTheGroup() {
        post(new GroupEvent.LogUnreadable());
        post(new GroupEvent.Stop(new IOException("later")));

        assertThat(engine.failures).singleElement().isInstanceOf(IllegalStateException.class);
        assertThat(engine.events).containsExactly(new GroupEvent.Stop(engine.failures.get(0)));
    }

    private void post(GroupEvent event) {
        loop.post(event);
        member.loops.runFor(Duration.ofSeconds(1));
    }

    private static final class Recorder implements GroupLoop.Engine {
        private final List<GroupEvent> events = new ArrayList<>();
        private final List<Throwable> failures = new ArrayList<>();
        private boolean isIdle = true;

        @Override
        public void step(GroupEvent event) {
            if (event instanceof GroupEvent.LogUnreadable) {
                throw new IllegalStateException("a bug in a part");
            }
            events.add(event);
        }

        @Override
        public boolean enqueue(GroupEvent.CoreInput input) {
            return true;
        }

        @Override
        public void stopCore() {}

        @Override
        public boolean isIdle() {
            return isIdle;
        }

        @Override
        public void failed(Throwable failure) {
            failures.add(failure);
        }
    }
}
