// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raftnode.loops.Interrupts;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * All code of this application sets the interrupt flag. Neither its next call nor the host's next task may find the flag set. The members
 * run on one shared thread, in loops that do not clear the flag by themselves.
 */
final class InterruptingCodeTest {
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private final Cluster cluster = new Cluster(3,
            group -> group.snapshotCount(5).catchUpEntries(0));
    private final List<RaftNode<Integer>> nodes = new ArrayList<>();
    private final List<RaftHost> hosts = new ArrayList<>();
    private final Set<String> called = new TreeSet<>();
    private final Set<String> leaks = new TreeSet<>();
    private String last = "";
    /** The call that throws after it has set the flag. */
    private String throwing = "";
    /** Whether the flag stays: the thread that starts a group is not shared. */
    private boolean isStarting;

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"", "StateMachine.apply", "StateMachine.applyConfChange",
        "StateMachine.snapshot", "StateMachine.restore", "StateSnapshot.at",
        "StateSnapshot.persist", "StateSnapshot.writeTo", "StateSnapshot.close",
        "RaftObserver.roleChanged", "RaftObserver.membershipChanged", "RaftObserver.stopped",
        "RaftMetrics.walForced", "RaftMetrics.proposalEnded", "query", "stage"})
    void noFlagOutlivesTheCallThatSetsIt(String call) throws Exception {
        throwing = call;

        onASharedThread(this::useEverything);

        assertThat(leaks).isEmpty();
        if (call.isEmpty()) {
            assertThat(called).contains("Answerer.answer", "RaftObserver.leaderChanged",
                    "RaftObserver.restored", "RaftMetrics.walWritten");
        } else {
            assertThat(called).contains(call);
        }
    }

    @Test
    void aCodecDoesNotInheritTheFlagOfTheStateMachine() throws Exception {
        onASharedThread(() -> {
            ResultCodec<Integer> codec = new ResultCodec<>() {
                @Override
                public Bytes encode(Integer result) {
                    interrupt("encode");
                    return Bytes.EMPTY;
                }

                @Override
                public Integer decode(Bytes bytes) {
                    return 0;
                }
            };
            RaftHost host = cluster.open(1);
            isStarting = true;
            var node = host.start(
                    GroupConfig.builder(1, GroupStart.NEW, List.of(new Member(1, List.of())))
                            .limits(Cluster.LIMITS).build(),
                    new SessionStateMachine<>(machine(new Journal()), codec,
                            SessionLimits.DEFAULT));
            isStarting = false;
            run(PATIENCE);
            var opened = (SessionOpening.Opened<Integer>) cluster.result(Session.open(node));
            chain(opened.session().call(Journal.line("a")).propose());
        });

        assertThat(called).contains("StateMachine.apply", "encode");
        assertThat(leaks).isEmpty();
    }

    private void useEverything() throws IOException {
        start(1);
        start(2);
        run(Duration.ofSeconds(5));
        RaftNode<Integer> node = nodes.get(0);
        nodes.forEach(
                one -> one.addObserver(interrupting(RaftObserver.class, new RaftObserver() {})));
        for (int i = 0; i < 12; i++) {
            chain(node.propose(Journal.line("a")));
        }
        start(3);
        run(Duration.ofSeconds(5));
        chain(node.read(Consistency.LINEARIZABLE, () -> interrupt("query")));
        chain(node.read(Consistency.atLeast(1)));
        chain(node.readIndex());
        chain(node.readIndex(Runnable::run));
        chain(node.coreStatus());
        chain(node.whenAllKnow(1));
        chain(node.export(Path.of("/member/export")));
        chain(node.transferLeadership(2));
        chain(hosts.get(0).ask(2, Bytes.EMPTY, PATIENCE));
        chain(node.membership().addLearner(new Member(4, List.of())));
        chain(node.changeMembership(new ConfChange.V1(0,
                new ConfChangeSingle(ConfChangeType.REMOVE_NODE, 4), Bytes.EMPTY)));
        chain(node.stop());
        for (RaftHost host : hosts) {
            chain(host.closeAsync());
        }
    }

    private void start(long id) throws IOException {
        isStarting = true;
        RaftMetrics _ = cluster.metrics(id,
                interrupting(RaftMetrics.class, new RaftMetrics() {}));
        RaftHost host = cluster.open(id);
        host.answerWith(
                interrupting(Answerer.class, (_, question, reply) -> reply.accept(question)));
        host.declareNew(1); // Member 3 starts late, so that it needs a snapshot.
        RaftNode<Integer> node = host.start(cluster.config(host, 1, GroupStart.NEW),
                machine(new Journal().keepState()));
        for (int i = 0; i < 2; i++) {
            node.addObserver(interrupting(RaftObserver.class, new RaftObserver() {}));
        }
        hosts.add(host);
        nodes.add(node);
        isStarting = false;
    }

    /** Gives {@code future} two stages side by side, and one behind them. */
    private void chain(CompletableFuture<?> future) {
        CompletableFuture<?> _ = future.handle((_, _) -> interrupt("stage"));
        if (future.isDone()) {
            boolean _ = Thread.interrupted(); // This caller has run the stage itself.
            return;
        }
        CompletableFuture<?> _ = future.handle((_, _) -> interrupt("stage"))
                .handle((_, _) -> interrupt("stage"));
        run(PATIENCE);
    }

    private void run(Duration span) {
        boolean _ = cluster.loops.runUntil(() -> {
            look();
            return false;
        }, span);
    }

    private void look() {
        if (Thread.interrupted()) {
            leaks.add(last);
        }
    }

    private String interrupt(String call) {
        if (!isStarting) {
            look();
            last = call;
            called.add(call);
            Thread.currentThread().interrupt();
            if (call.equals(throwing)) {
                throw new IllegalStateException(call + " fails");
            }
        }
        return call;
    }

    @SuppressWarnings("unchecked")
    private StateMachine<Integer> machine(Journal journal) {
        return interrupting(StateMachine.class, journal);
    }

    /** Sets the flag in each method of {@code type}, and of the snapshots that it returns. */
    private <T> T interrupting(Class<T> type, T plain) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type},
                (_, method, arguments) -> {
                    if (method.getDeclaringClass() == type) {
                        String _ = interrupt(
                                type.getSimpleName() + "." + method.getName());
                    }
                    try {
                        Object result = method.invoke(plain, arguments);
                        if (method.getDeclaringClass() == type && !isStarting) {
                            Thread.currentThread().interrupt(); // A stream may have cleared it.
                        }
                        return result instanceof StateSnapshot state
                                ? interrupting(StateSnapshot.class, state)
                                : result;
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getTargetException();
                    }
                }));
    }

    private static void onASharedThread(Journal.Step test)
            throws InterruptedException, ExecutionException {
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            test.run();
            return true;
        });
        Interrupts.sharing(Thread::new).newThread(task).start();
        assertThat(task.get()).isTrue();
    }
}
