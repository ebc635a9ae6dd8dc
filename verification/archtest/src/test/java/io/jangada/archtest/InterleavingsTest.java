// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.internal.FairLimit;
import io.jangada.network.LoopbackHub;
import io.jangada.network.Network;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.EventLoops;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.loops.ApplyLoop;
import io.jangada.raftnode.loops.ApplyPool;
import io.jangada.raftnode.loops.TickQueue;
import io.jangada.raftnode.peers.AddressBook;
import io.jangada.raftnode.peers.AddressFile;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.reads.QueuedReads;
import io.jangada.raftnode.repair.Fence;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.Inbox;
import io.jangada.wal.disk.Disk;
import java.lang.System.Logger.Level;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jetbrains.lincheck.Lincheck;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Lincheck runs two threads through the classes that a host's threads share, and switches between them at each shared access. The simulator
 * has only one thread, so it cannot see these races.
 */
@Tag("thorough")
class InterleavingsTest {
    private static final int INTERLEAVINGS = 300;
    /** Lincheck allows no work on paths, so this disk only says that nothing exists. */
    private static final AddressFile NO_FILE = AddressFile.ofHost(
            (Disk) Proxy.newProxyInstance(Disk.class.getClassLoader(), new Class<?>[]{Disk.class},
                    (_, _, _) -> false),
            Path.of("/peers"));
    private static final GroupConfig CONFIG = GroupConfig
            .builder(1, GroupStart.JOIN, List.of(new Member(1, List.of()))).build();

    @Test
    void applyLoopRunsEachTaskOnceAndNoTwoAtATime() {
        explore(() -> {
            ApplyLoop loop = applyLoop(2);
            int[] count = {0};
            Runnable submit = () -> loop.execute(() -> count[0]++);
            race(submit, submit);
            return count[0] == 2;
        });
    }

    @Test
    void noStaleReadStaysInItsQueue() {
        explore(() -> {
            AtomicInteger ready = new AtomicInteger();
            var reads = new QueuedReads(group(), inbox(new InPlace(), () -> {}), applyLoop(1),
                    _ -> ready.incrementAndGet(), (_, _) -> {});
            Runnable read = () -> reads.add(new CompletableFuture<>());
            race(read, read);
            return ready.get() == 2;
        });
    }

    @Test
    void groupStopsOnce() {
        explore(() -> {
            AtomicInteger stops = new AtomicInteger();
            Inbox loop = inbox(new InPlace(), stops::incrementAndGet);
            Runnable stop = () -> loop.stop(null);
            race(stop, stop);
            return stops.get() == 1;
        });
    }

    @Test
    void callEndsAlthoughTheGroupStopsMeanwhile() {
        explore(() -> {
            AtomicBoolean isRefused = new AtomicBoolean();
            List<Runnable> waiting = new ArrayList<>();
            Runnable refuse = () -> isRefused.set(true);
            OneAtATime nodeLoop = new OneAtATime();
            Inbox loop = inbox(nodeLoop, () -> {
                waiting.forEach(Runnable::run);
                nodeLoop.close();
            });
            race(() -> loop.post(new GroupEvent.Call(() -> waiting.add(refuse), refuse)),
                    () -> loop.stop(null));
            return isRefused.get();
        });
    }

    @Test
    void memberThatJoinsFollowsOnlyOneGeneration() {
        explore(() -> {
            Fence fence = new Fence(group(), 0, () -> false);
            AtomicInteger followed = new AtomicInteger();
            IntFunction<Runnable> leader = generation -> () -> {
                Message beat = new Message.Heartbeat(2, 1,
                        Generations.emptyStart(generation).term(), 0, 0);
                fence.hear(beat);
                followed.addAndGet(fence.terms().ownPart(beat) == null ? 0 : 1);
            };
            race(leader.apply(1), leader.apply(2));
            return followed.get() == 1;
        });
    }

    @Test
    void peerThatOneGroupDropsWhileAnotherStartsKeepsItsAddress() {
        Member peer = Member.of(2, "peer:1");
        explore(() -> {
            Peers peers = peers();
            peers.makeRemovalsFinal();
            peers.configure(1, List.of(peer));
            race(() -> peers.leave(1, 2), () -> peers.configure(2, List.of(peer)));
            return !peers.isRefused(2) && peers.members().contains(2L)
                    && peers.book().member(2).equals(peer);
        });
    }

    @Test
    void lastPlaceWithinALimitGoesToOneCaller() {
        explore(() -> {
            FairLimit limit = new FairLimit(1);
            AtomicInteger taken = new AtomicInteger();
            Runnable take = () -> taken.addAndGet(limit.maybeTake(1, 1) ? 1 : 0);
            race(take, take);
            return taken.get() == 1;
        });
    }

    private static void explore(BooleanSupplier holds) {
        assertThat(holds.getAsBoolean()).as("a plain run, which also loads the classes").isTrue();
        Lincheck.runConcurrentTest(INTERLEAVINGS, () -> {
            if (!holds.getAsBoolean()) {
                throw new AssertionError("this interleaving ends in a wrong state");
            }
        });
    }

    private static void race(Runnable one, Runnable other) {
        Thread thread = new Thread(one);
        thread.start();
        other.run();
        try {
            thread.join();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static Peers peers() {
        Network network = new LoopbackHub().join(1, Runnable::run);
        return new Peers(
                1, network, new AddressBook(1, network,
                        NO_FILE, _ -> {}),
                () -> 0);
    }

    private static ApplyLoop applyLoop(int threadCount) {
        return new ApplyPool(new InPlace(), 1, threadCount, () -> 1, _ -> {})
                .newLoop(() -> false, _ -> {}, false);
    }

    /* No race here asks the core or the peers, and Lincheck would take long to instrument them. */
    @SuppressWarnings("NullAway")
    private static Group group() {
        return new Group(CONFIG, 1, null, 0, AppliedState.NONE, null, null, entry -> entry, () -> 0,
                (_, _, _) -> Level.TRACE, () -> null);
    }

    private static Inbox inbox(EventLoop loop, Runnable stopped) {
        Calls calls = new Calls(stopped);
        return new Inbox(group(), loop, new TickQueue(loop, () -> 0, 0), () -> calls,
                () -> calls);
    }

    /** A group that only begins calls. */
    private record Calls(Runnable stopped) implements Inbox.Engine, Inbox.Parts {
        @Override
        public void step(GroupEvent event) {
            ((GroupEvent.Call) event).begin().run();
        }

        @Override
        public boolean enqueue(GroupEvent.CoreInput input) {
            return true;
        }

        @Override
        public boolean tick() {
            return true;
        }

        @Override
        public boolean isIdle() {
            return true;
        }

        @Override
        public void failed(Throwable failure) {}

        @Override
        public void stopCore() {}

        @Override
        public void stop(@Nullable Throwable failure) {
            stopped.run();
        }
    }

    /** Like a real loop, it runs no two tasks at once, and drops them once it is closed. */
    private static final class OneAtATime extends InPlace {
        private boolean isClosed;

        @Override
        public synchronized void execute(Runnable task) {
            if (!isClosed) {
                task.run();
            }
        }

        @Override
        public synchronized void close() {
            isClosed = true;
        }
    }

    /** Runs each task on its caller's thread. No time passes. */
    private static class InPlace implements EventLoop, EventLoops {
        @Override
        public boolean inLoop() {
            return true;
        }

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public void schedule(Runnable task, long delayNanos) {}

        @Override
        public void executeAndWait(Runnable task) {
            task.run();
        }

        @Override
        public void close() {}

        @Override
        public EventLoop loop(String name, Consumer<Throwable> failed) {
            return this;
        }

        @Override
        public Executor background() {
            return this;
        }

        @Override
        public Clock clock() {
            return () -> 0;
        }
    }
}
